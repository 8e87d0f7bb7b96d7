import type { Condition, Fields, KubeObject } from '../kube/objects.ts'

export interface KafkaTopic extends KubeObject {
  readonly spec?: {
    readonly topicName?: string
    readonly partitions?: number
    readonly replicas?: number
    readonly config?: Fields
  }
  readonly status?: {
    readonly conditions?: readonly Condition[]
    readonly observedGeneration?: number | undefined
    readonly topicName?: string | undefined
    readonly topicId?: string | undefined
    readonly replicasChange?: ReplicasChange | undefined
  }
}

/** A change of the replication factor that has not finished. */
export interface ReplicasChange {
  readonly state: 'pending' | 'ongoing'
  readonly targetReplicas: number
  /** Why the change cannot proceed. */
  readonly message?: string | undefined
}
