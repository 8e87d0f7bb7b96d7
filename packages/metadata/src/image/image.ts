import type { LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { StoredConfigs } from '@samsa/config'
import type {
  ClientQuotaRecord,
  DelegationTokenRecord,
  UserScramCredentialRecord,
  ZkMigrationStateRecord,
} from '@samsa/protocol'
import type { AclsImage } from './acls-image.ts'
import type { Change, SortedMap } from './sorted-map.ts'

/**
 * The cluster metadata at one log offset: immutable, shared by all readers, and replaced as a whole. There is one
 * field per group of record types, so that successive images share unchanged parts.
 */
export interface MetadataImage {
  /** Offset and leader epoch of the last record in the image; −1 for the empty image. */
  readonly offset: Offset
  readonly leaderEpoch: LeaderEpoch
  readonly features: FeaturesImage
  readonly cluster: ClusterImage
  readonly topics: TopicsImage
  readonly configs: ConfigsImage
  /** The first producer id that has not been allocated in a block. */
  readonly nextProducerId: number
  readonly acls: AclsImage
  /** Client quotas, keyed by entity and quota name (see `quotaKey`). */
  readonly clientQuotas: SortedMap<ClientQuotaRecord>
  /** SCRAM credentials, keyed by mechanism and user name (see `scramKey`). */
  readonly scramCredentials: SortedMap<UserScramCredentialRecord>
  /** Delegation tokens by token id. */
  readonly delegationTokens: SortedMap<DelegationTokenRecord>
  /**
   * Migration state of a cluster that once used ZooKeeper. Samsa does not use it, but keeps it in case the cluster
   * returns to Apache Kafka.
   */
  readonly zkMigration: ZkMigrationStateRecord | undefined
}

export interface FeaturesImage {
  /** The `metadata.version` feature level; 0 until a record sets it. */
  readonly metadataVersion: number
  /** Finalized level by feature name, including `metadata.version`. Features at level 0 are omitted. */
  readonly levels: ReadonlyMap<string, number>
}

export interface EndpointImage {
  readonly name: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: number
}

export interface BrokerRegistrationImage {
  readonly id: NodeId
  readonly epoch: number
  readonly incarnationId: Uuid
  /** Endpoints and features are each sorted by name. */
  readonly endpoints: readonly EndpointImage[]
  readonly features: readonly { name: string; min: number; max: number }[]
  readonly rack: string | null
  readonly isFenced: boolean
  readonly inControlledShutdown: boolean
  /** Sorted ids of the online log directories; empty before metadata.version 17. */
  readonly directories: readonly Uuid[]
  /** Log directories that are online but get no new replicas (KIP-1066). */
  readonly cordonedDirectories: readonly Uuid[]
}

export interface ControllerRegistrationImage {
  readonly id: NodeId
  readonly incarnationId: Uuid
  /** Endpoints and features are each sorted by name. */
  readonly endpoints: readonly EndpointImage[]
  readonly features: readonly { name: string; min: number; max: number }[]
}

export interface ClusterImage {
  readonly brokers: ReadonlyMap<NodeId, BrokerRegistrationImage>
  readonly controllers: ReadonlyMap<NodeId, ControllerRegistrationImage>
}

export interface PartitionImage {
  readonly replicas: readonly NodeId[]
  /** One directory id per replica, in the order of `replicas`. See `directory-ids.ts` for reserved ids. */
  readonly directories: readonly Uuid[]
  readonly isr: readonly NodeId[]
  readonly removingReplicas: readonly NodeId[]
  readonly addingReplicas: readonly NodeId[]
  readonly eligibleLeaderReplicas: readonly NodeId[]
  readonly lastKnownLeaderReplicas: readonly NodeId[]
  readonly leader: NodeId
  readonly leaderRecoveryState: number
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: number
}

export interface TopicImage {
  readonly name: string
  readonly id: Uuid
  /** The topic's partitions, indexed by partition number, without gaps. */
  readonly partitions: readonly PartitionImage[]
}

export interface TopicsImage {
  readonly size: number
  byName(name: string): TopicImage | undefined
  byId(id: Uuid): TopicImage | undefined
  /** All topics, in unspecified order. */
  values(): Iterable<TopicImage>
  /** Iterates over the topics sorted by name, skipping names below the given one. Used for paginated responses. */
  ascending(from: string): Iterable<TopicImage>
  /**
   * Returns a topic whose name equals `name` when `.` and `_` are treated alike, as they are in metric names. An
   * exact match counts. Returns undefined if there is none.
   */
  colliding(name: string): string | undefined
}

/** Type codes as in Kafka's ConfigResource: 2 topic, 4 broker, 8 broker logger, 16 client metrics, 32 group. */
export interface ConfigsImage extends StoredConfigs {
  /** Iterates over the resources that have at least one config. */
  resources(): Iterable<ConfigResource>
  changesSince(earlier: ConfigsImage): Iterable<Change<ConfigResource>>
}

export interface ConfigResource {
  readonly type: number
  readonly name: string
  readonly entries: ReadonlyMap<string, string>
}
