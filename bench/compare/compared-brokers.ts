import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Stalls } from '@samsa/base/node'
import { endProcess } from '@samsa/test/end-process'
import { eventually } from '@samsa/test/eventually'
import { KafkaCluster, type KafkaClusterOptions } from '@samsa/test/peers/kafka-cluster'
import { apacheRelease } from './apache-release.ts'
import { type SamsaProgram, samsaProgram } from './samsa-program.ts'

const stallWatch = new URL('stall-watch.ts', import.meta.url).href
const START_MS_MAX = 60_000
/**
 * Makes both brokers delete files soon, so that one round's data is gone before the next round. The delay is not 0,
 * because Apache Kafka would then check for deleted logs every millisecond, which would add to its CPU time.
 */
export const DELETE_SOON: readonly string[] = [
  'log.segment.delete.delay.ms=200',
  'log.initial.task.delay.ms=1000',
]

/** A single-node Samsa or Apache Kafka cluster in a benchmark that compares the two. */
export interface ComparedBroker {
  readonly name: string
  readonly bootstrap: string
  readonly pid: number
  readonly dataDirectory: string
  stop(): Promise<void>
}

export interface SamsaSetup {
  readonly program: SamsaProgram
  /** Whether to monitor the node's event loop, for `readStalls`. The monitor adds to the node's memory and idle CPU. */
  readonly isStallWatched?: boolean | undefined
  /** Directory to which the node writes CPU profiles on shutdown. */
  readonly profileDirectory?: string | undefined
  /** Further options for Node.js itself. */
  readonly nodeFlags?: readonly string[]
}

export interface ComparedBrokers {
  readonly samsa: ComparedBroker
  readonly apache: ComparedBroker
  stop(): Promise<void>
}

/** Starts both brokers. Stops them again if one fails to start or this process is interrupted. */
export async function startBrokers(isStallWatched: boolean): Promise<ComparedBrokers> {
  await apacheRelease()
  const program = await samsaProgram()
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
    const data = join(folder, 'samsa')
    const overrides = DELETE_SOON.flatMap((one) => ['-o', one])
    const command = ['dev', '--port', '0', '--data', data, ...overrides]
    const samsa = await startSamsa(command, data, { program, isStallWatched })
    started.push(samsa)
    const apache = await startApache(join(folder, 'apache'))
    started.push(apache)
    return { samsa, apache, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Runs a command that starts a node on `dataDirectory`, and resolves when the node is ready. */
export async function startSamsa(
  command: readonly string[],
  dataDirectory: string,
  { isStallWatched = false, nodeFlags: ownFlags = [], profileDirectory, program }: SamsaSetup,
): Promise<ComparedBroker> {
  const readyFile = `${dataDirectory}.ready.json`
  const nodeFlags = [
    ...ownFlags,
    ...(isStallWatched ? [`--import=${stallWatch}`] : []),
    ...(profileDirectory === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profileDirectory}`]),
  ]
  const child = spawn(
    process.execPath,
    [...nodeFlags, program.entry, ...command, '--ready-file', readyFile],
    {
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { ...process.env, SAMSA_STALLS_FILE: stallsFileOf(dataDirectory) },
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
  return { name: 'Samsa', bootstrap, pid: ready.pid, dataDirectory, stop }
}

/** A process whose event loop is monitored. Its report is written next to `dataDirectory`. */
export type WatchedProcess = Pick<ComparedBroker, 'dataDirectory' | 'pid'>

/** Starts a Node.js process that does nothing, so that `readStalls` reports the stalls of the machine itself. */
export async function startIdleProcess(
  dataDirectory: string,
): Promise<WatchedProcess & AsyncDisposable> {
  // The open stdin keeps the idle process alive, and no longer than this process.
  const script = 'process.stdin.resume(); console.log()'
  const child = spawn(process.execPath, [`--import=${stallWatch}`, '--eval', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, SAMSA_STALLS_FILE: stallsFileOf(dataDirectory) },
  })
  await once(child.stdout, 'data', { signal: AbortSignal.timeout(START_MS_MAX) })
  return {
    dataDirectory,
    pid: child.pid!,
    [Symbol.asyncDispose]: async () => void (await endProcess(child, 'SIGKILL')),
  }
}

/** Returns the event loop stalls since the last call, of a node that was started with `isStallWatched`. */
export async function readStalls({ dataDirectory, pid }: WatchedProcess): Promise<Stalls> {
  const file = stallsFileOf(dataDirectory)
  rmSync(file, { force: true })
  process.kill(pid, 'SIGUSR2')
  await eventually(
    `process ${pid} reports its event loop stalls`,
    () => existsSync(file) || undefined,
  )
  return JSON.parse(readFileSync(file, 'utf8')) as Stalls
}

function stallsFileOf(dataDirectory: string): string {
  return `${dataDirectory}.stalls.json`
}

export async function startApache(
  folder: string,
  options: KafkaClusterOptions = {},
): Promise<ComparedBroker> {
  const { version } = await apacheRelease()
  const config = [...DELETE_SOON, ...(options.config ?? [])]
  const cluster = await KafkaCluster.start(folder, { ...options, config })
  return {
    name: `Apache Kafka ${version}`,
    bootstrap: cluster.bootstrap,
    pid: cluster.pids[0]!,
    dataDirectory: cluster.nodes[0]!.dataDirectory,
    stop: () => cluster.stop().then(() => cluster.remove()),
  }
}
