/** The `Kafka` resource, with the fields of both v1 and v1beta2. */
import type { CertificateSource } from './kafka-client.ts'
import type { Condition, Fields, KubeObject, Labels, NodeAddressType } from '../kube/objects.ts'
import type {
  JvmOptions,
  KeySelector,
  Logging,
  Probe,
  Quotas,
  Rack,
  Storage,
  Templates,
} from './shared.ts'

export interface Kafka extends KubeObject {
  readonly spec?: KafkaSpec
  readonly status?: KafkaStatus
}

export interface KafkaSpec extends Fields {
  readonly kafka: KafkaClusterSpec
  readonly entityOperator?: EntityOperatorSpec
  readonly kafkaExporter?: KafkaExporterSpec
  readonly cruiseControl?: CruiseControlSpec
  readonly clusterCa?: CaSpec
  readonly clientsCa?: CaSpec
  /** The maintenance windows, as Quartz cron expressions in UTC. */
  readonly maintenanceTimeWindows?: readonly string[]
}

export interface KafkaClusterSpec extends Fields {
  readonly version?: string
  readonly metadataVersion?: string
  readonly image?: string
  readonly listeners: readonly KafkaListener[]
  readonly config?: Fields
  readonly authorization?: Fields & {
    readonly type: 'simple' | 'custom' | 'opa' | 'keycloak'
    readonly superUsers?: readonly string[]
    readonly authorizerClass?: string
    readonly supportsAdminApi?: boolean
  }
  readonly brokerRackInitImage?: string
  readonly rack?: Rack
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly jvmOptions?: JvmOptions
  readonly metricsConfig?: Fields & { readonly type: string }
  readonly logging?: Logging
  readonly template?: Templates
  readonly quotas?: Fields & Quotas & { readonly type: 'kafka' | 'strimzi' }
  readonly tieredStorage?: Fields & {
    readonly remoteStorageManager?: Fields & {
      readonly className?: string
      readonly config?: Fields
    }
  }
  /** `replicas`, `storage` and `resources` are v1beta2 fields that predate node pools. */
  readonly replicas?: number
  readonly storage?: Storage
  readonly resources?: Fields
}

export interface KafkaListener {
  readonly name: string
  readonly port: number
  readonly type:
    | 'internal'
    | 'cluster-ip'
    | 'loadbalancer'
    | 'nodeport'
    | 'route'
    | 'tlsroute'
    | 'ingress'
  readonly tls: boolean
  readonly authentication?: Fields & {
    readonly type: 'tls' | 'scram-sha-512' | 'custom' | 'oauth'
    readonly sasl?: boolean
    readonly listenerConfig?: Fields
    /** For type `oauth`, whose other fields are in `ListenerOauth`. */
    readonly tlsTrustedCertificates?: readonly CertificateSource[]
  }
  readonly networkPolicyPeers?: readonly Fields[]
  readonly configuration?: ListenerConfiguration
}

export interface ListenerConfiguration extends Fields {
  readonly brokerCertChainAndKey?: {
    readonly secretName: string
    readonly certificate: string
    readonly key: string
  }
  readonly bootstrap?: ServiceOverride & { readonly alternativeNames?: readonly string[] }
  readonly brokers?: readonly BrokerOverride[]
  readonly useServiceDnsDomain?: boolean
  /** A host name template, which may contain `{nodeId}` and `{nodePodName}`. */
  readonly advertisedHostTemplate?: string
  /** The same, for the host of each broker's Route, Ingress or TLSRoute. */
  readonly hostTemplate?: string
  /** The Gateways that TLSRoutes attach to. */
  readonly parentRefs?: readonly Fields[]
  /** An arithmetic expression for each broker's advertised port, which may contain `{nodeId}`. */
  readonly advertisedPortTemplate?: string
  readonly perBrokerLabelsTemplate?: Labels
  readonly perBrokerAnnotationsTemplate?: Labels
  readonly createBootstrapService?: boolean
  readonly finalizers?: readonly string[]
  readonly maxConnections?: number
  readonly maxConnectionCreationRate?: number
  readonly preferredNodePortAddressType?: NodeAddressType
}

export interface ServiceOverride {
  readonly host?: string
  readonly nodePort?: number
  readonly loadBalancerIP?: string
  readonly externalIPs?: readonly string[]
  readonly labels?: Labels
  readonly annotations?: Labels
}

export interface BrokerOverride extends ServiceOverride {
  readonly broker: number
  readonly advertisedHost?: string
  readonly advertisedPort?: number
}

export interface EntityOperatorSpec extends Fields {
  readonly topicOperator?: EntityContainerSpec
  readonly userOperator?: EntityContainerSpec & { readonly secretPrefix?: string }
  readonly template?: Templates
}

export interface EntityContainerSpec extends Fields {
  readonly watchedNamespace?: string
  readonly image?: string
  readonly reconciliationIntervalMs?: number
  /** This field exists only in Strimzi's v1beta2 API. */
  readonly reconciliationIntervalSeconds?: number
  readonly startupProbe?: Probe
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly resources?: Fields
  readonly logging?: Logging
  readonly jvmOptions?: JvmOptions
}

export interface KafkaExporterSpec extends Fields {
  readonly image?: string
  readonly topicRegex?: string
  readonly topicExcludeRegex?: string
  readonly groupRegex?: string
  readonly groupExcludeRegex?: string
  readonly showAllOffsets?: boolean
  /** A log level, such as `debug`. */
  readonly logging?: string
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly resources?: Fields
  readonly template?: Templates
}

export interface CruiseControlSpec extends Fields {
  readonly image?: string
  readonly config?: Fields
  readonly brokerCapacity?: BrokerCapacity & {
    readonly overrides?: readonly (BrokerCapacity & { readonly brokers: readonly number[] })[]
  }
  readonly apiUsers?: {
    readonly type: string
    readonly valueFrom?: { readonly secretKeyRef?: KeySelector }
  }
  readonly autoRebalance?: readonly {
    readonly mode: AutoRebalanceMode
    readonly template?: { readonly name?: string }
  }[]
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly resources?: Fields
  readonly logging?: Logging
  readonly jvmOptions?: JvmOptions
  readonly template?: Templates
}

export interface BrokerCapacity {
  readonly cpu?: string
  /** A rate such as `10000KiB/s`. */
  readonly inboundNetwork?: string
  readonly outboundNetwork?: string
}

export type AutoRebalanceMode = 'add-brokers' | 'remove-brokers'

export interface AutoRebalanceStatus {
  readonly state?: 'Idle' | 'RebalanceOnScaleDown' | 'RebalanceOnScaleUp'
  readonly lastTransitionTime?: string | undefined
  /** The rebalances that are running or still to run. */
  readonly modes?:
    | readonly { readonly mode: AutoRebalanceMode; readonly brokers: readonly number[] }[]
    | undefined
}

export interface CaSpec {
  readonly generateCertificateAuthority?: boolean
  readonly generateSecretOwnerReference?: boolean
  readonly validityDays?: number
  readonly renewalDays?: number
  readonly certificateExpirationPolicy?: 'renew-certificate' | 'replace-key'
}

export interface KafkaStatus {
  readonly conditions?: readonly Condition[]
  readonly observedGeneration?: number | undefined
  readonly listeners?: readonly ListenerStatus[] | undefined
  readonly kafkaNodePools?: readonly { readonly name: string }[] | undefined
  readonly clusterId?: string | undefined
  readonly operatorLastSuccessfulVersion?: string | undefined
  readonly kafkaVersion?: string | undefined
  readonly kafkaMetadataVersion?: string | undefined
  readonly autoRebalance?: AutoRebalanceStatus | undefined
}

export interface ListenerStatus {
  readonly name: string
  readonly addresses: readonly { readonly host: string; readonly port: number }[]
  readonly bootstrapServers: string
  /** The PEM certificates that clients must trust. */
  readonly certificates?: readonly string[] | undefined
}
