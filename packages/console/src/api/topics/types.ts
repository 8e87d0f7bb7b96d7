import type { Empty, Int64Text, Page, PageQuery, Read, Write } from '../frame/types.ts'

export interface TopicContract {
  'topics.list': Read<TopicListInput, TopicList>
  'topics.get': Read<TopicName, TopicDetails>
  'topics.history': Read<HistoryInput, WriteHistory>
  'topics.create': Write<NewTopicInput, Empty>
  'topics.addPartitions': Write<MorePartitionsInput, Empty>
  'topics.empty': Write<EmptyTopicInput, Empty>
  'topics.delete': Write<TopicRef, Empty>
}

export type TopicColumn = 'name' | 'partitions' | 'replicas' | 'records' | 'size'

export interface TopicListInput extends PageQuery<TopicColumn> {
  readonly includesInternal?: boolean | undefined
}

/** A figure is null if the user may not see it, or a broker did not report it in time. */
export interface TopicRow {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: number
  readonly replicationFactor: number
  readonly offlinePartitions: number
  /** Partitions that have a leader, and a replica outside the ISR. */
  readonly underReplicatedPartitions: number
  /** End offsets minus start offsets: an upper limit, since compaction and transaction markers leave gaps. */
  readonly recordsMax: Int64Text | null
  /** The sum of the end offsets, whose growth is the write rate. */
  readonly endOffsetSum: Int64Text | null
  /** The size of all replicas; null while one is offline. */
  readonly sizeBytes: number | null
  readonly cleanupPolicy: string | null
  readonly retentionMs: Int64Text | null
}

export interface TopicList extends Page<TopicRow> {
  /** Totals of the listed kind of topics, regardless of the search. */
  readonly summary: {
    readonly topics: number
    readonly partitions: number
    readonly offlinePartitions: number
    readonly underReplicatedPartitions: number
    readonly sizeBytes: number | null
  }
  /** The number of internal topics that match the search but are not listed. */
  readonly hiddenInternal: number
  /** When the offsets were read, in ms since 1970. */
  readonly sampledAtMs: number
}

export interface TopicName {
  readonly topic: string
}

/** The topic that the user was shown. A newer topic of the same name has another ID. */
export interface TopicRef extends TopicName {
  readonly topicId: string
}

/** Sizes in tiered storage. They are null while a leader loads its remote metadata. */
export interface TierSizes {
  readonly remoteBytes: number | null
  /** The closed segments that are not uploaded yet. */
  readonly backlogBytes: number | null
}

export interface PartitionRow {
  readonly partition: number
  readonly leaderId: number | null
  readonly replicas: readonly number[]
  readonly inSyncReplicas: readonly number[]
  readonly startOffset: Int64Text | null
  readonly endOffset: Int64Text | null
  readonly recordsMax: Int64Text | null
  /** The size of the leader's replica. */
  readonly sizeBytes: number | null
  /** Absent unless the leader reports the partition as tiered. */
  readonly tier?: TierSizes & { readonly problems: readonly string[] }
}

export interface TopicDetails
  extends TopicRef, Pick<TopicRow, 'recordsMax' | 'endOffsetSum' | 'sizeBytes' | 'cleanupPolicy'> {
  /** Whether the brokers keep their own state in the topic. */
  readonly isSystem: boolean
  readonly partitions: readonly PartitionRow[]
  readonly tier?: TierSizes
  readonly sampledAtMs: number
}

export interface HistoryInput extends TopicName {
  readonly durationMs: number
}

export interface WriteHistory {
  /** Offsets per second in the interval that ends at each time, going by the records' timestamps. Null if unknown. */
  readonly rates: readonly (readonly [timeMs: number, rate: number])[] | null
}

/** The broker's default applies to everything that is left out. */
export interface NewTopicInput extends TopicName {
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  readonly configs: Readonly<Record<string, string>>
}

export interface MorePartitionsInput extends TopicName {
  /** The new total. */
  readonly partitions: number
}

export interface EmptyTopicInput extends TopicRef {
  /** The end offsets that the user was shown. Later records stay. */
  readonly ends: readonly { readonly partition: number; readonly offset: Int64Text }[]
}
