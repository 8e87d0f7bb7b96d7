import type { Condition, Fields, KubeObject } from '../kube/objects.ts'
import type { JvmOptions, Storage, Templates } from './shared.ts'

export type NodePoolRole = 'controller' | 'broker'

export interface KafkaNodePool extends KubeObject {
  readonly spec?: NodePoolSpec
  readonly status?: NodePoolStatus
}

export interface NodePoolSpec {
  readonly replicas: number
  readonly roles: readonly NodePoolRole[]
  readonly storage: Storage
  readonly resources?: Fields | undefined
  readonly jvmOptions?: JvmOptions | undefined
  readonly template?: Templates | undefined
}

export interface NodePoolStatus {
  readonly conditions?: readonly Condition[]
  readonly observedGeneration?: number | undefined
  readonly nodeIds?: readonly number[]
  readonly clusterId?: string
  readonly roles?: readonly NodePoolRole[]
  readonly replicas?: number
  readonly labelSelector?: string
}
