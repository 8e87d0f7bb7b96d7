/** The `KafkaConsole` resource, which is Samsa's own. */
import type { KubeObject } from '../kube/objects.ts'
import type { ClusterServiceSpec } from './schema-registry.ts'
import type { ComponentStatus } from './shared.ts'

export interface KafkaConsole extends KubeObject {
  readonly spec?: ClusterServiceSpec
  readonly status?: ComponentStatus
}
