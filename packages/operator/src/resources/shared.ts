/** Types shared by several Strimzi resources. The API server has already validated them against the CRDs. */
import type { Condition, Fields, Labels } from '../kube/objects.ts'

export interface MetadataTemplate {
  readonly labels?: Labels
  readonly annotations?: Labels
}

export interface ResourceTemplate extends Fields {
  readonly metadata?: MetadataTemplate
}

export interface KeySelector {
  readonly name?: string
  readonly key?: string
  readonly optional?: boolean
}

export interface Probe {
  readonly initialDelaySeconds?: number
  readonly timeoutSeconds?: number
  readonly periodSeconds?: number
  readonly successThreshold?: number
  readonly failureThreshold?: number
}

export interface JvmOptions extends Fields {
  readonly '-Xmx'?: string
}

export interface Logging {
  readonly type: 'inline' | 'external'
  readonly loggers?: Labels
  readonly valueFrom?: { readonly configMapKeyRef?: KeySelector }
  /** Not in the CRDs: the container's arguments for type `external`, which `resolveLogging` adds to a copy. */
  readonly resolvedArguments?: readonly string[]
}

export interface Rack {
  readonly type?: 'topology-label' | 'environment-variable'
  readonly topologyKey?: string
  readonly envVarName?: string
}

export interface Quotas {
  readonly producerByteRate?: number
  readonly consumerByteRate?: number
  readonly requestPercentage?: number
  readonly controllerMutationRate?: number
}

/** Templates by section name, such as `pod`, `kafkaContainer` or `bootstrapService`. */
export type Templates = Readonly<Record<string, ResourceTemplate | undefined>>

export interface Volume extends Fields {
  readonly type: 'ephemeral' | 'persistent-claim'
  readonly id?: number
  readonly size?: string
  readonly sizeLimit?: string
  readonly class?: string
  readonly selector?: Labels
  readonly deleteClaim?: boolean
  readonly kraftMetadata?: 'shared'
  readonly volumeAttributesClass?: string
}

export type Storage = Volume | { readonly type: 'jbod'; readonly volumes?: readonly Volume[] }

/** The status of a resource that describes one component, such as `KafkaBridge`. */
export interface ComponentStatus {
  readonly conditions?: readonly Condition[]
  readonly observedGeneration?: number | undefined
  readonly url?: string | undefined
  /** `replicas` and `labelSelector` are read through the scale subresource. */
  readonly replicas?: number
  readonly labelSelector?: string
}
