import { type Logger, silentLogger, uuid } from '@samsa/base'
import {
  formatNode,
  loadStaticConfig,
  type OpenTier,
  type RunningNode,
  startNode,
} from '@samsa/broker'
import { ClientConnection } from '@samsa/client'
import { METADATA_VERSION_MAX } from '@samsa/metadata'
import {
  type Api,
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  describeQuorumApi,
  metadataApi,
  metadataRequest,
} from '@samsa/protocol'
import type { ScramUser } from '@samsa/security'
import { Simulation } from '@samsa/testkit'
import { removeRecursively } from '../cluster/cluster-node.ts'
import { describeMetadataQuorumRequest } from './describe-quorum-request.ts'
import { DATA, simulatedTools } from './simulated-node.ts'

export const CLUSTER_ID: string = uuid('Xn4T2NfGSnq7zQqTzP3uWg')
export const CONTROLLERS: readonly string[] = ['c1', 'c2', 'c3']
export const STATIC_VOTERS = 'controller.quorum.voters=1@c1:9093,2@c2:9093,3@c3:9093'

const isController = (name: string): boolean => name.startsWith('c')

/**
 * Controllers and brokers with default settings. Each host's name gives the role and node ID: `c1` is a controller,
 * `b4` a broker, and `b4-twin` another process with the same ID.
 */
export class RoleCluster {
  readonly simulation: Simulation
  /** Log messages of all nodes, each prefixed with its host's name. */
  readonly logged: string[] = []
  /** The SCRAM users that nodes are formatted with. */
  readonly scramUsers: ScramUser[] = []
  /** The level that nodes are formatted with. */
  metadataVersion: number = METADATA_VERSION_MAX
  /** Supplies the store of nodes with tiered storage. */
  openTier: OpenTier | undefined

  constructor(seed = 1) {
    this.simulation = new Simulation({ seed })
  }

  /** Formats the node if necessary and starts it. Resolves when it is serving. */
  async start(
    name: string,
    settings: string = STATIC_VOTERS,
    initialQuorum?: Parameters<typeof formatNode>[0]['initialQuorum'],
  ): Promise<RunningNode> {
    const host = this.simulation.host(name)
    if (host.state !== 'running') host.restart()
    const loaded = loadStaticConfig({
      propertiesText: [
        isController(name)
          ? `process.roles=controller\nlisteners=CONTROLLER://${name}:9093`
          : `process.roles=broker\nlisteners=PLAINTEXT://${name}:9092`,
        `node.id=${name[1]}`,
        'controller.listener.names=CONTROLLER',
        `log.dirs=${DATA}`,
        settings,
      ].join('\n'),
    })
    if (!loaded.ok) throw loaded.failure[0]!
    const logger: Logger = {
      ...silentLogger,
      isEnabled: (level) => level === 'warn',
      log: (_level, message) => void this.logged.push(`${name}: ${message}`),
      child: () => logger,
      atLevel: () => logger,
    }
    const options = { config: loaded.value, doors: host.doors, tools: simulatedTools() }
    await formatNode({
      ...options,
      clusterId: CLUSTER_ID,
      ignoresFormatted: true,
      initialQuorum,
      scramUsers: this.scramUsers,
      metadataVersion: this.metadataVersion,
    })
    return startNode({ ...options, logger, openTier: this.openTier })
  }

  /** Starts the three controllers and these brokers, and returns the brokers. */
  async startWith(...brokers: readonly string[]): Promise<RunningNode[]> {
    await Promise.all(CONTROLLERS.map((name) => this.start(name)))
    return Promise.all(brokers.map((name) => this.start(name)))
  }

  /** Sends a request at the latest version, on a new connection. */
  async send<Request, Response>(
    host: string,
    api: Api<Request, Response>,
    request: Request,
    port: number = isController(host) ? 9093 : 9092,
  ): Promise<Response> {
    const { clock, net } = this.simulation.host('client').doors
    const connection = await ClientConnection.open(
      { host, port },
      { net, clock, clientId: 'test', requestMsMax: 60_000, responseBytesMax: 1_000_000 },
    )
    try {
      return await connection.send(api, connection.versionOf(api), request)
    } finally {
      connection.close()
    }
  }

  /** Kills the node and empties its disk. */
  async wipe(name: string): Promise<void> {
    const host = this.simulation.host(name)
    host.kill('process')
    await removeRecursively(host.restart().disk, DATA)
  }

  /** Creates a topic with one partition through the node on `host`, and returns the error code. */
  async create(host: string, name: string, replicationFactor = 1): Promise<number> {
    const topics = [createTopicsRequestTopic({ name, numPartitions: 1, replicationFactor })]
    return (await this.send(host, createTopicsApi, createTopicsRequest({ topics }))).topics[0]!
      .errorCode
  }

  /** Returns the host of the active controller, queried through a broker. */
  async activeController(broker: string): Promise<string> {
    const described = await this.send(broker, describeQuorumApi, describeMetadataQuorumRequest)
    return `c${described.topics[0]!.partitions[0]!.leaderId}`
  }

  /** Returns the IDs of the unfenced brokers, as reported by `broker`. */
  async unfenced(broker: string): Promise<number[]> {
    const { brokers } = await this.send(broker, metadataApi, metadataRequest({ topics: [] }))
    return brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b)
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.simulation.after(ms, resolve)
    })
  }

  /** Returns how many simulated milliseconds the callback takes. */
  async timeOf(work: Promise<unknown>): Promise<number> {
    const fromMs = this.simulation.nowMs
    await work
    return this.simulation.nowMs - fromMs
  }
}

/** Wraps a test body so that it runs in a new cluster. */
export function inCluster(play: (cluster: RoleCluster) => Promise<void>): () => Promise<void> {
  return () => {
    const cluster = new RoleCluster()
    return cluster.simulation.complete(() => play(cluster))
  }
}
