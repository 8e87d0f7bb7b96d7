import { join } from 'node:path'
import type { Address } from '@samsa/base'
import { ClusterProcesses } from '@samsa/test/cluster-processes'
import { installKafka, type KafkaRelease } from '@samsa/test/peers/kafka'
import { type KafkaClusterOptions, startKafkaCluster } from '@samsa/test/peers/kafka-cluster'
import { SamsaProcess } from '@samsa/test/samsa-process'
import { addressOf, type Servers, waitUntil } from '../kafka/clients.ts'
import { flushDisk } from '../kafka/topics.ts'
import { requirePeer, session } from '../runner/measure.ts'
import { isRunning } from '../runner/process-stats.ts'
import { BEFORE } from '../runner/results.ts'
import { createDirectory, createLastingDirectory, own } from '../runner/scope.ts'
import {
  beforeOptions,
  earlierProgram,
  listProfileFlags,
  samsaOptions,
  samsaProgram,
  type SamsaProgram,
} from './samsa-program.ts'

export const SAMSA = 'Samsa'
export const THREADED = 'Samsa with threads'
export const APACHE = 'Apache Kafka'
export const NODE_IDS: readonly number[] = [1, 2, 3]

/**
 * Makes both brokers delete files soon, so that one round's data is gone before the next round. The delay is not 0,
 * because Apache Kafka would then check for deleted logs every millisecond, which would add to its CPU time.
 */
export const DELETE_SOON: readonly string[] = [
  'log.segment.delete.delay.ms=200',
  'log.initial.task.delay.ms=1000',
]

/** A node has network threads by default from four cores on. These settings decide it on any machine. */
export const WITH_THREADS = 'num.network.threads=2'
export const WITHOUT_THREADS = 'samsa.network.threads.enable=false'

/** Samsa always lets the OS size socket receive buffers, so Apache Kafka does the same instead of using its small default. */
const CLUSTER_SETTINGS = [
  'socket.receive.buffer.bytes=-1',
  'replica.socket.receive.buffer.bytes=-1',
]

export type Product = 'apache' | SamsaProgram

/** A single node. */
export interface Broker extends Servers {
  readonly pid: number
  readonly address: Address
}

/** Three nodes, each a combined broker and controller in its own process. */
export interface Cluster extends Servers {
  /** Restarts a node whose process has exited. Resolves once the node is ready. */
  restart(id: number): Promise<void>
}

export interface NodeOptions {
  /** Server properties as `KEY=VALUE`. In a cluster, `{node}` stands for the node ID. */
  readonly settings?: readonly string[]
  /** Options for Node.js itself. */
  readonly nodeFlags?: readonly string[]
}

/** Returns the Apache Kafka release to compare with, and installs it on first use. */
export async function apacheRelease(
  install: () => Promise<KafkaRelease> = installKafka,
): Promise<KafkaRelease> {
  const kafka = await requirePeer(install())
  session.setup.add(`${APACHE} ${kafka.version}`)
  return kafka
}

/** Returns the start of Samsa for `startSides`, and that of the earlier build if the benchmark has `beforeOptions`. */
export function eachBuild<Started>(
  start: (program: SamsaProgram) => Started | Promise<Started>,
): Record<string, () => Promise<Started>> {
  return {
    [SAMSA]: async () => start(await samsaProgram()),
    ...(beforeOptions.before !== '' && { [BEFORE]: async () => start(await earlierProgram()!) }),
  }
}

/** Like `eachBuild`, with Apache Kafka as the last side. */
export function bothProducts<Started>(
  start: (product: Product) => Started | Promise<Started>,
): Record<string, () => Promise<Started>> {
  return { ...eachBuild(start), [APACHE]: async () => start('apache') }
}

/** A side that is started in each round. */
export async function requireProduct(product: Product): Promise<{ readonly product: Product }> {
  if (product === 'apache') await apacheRelease()
  return { product }
}

function listSettings({ settings = [] }: NodeOptions): string[] {
  return [...DELETE_SOON, ...settings, ...samsaOptions.override]
}

export function describeBroker(bootstrap: string, pid: number, directory: string): Broker {
  return { bootstrap, address: addressOf(bootstrap), pid, pids: [pid], directories: [directory] }
}

export interface DevOptions extends NodeOptions {
  readonly program?: SamsaProgram
  /** Further arguments of `samsa dev`. */
  readonly args?: readonly string[]
  /** By default the node gets a free port and a new data directory. */
  readonly port?: number
  readonly data?: string
}

/** Runs `samsa dev`. `startupMs` is its own measure of the time until all its nodes were ready. */
export async function startDev(
  options: DevOptions = {},
): Promise<Broker & { readonly startupMs: number }> {
  const {
    program = await samsaProgram(),
    args = [],
    data = join(createDirectory(), 'data'),
    nodeFlags = [],
  } = options
  const words = [
    'dev',
    '--port',
    String(options.port ?? 0),
    '--data',
    data,
    ...args,
    ...listSettings(options).flatMap((one) => ['-o', one]),
  ]
  const setup = {
    program: program.entry,
    readyFile: `${data}.json`,
    logFile: `${data}.log`,
    nodeFlags: [...nodeFlags, ...listProfileFlags()],
  }
  const node = await own(
    () => new SamsaProcess(words, setup),
    (it) => it.stop(),
  )
  const { listeners, startupMs } = await node.waitUntilReady<{
    listeners: Record<string, string>
    startupMs: number
  }>()
  return { ...describeBroker(listeners['PLAINTEXT']!, node.pid, data), startupMs }
}

async function startApacheCluster(
  options: NodeOptions & KafkaClusterOptions,
  directory: string,
): Promise<ClusterProcesses> {
  await apacheRelease()
  return own(
    () => startKafkaCluster({ ...options, folder: directory, config: listSettings(options) }),
    (cluster) => cluster.kill(),
  )
}

export async function startApache(
  options: NodeOptions & KafkaClusterOptions = {},
): Promise<Broker> {
  const { bootstrap, nodes, pids } = await startApacheCluster(options, createDirectory())
  return describeBroker(bootstrap, pids[0]!, nodes[0]!.logDir)
}

export function startBroker(product: Product, options: NodeOptions = {}): Promise<Broker> {
  return product === 'apache' ? startApache(options) : startDev({ ...options, program: product })
}

/** A cluster's data stays until the run ends, because ext4 creates files slowly for a while after many were deleted. */
export async function startCluster(
  product: Product,
  { nodeFlags = [], settings: given = [] }: NodeOptions = {},
): Promise<Cluster> {
  const settings = [...CLUSTER_SETTINGS, ...given]
  await flushDisk()
  const cluster =
    product === 'apache'
      ? await startApacheCluster({ nodeCount: 3, settings }, createLastingDirectory())
      : await own(
          () =>
            ClusterProcesses.start([], {
              launcher: product.entry,
              nodeFlags: [...nodeFlags, ...listProfileFlags()],
              propertiesOf: ({ id }) =>
                listSettings({ settings }).map((line) => line.replaceAll('{node}', String(id))),
            }),
          // A node writes its profiles only if it shuts down.
          (it) => (samsaOptions.profile === '' ? it.kill() : it.stop()),
        )
  return {
    bootstrap: cluster.bootstrap,
    directories: cluster.nodes.map(({ logDir }) => logDir),
    get pids() {
      return cluster.pids
    },
    restart: (id) => cluster.restart(id),
  }
}

/** Sends a signal to a node's process immediately, and resolves when the process has exited. */
export function signalNode(
  { pids }: Cluster,
  id: number,
  signal: 'SIGKILL' | 'SIGTERM',
): Promise<void> {
  const pid = pids[id - 1]!
  process.kill(pid, signal)
  return waitUntil(`node ${id} exits`, () => !isRunning(pid))
}
