import type { Address } from '@samsa/base'
import type { ClusterPlan } from '../model/plan.ts'
import type { ModelSettings } from '../model/settings.ts'
import type { Kafka, KafkaStatus } from '../resources/kafka.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { AdminOf, ConnectAdmin, OperatorContext } from '../runtime/context.ts'
import type { Inventory } from './inventory.ts'

export type ClusterAdmin = AdminOf<
  | 'describeCluster'
  | 'describeQuorum'
  | 'listTopics'
  | 'describeLogDirs'
  | 'electPreferredLeaders'
  | 'unregisterBroker'
  | 'describeConfigs'
  | 'alterConfigs'
  | 'describeClientQuotas'
  | 'alterClientQuotas'
  | 'describeFeatures'
  | 'updateFeatures'
  | 'listPartitionReassignments'
  | 'alterPartitionReassignments'
  | 'alterReplicaLogDirs'
  | 'addRaftVoter'
  | 'removeRaftVoter'
>

export interface PassOptions {
  /** The watched namespaces; an undefined entry means all namespaces. */
  readonly namespaces: readonly (string | undefined)[]
  /** The name of this operator replica's pod. */
  readonly identity: string
  readonly settings: ModelSettings
  /** Interval between reconciliations of a cluster in which nothing changes. */
  readonly resyncMs: number
  /**
   * After waiting this long, a cluster's condition gets the reason `TimeoutException`. Reconciliation still
   * continues.
   */
  readonly operationMsMax: number
  /** The operator's version, for the status. */
  readonly version: string
  readonly connect: ConnectAdmin<ClusterAdmin>
  /** Checks whether the node with this probe address reports that it is recovering its logs. */
  readonly isRecovering: (address: Address) => Promise<boolean>
}

/** State shared by the steps of one reconciliation, and discarded afterwards. */
export interface ClusterPass {
  readonly context: OperatorContext
  readonly options: PassOptions
  /** The `Kafka` resource as read at the start of the reconciliation. */
  readonly kafka: Kafka
  readonly pools: readonly KafkaNodePool[]
  readonly inventory: Inventory
  readonly findings: PassFindings
  readonly schedule: CheckSchedule
}

/**
 * In-memory state kept between reconciliations, only to reduce requests to the cluster. It is safe to lose on an
 * operator restart.
 */
export interface CheckSchedule {
  /** The earliest monotonic time of the next check for offline partitions. */
  partitionCheckMs: number
}

export interface Plans {
  /** The cluster plan that this reconciliation applies, without the changes that are postponed as unsafe. */
  readonly plan: ClusterPlan
  /**
   * The desired cluster as the resources specify it. The applied plan matches it once replicas have been reassigned
   * and KRaft voters changed.
   */
  readonly wanted: ClusterPlan
  /** Brokers that were removed from the spec, but are kept because they still host replicas. */
  readonly occupiedBrokers: ReadonlySet<number>
  /** True if the skip-scaledown-check annotation allows removing brokers and volumes that still hold replicas. */
  readonly skipsScaleDownCheck: boolean
}

/**
 * Results that the reconciliation steps collect for the `Kafka` status, which is written even if a step fails or
 * has to wait.
 */
export interface PassFindings {
  /** The name of the reconciliation step that is running or ran last. */
  step: string
  /** The `Kafka` status as last read or written. */
  status: KafkaStatus | undefined
  plan?: ClusterPlan
  listeners?: KafkaStatus['listeners']
  kafkaVersion?: string | undefined
  /** The cluster's current `metadata.version`. */
  metadataVersion?: string
  /**
   * True if work remains that no watch event will trigger, so the cluster must be reconciled again even if it is
   * ready.
   */
  isHeldBack?: boolean
  /**
   * True if work such as a reassignment is in progress and may finish within seconds, so the cluster is reconciled
   * again soon.
   */
  isInProgress?: boolean
  /** True if a broker has responded to a request during this reconciliation. */
  hasResponse?: boolean
  readonly warnings: Warning[]
}

/** Returns a function that runs a named reconciliation step. If the step fails, the `Kafka` status reports its name. */
export function createStepRunner({
  findings,
}: ClusterPass): <Value>(name: string, take: () => Value) => Value {
  return (name, take) => {
    findings.step = name
    return take()
  }
}

/** What a reconciliation is waiting for when it ends before the cluster is ready. */
export interface PassWait {
  /** The message of the status condition. */
  readonly message: string
  /** True if no watch event will signal the end of this wait, so the cluster is reconciled again after `POLL_MS`. */
  readonly isPolled?: boolean
}
