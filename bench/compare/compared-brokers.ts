import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Stalls } from '@samsa/base/node'
import { runTool } from './run-tool.ts'

const stallWatch = new URL('stall-watch.ts', import.meta.url).href
const START_MS_MAX = 60_000
/** Makes both brokers delete files immediately, so that one round's data is gone before the next round. */
export const DELETE_IMMEDIATELY = 'log.segment.delete.delay.ms=0'

/** A single-node Samsa or Apache Kafka cluster in a benchmark that compares the two. */
export interface ComparedBroker {
  readonly name: string
  readonly bootstrap: string
  readonly pid: number
  stop(): Promise<void>
}

/** The Samsa broker in a benchmark against Apache Kafka. It also reports its event loop stalls. */
export interface ComparedSamsa extends ComparedBroker {
  /** Summarizes the event loop stalls in one sentence. Call it after `stop`. */
  stallsText(): string
}

export interface ComparedBrokers {
  readonly samsa: ComparedSamsa
  readonly apache: ComparedBroker
  stop(): Promise<void>
}

/**
 * Returns SAMSA_PEERS_KIT, the directory of the script that runs Apache Kafka. Throws if it is unset or the script
 * is missing.
 */
export function peersKit(): string {
  const kit = process.env['SAMSA_PEERS_KIT']
  if (kit === undefined || !existsSync(join(kit, 'kafka'))) {
    throw new Error(
      'cannot compare with Apache Kafka: set SAMSA_PEERS_KIT to the directory of the kit that runs it',
    )
  }
  return kit
}

/** Starts both brokers. Stops them again if one fails to start or this process is interrupted. */
export async function startBrokers(): Promise<ComparedBrokers> {
  const kit = peersKit()
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-'))
  const started: ComparedBroker[] = []
  const stop = async (): Promise<void> => {
    for (const side of started.splice(0)) await side.stop()
    rmSync(folder, { recursive: true, force: true })
  }
  const interrupted = (): void => void stop().finally(() => process.exit(130))
  process.once('SIGINT', interrupted)
  process.once('SIGTERM', interrupted)
  try {
    const samsa = await startWatchedSamsa(join(folder, 'samsa'))
    started.push(samsa)
    const apache = await startApache(kit, join(folder, 'apache'))
    started.push(apache)
    return { samsa, apache, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Starts a node with the same bundle as `pnpm start`, and resolves when it is ready. */
export async function startSamsa(
  command: readonly string[],
  readyFile: string,
  nodeFlags: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
): Promise<ComparedBroker> {
  const entry = fileURLToPath(new URL('../../packages/cli/bin/start.mjs', import.meta.url))
  const child = spawn(
    process.execPath,
    [...nodeFlags, entry, ...command, '--ready-file', readyFile],
    {
      stdio: ['ignore', 'ignore', 'inherit'],
      env,
    },
  )
  const deadline = performance.now() + START_MS_MAX
  while (!existsSync(readyFile)) {
    if (child.exitCode !== null)
      throw new Error(`Samsa exited with code ${child.exitCode} before it was ready`)
    if (performance.now() > deadline) {
      child.kill('SIGKILL')
      throw new Error('timed out waiting for Samsa to become ready')
    }
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
  const ready = JSON.parse(readFileSync(readyFile, 'utf8')) as {
    pid: number
    listeners: Record<string, string>
  }
  const stop = async (): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return
    const exited = once(child, 'exit')
    child.kill('SIGTERM')
    await exited
  }
  const bootstrap = ready.listeners['PLAINTEXT']!
  return { name: 'Samsa', bootstrap, pid: ready.pid, stop }
}

async function startWatchedSamsa(folder: string): Promise<ComparedSamsa> {
  const stallsFile = `${folder}.stalls.json`
  const side = await startSamsa(
    ['dev', '--port', '0', '--data', folder, '-o', DELETE_IMMEDIATELY],
    `${folder}.ready.json`,
    [`--import=${stallWatch}`],
    { ...process.env, SAMSA_STALLS_FILE: stallsFile },
  )
  let stalls = 'Samsa did not shut down cleanly, so it did not report event loop stalls.'
  const stop = async (): Promise<void> => {
    await side.stop()
    if (existsSync(stallsFile)) stalls = stallsTextOf(readFileSync(stallsFile, 'utf8'))
  }
  return { ...side, stop, stallsText: () => stalls }
}

function stallsTextOf(json: string): string {
  const { stallCount, longestMs } = JSON.parse(json) as Stalls
  const longest = `longest about ${Math.round(longestMs)} ms`
  return `Samsa's event loop stalled for more than 50 ms ${stallCount} times, including the warm-up (${longest}).`
}

/**
 * Starts Apache Kafka through the launcher script in `SAMSA_PEERS_KIT`. The last argument is appended to the
 * script's `server start` command.
 */
export async function startApache(
  kit: string,
  folder: string,
  more: readonly string[] = [],
): Promise<ComparedBroker> {
  const kafka = join(kit, 'kafka')
  const start = ['server', 'start', '--dir', folder, '--heap', '1g', '--config', DELETE_IMMEDIATELY]
  const { bootstrap, pids, version } = JSON.parse(await runTool(kafka, [...start, ...more])) as {
    bootstrap: string
    pids: number[]
    version: string
  }
  return {
    name: `Apache Kafka ${version}`,
    bootstrap,
    pid: pids[0]!,
    stop: async () => void (await runTool(kafka, ['server', 'stop', '--dir', folder, '--remove'])),
  }
}
