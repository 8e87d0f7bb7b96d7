import type { Address, Clock, Logger, NamedLoggers, NodeId, Random } from '@samsa/base'
import type { LogManager } from '@samsa/log'
import type { RaftClient, RaftService } from '@samsa/raft'
import type {
  ApiVersionsSource,
  Authorizer,
  Handler,
  InnerRequests,
  RequestContext,
} from '@samsa/network'
import type { NodeConfig } from '@samsa/config'
import type {
  Controller,
  ControllerChannel,
  MetadataReader,
  MissingBrokers,
  TokenIssuer,
} from '@samsa/metadata'
import type { GroupCoordinator, ProducerIds } from '@samsa/coordinator'
import type {
  FetchSessions,
  IncompleteReplicas,
  ReplicaManager,
  TruncatedRecords,
} from '@samsa/replica'
import type { RefusedTopics } from '../answers/refused-topics.ts'
import type { NodeSasl } from '../security/sasl/node-sasl.ts'
import type { NodeCertificates } from '../security/tls/node-certificates.ts'

/** What handlers reach on the listeners of controllers, whether or not the node is a broker, too. */
export interface ControllerServices {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** All loggers of the node, whose levels clients may change. */
  readonly loggers: NamedLoggers
  readonly config: NodeConfig
  readonly authorizer: Authorizer
  readonly apiVersions: ApiVersionsSource
  /** What clients on a listener are told to dial; without configuration, what they dialled (`local`). */
  advertised(listenerName: string, local: Address): Address
  readonly metadata: MetadataReader
  /** Undefined where delegation tokens are not enabled. */
  readonly tokens: TokenIssuer | undefined
  /** Absent where the node has no TLS. */
  readonly certificates?: Pick<NodeCertificates, 'complaintOf'> | undefined
  /** Undefined on a node without SASL. */
  readonly sasl?: Pick<NodeSasl, 'complaintOf'> | undefined
  readonly controller: Controller
  readonly quorum: Pick<
    RaftClient,
    | 'canFinalizeVoters'
    | 'highWatermark'
    | 'leaderAndEpoch'
    | 'nodeId'
    | 'observerStates'
    | 'voterStates'
  >
  /** This node's replica of the metadata log, as others ask it. */
  readonly raft: RaftService
  readonly replicas: Pick<ReplicaManager, 'whenOpened'>
  /** Told of the connections on which brokers send heartbeats. */
  readonly missingBrokers: Pick<MissingBrokers, 'heartbeat'>
  /** For requests that come within others. */
  innerRequests(): InnerRequests<ControllerServices>
}

/** What handlers reach on the listeners of brokers. */
export interface NodeServices extends Omit<ControllerServices, 'innerRequests' | 'missingBrokers'> {
  readonly replicas: ReplicaManager
  /** For administration; whoever works on a partition goes through `replicas`. */
  readonly logs: Pick<LogManager, 'all' | 'directories' | 'futures' | 'move' | 'volumeOf'>
  readonly recovery: {
    readonly incomplete: Pick<IncompleteReplicas, 'has'>
    readonly truncated: Pick<TruncatedRecords, 'list'>
  }
  readonly fetchSessions: FetchSessions
  readonly producerIds: ProducerIds
  readonly groups: GroupCoordinator
  readonly refusedTopics: RefusedTopics
  /** To whoever is the active controller. */
  readonly toController: ControllerChannel
}

/** What both kinds of listeners have behind them. */
export type SharedServices = Omit<ControllerServices, 'innerRequests' | 'missingBrokers'>

/** A request to a broker. */
export type NodeContext = RequestContext<NodeServices>

/** A request to a controller. */
export type ControllerContext = RequestContext<ControllerServices>

/** A request that a broker or a controller may get. */
export type SharedContext = RequestContext<SharedServices>

/** A handler that may reach all services of a broker. */
export type NodeHandler<Request, Response> = Handler<Request, Response, NodeServices>

/** A handler for the listeners of controllers. */
export type ControllerHandler<Request, Response> = Handler<Request, Response, ControllerServices>

/** A handler for either kind of listener. */
export type SharedHandler<Request, Response> = Handler<Request, Response, SharedServices>
