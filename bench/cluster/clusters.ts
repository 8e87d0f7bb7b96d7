import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterProcesses } from '@samsa/test/cluster-processes'
import { runTool } from '../compare/run-tool.ts'
import { DELETE_AT_ONCE, peersKit } from '../compare/sides.ts'

export const NODE_IDS: readonly number[] = [1, 2, 3]

/** Samsa always leaves receive buffers to the system; Apache Kafka's defaults would fix them at a small size. */
const SETTINGS = [
  DELETE_AT_ONCE,
  'socket.receive.buffer.bytes=-1',
  'replica.socket.receive.buffer.bytes=-1',
]

/** Three nodes under measurement, each broker and controller in a process of its own. */
export interface Cluster {
  readonly name: string
  readonly bootstrap: string
  /** In the order of `NODE_IDS`, while all of them run. */
  pids(): readonly number[]
  /** Of a node that was sent SIGKILL; resolves once it serves. */
  startAgain(id: number): Promise<void>
  kill(): Promise<void>
  /** Kills the nodes and deletes their data. */
  remove(): Promise<void>
}

export async function startSamsaCluster(): Promise<Cluster> {
  const cluster = await ClusterProcesses.start(SETTINGS)
  const kill = async (): Promise<void> =>
    void (await Promise.all(NODE_IDS.map((id) => cluster.kill(id))))
  return {
    name: 'Samsa',
    bootstrap: cluster.bootstrap,
    pids: () => cluster.pids,
    startAgain: (id) => cluster.start(id),
    kill,
    remove: () => kill().then(() => cluster.remove()),
  }
}

export async function startApacheCluster(): Promise<Cluster> {
  const kafka = join(peersKit(), 'kafka')
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-'))
  const server = (verb: string, ...args: string[]): Promise<string> =>
    runTool(kafka, ['server', verb, '--dir', folder, ...args])
  const start = async (...args: string[]) =>
    JSON.parse(await server('start', '--heap', '1g', ...args)) as {
      bootstrap: string
      pids: number[]
      version: string
    }
  let started = await start('--nodes', '3', ...SETTINGS.flatMap((one) => ['--config', one]))
  return {
    name: `Apache Kafka ${started.version}`,
    bootstrap: started.bootstrap,
    pids: () => started.pids,
    startAgain: async (id) => void (started = await start('--node', String(id))),
    kill: async () => void (await server('kill')),
    remove: async () => void (await server('kill', '--remove')),
  }
}
