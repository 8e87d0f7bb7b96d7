import type { Condition, Fields, KubeObject } from '../kube/objects.ts'
import { annotation } from './labels.ts'

export interface KafkaRebalance extends KubeObject {
  readonly spec?: RebalanceSpec
  readonly status?: RebalanceStatus
}

export interface RebalanceSpec extends Fields {
  readonly mode?: 'full' | 'add-brokers' | 'remove-brokers' | 'remove-disks'
  readonly brokers?: readonly number[]
  readonly moveReplicasOffVolumes?: readonly {
    readonly brokerId?: number
    readonly volumeIds?: readonly number[]
  }[]
  readonly goals?: readonly string[]
  readonly skipHardGoalCheck?: boolean
  readonly rebalanceDisk?: boolean
  /** A regular expression. */
  readonly excludedTopics?: string
  /** For these limits, 0 means the balancer's default. */
  readonly concurrentPartitionMovementsPerBroker?: number
  readonly concurrentIntraBrokerPartitionMovements?: number
  readonly concurrentLeaderMovements?: number
  /** In bytes per second. */
  readonly replicationThrottle?: number
  readonly replicaMovementStrategies?: readonly string[]
}

export interface RebalanceStatus {
  /** The type of the one condition that is not a warning is the resource's state. */
  readonly conditions?: readonly Condition[]
  readonly observedGeneration?: number | undefined
  /** The ID of the balancer's user task. */
  readonly sessionId?: string | undefined
  readonly optimizationResult?: Fields | undefined
  readonly progress?: { readonly rebalanceProgressConfigMap: string } | undefined
}

/** On a `KafkaRebalance` that the operator generated for a change in the number of brokers. */
export const AUTO_REBALANCE_FINALIZER = 'strimzi.io/auto-rebalancing'
/** On a `KafkaRebalance` for as long as the balancer may be executing it, so that deleting it stops the execution. */
export const EXECUTION_FINALIZER = 'samsa/rebalancing'

/** A template is never executed. Automatic rebalances copy its spec. */
export function isTemplate({ metadata }: KafkaRebalance): boolean {
  return metadata.annotations?.[annotation.rebalanceTemplate]?.toLowerCase() === 'true'
}
