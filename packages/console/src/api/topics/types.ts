import type { Int64Text, Page, PageQuery, Read } from '../frame/types.ts'

export interface TopicContract {
  'topics.list': Read<TopicListInput, TopicList>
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
  /** The size of all replicas on the brokers that are online. */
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
