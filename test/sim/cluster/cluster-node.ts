import { type Address, type Disk, type Logger, nodeId, uuid } from '@samsa/base'
import {
  formatNode,
  loadStaticConfig,
  type RunningNode,
  startNode,
  type StaticConfig,
} from '@samsa/broker'
import { newDirectoryId, writeFully, writeMetaProperties } from '@samsa/log'
import type { KillMode, SimHost } from '@samsa/testkit'
import { DATA, simulatedTools } from '../support/simulated-node.ts'
import {
  firstDirectoryId,
  type NodeFiles,
  type OperatedNode,
  quickProperties,
} from './operated-node.ts'

export const CLIENT_PORT = 9092
export const CONTROLLER_PORT = 9093
/** For partitions; metadata are in the first directory. */
export const SECOND_DIRECTORY = '/more'
const COPY_BYTES_MAX = 10_000_000
const CLUSTER_ID = 'Xn4T2NfGSnq7zQqTzP3uWg'

export const nameOf = (id: number): string => `n${id}`

/** A broker and controller that is one of `count`, as its operator configures it; `properties` count last. */
export function configOf(
  id: number,
  count: number,
  properties: readonly string[] = [],
  quorum: 'static' | 'dynamic' = 'static',
): StaticConfig {
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  const voters = ids.map((voter) => `${voter}@${nameOf(voter)}:${CONTROLLER_PORT}`)
  const servers = ids.map((server) => `${nameOf(server)}:${CONTROLLER_PORT}`)
  const inSyncMin = Math.min(count, 2)
  const loaded = loadStaticConfig({
    propertiesText: [
      'process.roles=broker,controller',
      `node.id=${id}`,
      `listeners=PLAINTEXT://:${CLIENT_PORT},CONTROLLER://:${CONTROLLER_PORT}`,
      `advertised.listeners=PLAINTEXT://${nameOf(id)}:${CLIENT_PORT}`,
      'controller.listener.names=CONTROLLER',
      ...(quorum === 'static'
        ? [`controller.quorum.voters=${voters.join()}`]
        : [
            `controller.quorum.bootstrap.servers=${servers.join()}`,
            `advertised.listeners=PLAINTEXT://${nameOf(id)}:${CLIENT_PORT},CONTROLLER://${servers[id - 1]}`,
          ]),
      `log.dirs=${DATA},${SECOND_DIRECTORY}`,
      `default.replication.factor=${count}`,
      `min.insync.replicas=${inSyncMin}`,
      `offsets.topic.replication.factor=${count}`,
      ...quickProperties,
      // What only one node has must outlast a power cut.
      ...(count === 1 ? ['log.flush.interval.messages=1'] : []),
      ...properties,
    ].join('\n'),
  })
  if (!loaded.ok) throw loaded.failure[0]!
  return loaded.value
}

/** A node of the cluster on a host of its own, through all its lives. */
export class ClusterNode implements OperatedNode {
  id: number
  readonly host: SimHost
  readonly address: Address
  readonly controllerAddress: Address
  readonly directories: readonly string[] = [DATA, SECOND_DIRECTORY]
  /** While its disk is full: a node stops that finds no room for metadata. */
  mayFail: boolean
  readonly #configOf: (id: number) => StaticConfig
  readonly #logger: Logger
  readonly #onFailure: (node: ClusterNode, error: Error) => void
  /** Gives the start up that is under way. */
  #starting: { readonly done: Promise<void>; giveUp(): void } | undefined
  /** Undefined while it does not serve. */
  running: RunningNode | undefined

  constructor(
    id: number,
    host: SimHost,
    configOfId: (id: number) => StaticConfig,
    logger: Logger,
    onFailure: (node: ClusterNode, error: Error) => void,
  ) {
    this.id = id
    this.host = host
    this.address = { host: host.name, port: CLIENT_PORT }
    this.controllerAddress = { host: host.name, port: CONTROLLER_PORT }
    this.mayFail = false
    this.#configOf = configOfId
    this.#logger = logger
    this.#onFailure = onFailure
    this.#starting = undefined
    this.running = undefined
  }

  get name(): string {
    return this.host.name
  }

  get files(): NodeFiles {
    return this.host.volume
  }

  get isServing(): boolean {
    return this.running !== undefined
  }

  /** A dynamic quorum names its first `voters`; a node that is not among them has no vote. */
  async format(voters?: readonly ClusterNode[], metadataVersion?: number): Promise<void> {
    const { doors } = this.host
    const first = voters?.map(({ controllerAddress, id }) => ({
      id: nodeId(id),
      ...controllerAddress,
      directoryId: firstDirectoryId(id),
    }))
    await formatNode({
      config: this.#configOf(this.id),
      doors,
      tools: simulatedTools(),
      clusterId: CLUSTER_ID,
      metadataVersion,
      initialQuorum: voters?.includes(this) === false ? 'found' : first,
    })
  }

  async wipe(id: number): Promise<void> {
    if (this.host.state === 'running') this.kill('process')
    const { disk } = this.host.restart()
    for (const directory of this.directories) await empty(disk, directory)
    this.id = id
    await this.format([])
  }

  /** Turns the machine on if it is down, and starts the node; `formats` is `--format`. Failures go to `onFailure`. */
  start(formats = false): void {
    if (this.host.state !== 'running') this.host.restart()
    const { doors, process } = this.host
    const tell = (error: Error): void => {
      if (!process.isAlive) return
      if (this.mayFail) this.kill('process')
      else this.#onFailure(this, error)
    }
    const abort = new AbortController()
    const { signal } = abort
    const tools = simulatedTools()
    const options = { config: this.#configOf(this.id), doors, tools }
    const start = async (): Promise<RunningNode> => {
      if (formats) await formatNode({ ...options, clusterId: CLUSTER_ID, ignoresFormatted: true })
      return startNode({ ...options, logger: this.#logger, signal })
    }
    const done = start().then(
      (running) => {
        // Killed in this very moment.
        if (!process.isAlive) return
        this.running = running
        void running.failed.then(tell)
      },
      (error: unknown) => {
        if (!signal.aborted) tell(error as Error)
      },
    )
    this.#starting = { done, giveUp: () => abort.abort() }
  }

  /** For one that is down: an empty disk takes the place of the second, and is formatted. */
  async replaceDisk(): Promise<void> {
    const { disk, random } = this.host.restart()
    await empty(disk, SECOND_DIRECTORY)
    await writeMetaProperties(disk, SECOND_DIRECTORY, {
      clusterId: uuid(CLUSTER_ID),
      nodeId: nodeId(this.id),
      directoryId: newDirectoryId(random),
    })
  }

  kill(mode: KillMode): void {
    this.#starting = undefined
    this.running = undefined
    this.host.kill(mode)
  }

  /** As its operator does, while it still starts, too; resolves when nothing of it is left. */
  async stop(): Promise<void> {
    if (this.running === undefined) this.#starting?.giveUp()
    await this.#starting?.done
    const { running } = this
    this.running = undefined
    await running?.stop()
  }
}

/** A file, or a folder with all that is in it. */
export async function remove(disk: Disk, path: string): Promise<void> {
  const status = await disk.status(path)
  if (status?.isDirectory !== true) return disk.unlink(path)
  await empty(disk, path)
  await disk.removeDirectory(path)
}

/** Copies a file or a folder, to `target` if that is another disk. */
export async function copy(
  disk: Disk,
  from: string,
  to: string,
  target: Disk = disk,
): Promise<void> {
  const { isDirectory } = (await disk.status(from))!
  if (isDirectory) {
    await target.makeDirectory(to)
    for (const name of await disk.list(from))
      await copy(disk, `${from}/${name}`, `${to}/${name}`, target)
    return
  }
  const file = await target.open(to, 'create')
  await writeFully(target, file, await disk.readFile(from, COPY_BYTES_MAX), 0)
  await target.close(file)
}

async function empty(disk: Disk, folder: string): Promise<void> {
  for (const name of await disk.list(folder)) await remove(disk, `${folder}/${name}`)
}
