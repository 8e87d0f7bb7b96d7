import type { Metrics } from '@samsa/base'
import type { LogManager, PartitionLog } from '@samsa/log'
import type { StaticConfig } from '@samsa/config'
import type { RunningGroupCoordinator } from '@samsa/coordinator'
import type { NodeMetadata } from '../node/node-metadata.ts'
import type { ReplicaRecovery } from '../node/replica-recovery.ts'
import type { RequestMetrics, Server } from '@samsa/network'
import type { FetchSessionCache, LocalReplicaManager, RunningFollowers } from '@samsa/replica'
import type { NodeQuotas } from '../quotas/node-quotas.ts'
import type { StandardAuthorizer } from '../security/acl/standard-authorizer.ts'
import type { ListenerCertificates } from '../security/tls/listener-certificates.ts'
import type { LoginTally } from '../security/sasl/login-tally.ts'
import { ControllerTotals } from './controller-totals.ts'

/** Where a node is between its start and its end, in this order. */
export type NodeStage =
  | 'opening directories'
  | 'reading metadata'
  | 'joining the quorum'
  | 'loading logs'
  | 'registering'
  | 'opening partitions'
  | 'serving'
  | 'stopping'

/** What of a node faces clients. */
export interface ServedParts {
  readonly followers: RunningFollowers
  readonly groups: RunningGroupCoordinator
  readonly recovery: ReplicaRecovery
  readonly replicas: LocalReplicaManager
  readonly sessions: FetchSessionCache
}

/** A node as monitors see it. The assembly fills it in: parts appear while the node starts. */
export class WatchedNode {
  readonly config: StaticConfig
  readonly metrics: Metrics
  stage: NodeStage
  /** It can serve no longer, and stops. */
  failure: Error | undefined
  authorizer: StandardAuthorizer | undefined
  logs: LogManager | undefined
  metadata: NodeMetadata | undefined
  metadataLog: PartitionLog | undefined
  readonly totals: ControllerTotals
  quotas: NodeQuotas | undefined
  serving: ServedParts | undefined
  /** Of brokers and controllers, each with its listeners. */
  readonly servers: Server[]
  certificates: readonly ListenerCertificates[]
  /** One for each listener with SASL. */
  readonly logins: LoginTally[]
  /** Undefined where nobody can ask for them. */
  requests: RequestMetrics | undefined

  constructor(config: StaticConfig, metrics: Metrics) {
    this.config = config
    this.metrics = metrics
    this.stage = 'opening directories'
    this.failure = undefined
    this.authorizer = undefined
    this.logs = undefined
    this.metadata = undefined
    this.metadataLog = undefined
    this.totals = new ControllerTotals()
    this.quotas = undefined
    this.serving = undefined
    this.servers = []
    this.certificates = []
    this.logins = []
    this.requests = undefined
  }
}
