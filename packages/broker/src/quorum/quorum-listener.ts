import {
  type Address,
  type Clock,
  createMemoryPool,
  type Logger,
  type MemoryPool,
  NamedLoggers,
  NO_NODE_ID,
  type Net,
} from '@samsa/base'
import type { RaftService } from '@samsa/raft'
import { loggerNames } from '@samsa/config'
import {
  BudgetedFrameMemory,
  ConnectionQuotas,
  defaultNetLimits,
  Dispatcher,
  HandlerTable,
  Server,
  TableApiVersions,
  unlimitedConnections,
} from '@samsa/network'
import type { QuorumServices } from '../handlers/quorum-handler.ts'
import { quorumHandlers } from '../handlers/table.ts'
import { emptyImage, finalizedFeaturesOf, supportedFeatures } from '@samsa/metadata'
import { allowEverything } from '../security/authorizer.ts'

export interface QuorumListenerOptions extends Address {
  readonly net: Net
  readonly clock: Clock
  readonly logger: Logger
  /** Of its frames; one of its own where absent. */
  readonly memory?: MemoryPool
  readonly clusterId: string
  /** Under which the voters' endpoints are known. */
  readonly listenerName: string
  readonly raft: RaftService
}

/** So much of what others send may be there at once. */
const FRAME_BYTES_MAX = 16 * 1024 * 1024

/**
 * A controller's listener that serves a replica of the metadata log and nothing besides: for quorums
 * without the rest of a node around them. What it does with connections and requests is what nodes do.
 */
export class QuorumListener {
  readonly #name: string
  readonly #server: Server

  private constructor(options: QuorumListenerOptions) {
    this.#name = options.listenerName
    this.#server = serverOf(options)
  }

  /** Rejects with `NetError` when the address cannot be had. */
  static async open(options: QuorumListenerOptions): Promise<QuorumListener> {
    const listener = new QuorumListener(options)
    await listener.#server.start()
    return listener
  }

  get address(): Address {
    return this.#server.address(this.#name)!
  }

  /** Ends its connections, too. */
  close(): Promise<void> {
    return this.#server.stop()
  }
}

function serverOf(options: QuorumListenerOptions): Server {
  const { clock, clusterId, host, listenerName: name, logger, net, port, raft } = options
  const table = new HandlerTable(quorumHandlers)
  const apiVersions = new TableApiVersions(table, supportedFeatures, () =>
    finalizedFeaturesOf(emptyImage),
  )
  const loggers = new NamedLoggers(logger, loggerNames)
  const services: QuorumServices = {
    // Replicas say themselves where they are reached.
    advertised: (_, local) => local,
    nodeId: NO_NODE_ID,
    apiVersions,
    authorizer: allowEverything,
    clusterId,
    logger,
    loggers,
    raft,
  }
  const definition = { name, host, port }
  return new Server({
    net,
    clock,
    logger,
    limits: defaultNetLimits,
    listeners: [
      {
        definition,
        dispatcher: new Dispatcher(table, services),
        quotas: new ConnectionQuotas({
          limits: unlimitedConnections,
          listenerNames: [name],
          interBrokerListenerName: name,
        }),
        memory: new BudgetedFrameMemory(options.memory ?? createMemoryPool(), {
          largeFramesBytesMax: FRAME_BYTES_MAX,
          smallFramesBytesMax: FRAME_BYTES_MAX,
        }),
      },
    ],
  })
}
