import { spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startPeer } from '@samsa/test/peers/start-peer'
import { endProcess } from '@samsa/test/end-process'
import { eventually } from '@samsa/test/eventually'
import { freePortPair } from '@samsa/test/free-ports'
import type { SamsaProgram } from '../compare/samsa-program.ts'

export type Side = 'samsa' | 'apache'

export interface RunningWorker {
  readonly url: string
  readonly pid: number
  /** Time from spawning the process until `GET /health` succeeded. */
  readonly readyMs: number
  /** Leaves the group, so that the next start does not wait for a session timeout. Hangs without a broker. */
  stop(): Promise<void>
  kill(): Promise<void>
}

export interface SamsaWorkerSetup {
  readonly program: SamsaProgram
  /** Holds the worker's properties and its log. */
  readonly directory: string
}

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const START_MS_MAX = 60_000

/** Each worker is a cluster of its own, so that it gets only its own connectors. */
function buildProperties(side: Side): Record<string, string> {
  const topics = ['config', 'offset', 'status'].flatMap((kind): [string, string][] => [
    [`${kind}.storage.topic`, `${side}-connect-${kind}`],
    [`${kind}.storage.replication.factor`, '1'],
  ])
  return {
    'group.id': `${side}-connect`,
    'key.converter': JSON_CONVERTER,
    'value.converter': JSON_CONVERTER,
    'offset.flush.interval.ms': '1000',
    ...Object.fromEntries(topics),
  }
}

/** The JVM gets the heap and the options of Apache Kafka's `connect-distributed.sh`. */
export async function startApacheWorker(bootstrap: string): Promise<RunningWorker> {
  const peer = await startPeer('connect', { bootstrap, config: buildProperties('apache') })
  const stop = async (): Promise<void> => {
    await peer.stop()
    await peer.remove()
  }
  return { url: peer.url, pid: peer.pid, readyMs: peer.readyMs, stop, kill: () => peer.remove() }
}

export async function startSamsaWorker(
  bootstrap: string,
  { directory, program }: SamsaWorkerSetup,
): Promise<RunningWorker> {
  const url = `http://127.0.0.1:${await freePortPair()}`
  const [file, logFile] = [join(directory, 'worker.properties'), join(directory, 'worker.log')]
  const properties = { ...buildProperties('samsa'), 'bootstrap.servers': bootstrap, listeners: url }
  const lines = Object.entries(properties).map((entry) => entry.join('='))
  writeFileSync(file, lines.join('\n'))
  const log = openSync(logFile, 'w')
  const startMs = performance.now()
  const child = spawn(process.execPath, [program.entry, 'connect', 'start', file], {
    stdio: ['ignore', log, log],
  })
  closeSync(log)
  const isReady = async (): Promise<true | undefined> => {
    if (child.exitCode !== null)
      throw new Error(`Samsa's worker exited:\n${readFileSync(logFile, 'utf8')}`)
    return (await fetch(`${url}/health`).catch(() => undefined))?.ok || undefined
  }
  try {
    await eventually("Samsa's worker is ready", isReady, START_MS_MAX)
  } catch (error) {
    await endProcess(child, 'SIGKILL')
    throw error
  }
  const stop = async (): Promise<void> => void (await endProcess(child, 'SIGTERM'))
  const kill = async (): Promise<void> => void (await endProcess(child, 'SIGKILL'))
  return { url, pid: child.pid!, readyMs: performance.now() - startMs, stop, kill }
}
