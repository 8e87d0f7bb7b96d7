/** The `KafkaSchemaRegistry` resource, which is Samsa's own. */
import type { Fields, KubeObject } from '../kube/objects.ts'
import type { CertificateAndKey, KafkaClientSpec } from './kafka-client.ts'
import type { ComponentStatus, JvmOptions, Logging, Probe, Templates } from './shared.ts'

export interface KafkaSchemaRegistry extends KubeObject {
  readonly spec?: SchemaRegistrySpec
  readonly status?: ComponentStatus
}

export interface SchemaRegistrySpec extends ClusterServiceSpec {
  readonly topic?: string
  readonly groupId?: string
}

/** The fields that a registry and a console share. Has either `cluster` or `bootstrapServers`. */
export interface ClusterServiceSpec extends Partial<KafkaClientSpec>, Fields {
  /** The name of a `Kafka` in the same namespace. */
  readonly cluster?: string
  /** The name of one of that cluster's listeners. */
  readonly listener?: string
  readonly replicas?: number
  readonly image?: string
  readonly http?: { readonly tls?: { readonly certificateAndKey: CertificateAndKey } }
  readonly config?: Fields
  readonly logging?: Logging
  readonly jvmOptions?: JvmOptions
  readonly resources?: Fields
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly template?: Templates
}

const TOPIC_DEFAULT = '_schemas'

/** A group elects the writer of one topic, so another topic gets another group. */
export function storeNamesOf({ topic = TOPIC_DEFAULT, groupId }: SchemaRegistrySpec): {
  readonly topic: string
  readonly groupId: string
} {
  const suffix = topic === TOPIC_DEFAULT ? '' : `-${topic}`
  return { topic, groupId: groupId ?? `schema-registry${suffix}` }
}
