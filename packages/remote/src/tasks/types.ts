import type { Clock, Disk, LeaderEpoch, Logger, NodeId, Offset, Random, Uuid } from '@samsa/base'
import type { ProducerOptions } from '@samsa/client'
import type { PartitionLog } from '@samsa/log'
import type { OffsetRange } from '../metadata/spans.ts'
import type { EpochStart, RemoteSegment, SegmentSpan } from '../metadata/types.ts'
import type { RemotePartition, SegmentStore } from '../segments/types.ts'
import type { TierProblem } from '../work/problems.ts'

export type { TierProblem }

export type TieredLog = Pick<
  PartitionLog,
  | 'topic'
  | 'topicId'
  | 'partition'
  | 'config'
  | 'logStartOffset'
  | 'localLogStartOffset'
  | 'logEndOffset'
  | 'sizeBytes'
  | 'isOffline'
  | 'tier'
  | 'abortedTransactions'
  | 'deleteRecordsBefore'
>

/** A local replica. Its properties must be live, because tasks read them again after each wait. */
export interface TieredReplica {
  readonly log: TieredLog
  /** False as soon as the replica stops leading or is removed. */
  readonly isLeader: boolean
  readonly leaderEpoch: LeaderEpoch
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
}

export interface ClusterTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitions: readonly { readonly leader: NodeId }[]
}

/** The part of the node's `MetadataImage` that is used here. */
export interface ClusterImage {
  readonly offset: Offset
  readonly topics: {
    byName(name: string): ClusterTopic | undefined
    byId(id: Uuid): ClusterTopic | undefined
  }
}

/** A registered broker that writes a broker object. Earlier releases and Apache Kafka write none. */
export interface TieredBroker {
  readonly id: NodeId
  readonly incarnationId: Uuid
  readonly epoch: number
  readonly isFenced: boolean
}

/** A topic's configs in the current image. The topic need not have a replica on this node. */
export interface TopicTiering {
  /** `remote.storage.enable` */
  readonly isTiered: boolean
  /** `remote.log.delete.on.disable` */
  readonly deletesOnDisable: boolean
  /** `remote.copy.lag.ms` and `remote.copy.lag.bytes` with the broker's defaults; −1 is not resolved. */
  readonly copyLagMs: number
  readonly copyLagBytes: number
  /** The configs that are set on the topic itself. */
  readonly overrides: ReadonlyMap<string, string>
}

export type ManagerKey =
  | 'log.initial.task.delay.ms'
  | 'remote.log.manager.task.interval.ms'
  | 'remote.log.manager.task.retry.backoff.ms'
  | 'remote.log.manager.task.retry.backoff.max.ms'
  | 'remote.log.manager.copier.thread.pool.size'
  | 'remote.log.manager.expiration.thread.pool.size'
  | 'remote.log.manager.copy.max.bytes.per.second'
  | 'remote.log.manager.copy.quota.window.size.seconds'
  | 'remote.log.metadata.custom.metadata.max.bytes'

/** What the remote log manager needs from its broker. */
export interface RemoteLogHost {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly logger: Logger
  readonly nodeId: NodeId
  readonly incarnationId: Uuid
  readonly clusterId: string
  /** The caller closes it, after the manager. */
  readonly store: SegmentStore
  /** Reaches the brokers on `remote.log.metadata.manager.listener.name` or the inter-broker listener. */
  readonly client: Pick<ProducerOptions, 'net' | 'bootstrap' | 'security' | 'tools'>
  /** A log directory. The manager keeps files named `remote-log-*` directly in it. */
  readonly directory: string
  /** The broker's static properties, for the `rlmm.config.*` keys. */
  readonly properties: ReadonlyMap<string, string>
  /** Returns the current value of a broker config. */
  number(key: ManagerKey): number
  image(): ClusterImage
  brokers(): readonly TieredBroker[]
  tieringOf(topicName: string): TopicTiering
  /** The leaders and followers on this node whose log is tiered. A replica must always be the same object. */
  replicas(): Iterable<TieredReplica>
}

export type RemoteLocation =
  | { readonly kind: 'segment'; readonly span: SegmentSpan }
  /** Neither the metadata nor the bucket has records from here up to `nextOffset`, as after an accepted loss. */
  | { readonly kind: 'gap'; readonly nextOffset: Offset }
  /** Not known yet. Wait for `onChange`, or give a retriable error; never OFFSET_OUT_OF_RANGE. */
  | { readonly kind: 'loading' }

/** Synchronous queries on the finished segments of this node's tiered replicas. */
export interface RemoteSegmentIndex {
  /** Finds an offset between the log's start and its local start, in the log's leader epochs. */
  locate(log: TieredLog, at: Offset): RemoteLocation
  /**
   * Returns spans in ascending order that hold every remote record from `from` on, and do not overlap. The last ones
   * may also be local. Undefined while the metadata is loading. It takes time in proportion to the segments.
   */
  spansFrom(log: TieredLog, from: Offset): readonly SegmentSpan[] | undefined
  /**
   * For a follower that starts from the tier: the segments in which `at` has this epoch, those that end first coming
   * first. The caller must check a segment's end against the leader's epochs. Undefined while loading. The list is
   * empty if this node has not read the record yet, so retry.
   */
  segmentsAt(
    partition: RemotePartition,
    epoch: LeaderEpoch,
    at: Offset,
  ): readonly RemoteSegment[] | undefined
  /** The segment with the highest last epoch, then the highest end, of any history. Undefined while loading. */
  newestSegment(partition: RemotePartition): RemoteSegment | null | undefined
  /** The lowest offset of any finished segment; −1 if none is known. */
  firstOffset(partition: RemotePartition): Offset
  /** Calls the listener whenever the result of a query may have changed. Returns a function that removes it. */
  onChange(listener: () => void): () => void
}

/** A partition that this node leads. Sizes are undefined while its metadata is loading. */
export interface TieredPartitionStatus extends RemotePartition {
  /** RemoteLogSizeBytes: the segments that are finished or being deleted. */
  readonly remoteBytes: number | undefined
  /** RemoteLogMetadataCount */
  readonly remoteSegments: number | undefined
  /** The size of the records from the log start offset on, each counted once. `retention.bytes` applies to it. */
  readonly totalBytes: number | undefined
  readonly localBytes: number
  /** RemoteCopyLagBytes and RemoteCopyLagSegments: closed segments that are not known to be copied. */
  readonly copyLagBytes: number
  readonly copyLagSegments: number
  /** RemoteDeleteLagBytes and RemoteDeleteLagSegments */
  readonly deleteLagBytes: number
  readonly deleteLagSegments: number
  /** RetentionSizeInPercent and LocalRetentionSizeInPercent; 0 without a limit. */
  readonly retentionPercent: number
  readonly localRetentionPercent: number
  /** RemoteLogSizeComputationTime */
  readonly sizeComputationMs: number
}

/** The counters of Apache Kafka's BrokerTopicMetrics: RemoteCopyBytesPerSec, RemoteCopyRequestsPerSec and so on. */
export interface TierCounters {
  copyBytes: number
  copyRequests: number
  copyErrors: number
  deleteRequests: number
  deleteErrors: number
}

export interface TierStatus {
  readonly partitions: readonly TieredPartitionStatus[]
  /** By topic name. The key '' has the totals since the node started. */
  readonly counters: ReadonlyMap<string, Readonly<TierCounters>>
  /** RemoteLogManagerTasksAvgIdlePercent: the fraction of the copy slots that is free. */
  readonly idleFraction: number
  readonly problems: readonly TierProblem[]
}

export interface DeletedTopic {
  readonly name: string
  readonly id: Uuid
  readonly partitionCount: number
  /** Whether `remote.storage.enable` was true. */
  readonly wasTiered: boolean
}

export interface SavedOffsets {
  readonly leaderEpochs: readonly EpochStart[]
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
}

export interface RemoteLogManager {
  readonly index: RemoteSegmentIndex
  /** Reads the image and the replicas again. Call it in the same turn as a change of a role, a log or a config. */
  refresh(): void
  /**
   * Call it on every broker for each topic that a RemoveTopicRecord removes, but not for a topic that a snapshot
   * merely lacks. Only this lets a topic's objects be deleted.
   */
  noteDeletedTopic(topic: DeletedTopic): void
  /** Resolves once the index has every change of the partition that was committed before the call. */
  catchUp(partition: RemotePartition): Promise<void>
  /** Reads what the last leader saved in the bucket. Undefined if nothing intact is there; rejects if the store fails. */
  readSavedOffsets(partition: RemotePartition): Promise<SavedOffsets | undefined>
  /** Rejects unless the broker may rely on its store, as `Ownership` decides. */
  checkOwnership(): Promise<void>
  /** Rejects unless the store has intact copies of these offsets right now. */
  requireCopies(log: TieredLog, ranges: readonly OffsetRange[]): Promise<void>
  /** Cheap enough for each scrape. */
  status(): TierStatus
  /** Cancels the tasks, and saves the snapshots. It waits for neither the bucket nor other brokers. */
  close(): Promise<void>
}
