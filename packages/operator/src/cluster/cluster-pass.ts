import type { Address } from '@samsa/base'
import type { ClusterPlan, UnavailableTypes } from '../model/plan.ts'
import type { ReconcileOptions } from '../component/reconcile-component.ts'
import type { BeforePodChange } from '../pod-sets/reconcile-pod-set.ts'
import type { Kafka, KafkaStatus } from '../resources/kafka.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { AdminOf, ConnectAdmin, OperatorContext } from '../runtime/context.ts'
import type { Inventory } from '../component/inventory.ts'

export type ClusterAdmin = AdminOf<
  | 'describeCluster'
  | 'describeQuorum'
  | 'listTopics'
  | 'describeTopics'
  | 'describeLogDirs'
  | 'electPreferredLeaders'
  | 'unregisterBroker'
  | 'unregisterController'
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

export interface PassOptions extends ReconcileOptions {
  /** The operator's version, for the status. */
  readonly version: string
  readonly connect: ConnectAdmin<ClusterAdmin>
  /** Asks the node at this health probe address whether it is recovering its logs. */
  readonly isRecovering: (address: Address) => Promise<boolean>
  /** Runs before a rolling restart deletes a pod. */
  readonly beforePodChange?: BeforePodChange
}

/** State shared by the steps of one reconciliation, and discarded afterwards. */
export interface ClusterPass {
  readonly context: OperatorContext
  readonly options: PassOptions
  /** The `Kafka` resource as read at the start of the reconciliation. */
  readonly kafka: Kafka
  readonly pools: readonly KafkaNodePool[]
  readonly inventory: Inventory
  readonly unavailableTypes: UnavailableTypes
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
  /** The desired cluster state that this reconciliation applies. Changes that are not safe yet are left out. */
  readonly plan: ClusterPlan
  /**
   * The cluster as its resources specify it. The operator reaches this state only after any partition reassignments
   * and KRaft voter changes have finished.
   */
  readonly wanted: ClusterPlan
  /** Brokers that were removed from the spec, but are kept because they still host replicas. */
  readonly occupiedBrokers: ReadonlySet<number>
  /** Brokers that were removed from the spec and are empty, but are kept until they are cordoned. */
  readonly uncordonedBrokers: readonly number[]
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
   * True if the operator must retry or recheck something that no Kubernetes watch event will signal. The cluster is
   * then reconciled again even if it is ready.
   */
  isHeldBack?: boolean
  /**
   * True if work such as a reassignment is in progress and may finish within seconds, so the cluster is reconciled
   * again soon.
   */
  isInProgress?: boolean
  /** True while the volumes of a removed broker may hold replicas, so that no PVC may be deleted. */
  keepsClaims?: boolean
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
  /** The message for the condition in the `Kafka` resource's status. */
  readonly message: string
  /**
   * True if no Kubernetes watch event will signal the end of the wait. The operator then polls, reconciling the
   * cluster again after `POLL_MS`.
   */
  readonly isPolled?: boolean
}
