import type { Clock, Logger, LogThrottle, MemoryAccount, Wheel } from '@samsa/base'
import type { ShareGroupConfig } from '@samsa/config'
import type { UnfinishedRange } from '@samsa/protocol'
import type { FetchLimits } from '../fetch/fetch-limits.ts'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { DeliveryRules } from './record-states.ts'
import type { ShareMetrics } from './share-metrics.ts'
import type { DeadLetterQueues, SharePartitionKey, ShareStateStore } from './share-services.ts'

/** What all share partitions and share fetches of a node use. */
export interface ShareEnvironment {
  readonly replicas: ReplicaManager
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  /** Limits the warnings that every fetch or config change could repeat. */
  readonly logThrottle: LogThrottle
  /** The share partitions count against the memory for groups. */
  readonly groupMemory: MemoryAccount
  readonly limits: FetchLimits
  /** How long after its last stored write a leader may assume that it has no successor. */
  readonly leaseMs: number
  readonly state: ShareStateStore
  readonly deadLetters: DeadLetterQueues
  readonly metrics: ShareMetrics
  /** Logs records that have left their group without being accepted, and adds them to the metrics. */
  readonly reportUnfinished: (key: SharePartitionKey, range: UnfinishedRange) => void
}

/** The configs of a share group that its partition leaders apply. */
export interface GroupRules
  extends
    DeliveryRules,
    Pick<ShareGroupConfig, 'isReadCommitted' | 'leaderGraceMs' | 'offsetReset'> {}
