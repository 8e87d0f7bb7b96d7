import type {
  BrokerError,
  FileSpan,
  LeaderEpoch,
  Offset,
  ProducerId,
  SyncClass,
  Uuid,
  VolumeStatus,
} from '@samsa/base'
import type { CorruptBatch } from './check/corrupt-batches.ts'
import type { LogConfig } from './config.ts'
import type { LogDirectoriesLostError } from './errors.ts'
import type { AbortedTransaction } from './index/aborted-transaction.ts'

/**
 * Who made the batches, which decides what is checked and what is assigned.
 *
 * | origin | offsets and leader epoch | sequence rules | control batches |
 * | --- | --- | --- | --- |
 * | `client` | assigned here | yes | refused before (validation) |
 * | `coordinator` | assigned here | epoch only | allowed |
 * | `raft` | refused anywhere but where it was made for | none | allowed |
 * | `replication` | kept as they are | none, state is learned | allowed |
 */
export type AppendOrigin = 'client' | 'coordinator' | 'replication' | 'raft'

/** What to append: one batch or several, back to back, already validated. */
export interface AppendEntry {
  readonly origin: AppendOrigin
  /** Patched into every batch, unless the origin is `replication`. */
  readonly leaderEpoch: LeaderEpoch
  /**
   * Whole v2 batches. They belong to the log from `append` until `done`: base offset and leader epoch
   * are patched in place, and nobody else may change or reuse them. The caller keeps the lease.
   */
  readonly bytes: Uint8Array
  /**
   * Of commit and abort markers from a coordinator: the level of `transaction.version` that the
   * transaction had, which decides which epoch its marker must have. 0 when left out.
   */
  readonly transactionVersion?: number
}

/** What became of an entry. All offsets are −1 when `errorCode` is not 0. */
export interface AppendOutcome {
  /** NONE, KAFKA_STORAGE_ERROR (56), OUT_OF_ORDER_SEQUENCE_NUMBER (45), INVALID_PRODUCER_EPOCH (47), … */
  readonly errorCode: number
  /** Offset of the entry's first record; for a duplicate, that of the first time. */
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  /** −1 with CreateTime; for a duplicate, the batch's max timestamp as it was stored. */
  readonly logAppendTimeMs: number
  readonly logStartOffset: Offset
  /** An idempotent producer sent this batch before; nothing was written. */
  readonly isDuplicate: boolean
}

export type AppendDone = (outcome: AppendOutcome) => void

export interface ReadOptions {
  /** Bytes wanted at most; a first batch that is larger is given whole when `minOneBatch`. */
  readonly maxBytes: number
  /** First offset that must not be given: high watermark, last stable offset or log end offset. */
  readonly upTo: Offset
  /** KIP-74: at least one batch, however large. */
  readonly minOneBatch: boolean
  /** The reader sends the batches on unread: they may be given as `span`. */
  readonly isToBeSent?: boolean
  /** The reader wants committed records only: it is told which transactions were aborted. */
  readonly isCommitted?: boolean
}

/**
 * Whole batches, in order. The first one may begin below the offset asked for (clients skip), the
 * last one ends below `upTo`. `release` once the pieces are written out; exactly once, also when
 * there are none or `errorCode` is set.
 */
export interface LogRead {
  /** NONE, OFFSET_OUT_OF_RANGE (1), CORRUPT_MESSAGE (2) or KAFKA_STORAGE_ERROR (56). */
  readonly errorCode: number
  readonly pieces: readonly Uint8Array[]
  /** Instead of pieces: where the batches lie in their file, unread. */
  readonly span: FileSpan | undefined
  readonly sizeBytes: number
  /** Base offset of the first batch; −1 when nothing was read. */
  readonly baseOffset: Offset
  /**
   * Where a sequential reader goes on; the offset asked for when nothing was read. With CORRUPT_MESSAGE
   * where one goes on that can do without the batch, unless its size is wrong too: the offset asked for.
   */
  readonly nextOffset: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Those with records in it, by rising marker; none unless they were asked for (`isCommitted`). */
  abortedTransactions: readonly AbortedTransaction[]
  release(): void
}

export type ReadDone = (read: LogRead) => void

/** A record found by time. */
export interface TimestampOffset {
  /** Exact: a bigint beyond 2^53, where some count nanoseconds. */
  readonly timestamp: number | bigint
  readonly offset: Offset
  /** Epoch in which that offset was written; −1 when not known. */
  readonly leaderEpoch: LeaderEpoch
}

/** Answer to OffsetForLeaderEpoch: largest epoch ≤ the one asked for, and where it ends. */
export interface EpochEndOffset {
  /** −1 when the log knows no such epoch. */
  readonly leaderEpoch: LeaderEpoch
  /** First offset of the next epoch, or the log end offset; −1 when not known. */
  readonly endOffset: Offset
}

/** One idempotent producer as the log knows it (DescribeProducers). */
export interface ActiveProducer {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  /** −1 when none. */
  readonly lastSequence: number
  readonly lastTimestamp: number
  /** −1 when none. */
  readonly coordinatorEpoch: number
  /** First offset of its open transaction; −1 when none. */
  readonly currentTransactionFirstOffset: Offset
}

/**
 * Told once per change, after the log's state has changed and before the `done`s of the appends that
 * changed it. May be called inside `append`.
 */
export interface LogListener {
  onEndOffset?(log: PartitionLog): void
  onStartOffset?(log: PartitionLog): void
  /** The directory is lost: from now on every call answers KAFKA_STORAGE_ERROR. */
  onOffline?(log: PartitionLog, error: BrokerError): void
}

/**
 * One partition on disk. Single owner, single queue. Callbacks (`done`) may be called inside the call
 * that was given them, when the work was small enough to be done at once.
 */
export interface PartitionLog {
  readonly topic: string
  readonly partition: number
  /** `topic-partition`. */
  readonly name: string
  readonly topicId: Uuid
  /** Path of the partition's own directory. */
  readonly path: string
  /** `directory.id` of the log directory it lives in. */
  readonly directoryId: Uuid
  readonly config: LogConfig

  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Everything below it is known to be on the platter. */
  readonly recoveryPoint: Offset
  /** Compaction has applied the records below it; −1 if it never has. */
  readonly firstDirtyOffset: Offset
  /** At load the log ended before its cleaner checkpoint: older values may be gone together with their successors. */
  readonly hasLostCleanedRecords: boolean
  /** −1 when nothing was ever written. */
  readonly latestLeaderEpoch: LeaderEpoch
  /** Of all segments, `.log` files only. */
  readonly sizeBytes: number
  readonly segmentCount: number
  readonly isOffline: boolean
  /** Batches that were found corrupt since it was opened; the first ones. */
  readonly corruptBatches: readonly CorruptBatch[]

  /** Bytes given to `append` and not done. */
  readonly appendQueueBytes: number
  /** `partitionAppendQueueBytesMax`: more of them, and whoever sends them should wait. */
  readonly appendQueueBytesMax: number
  /**
   * Appends in order of the calls. False: it was taken, but more than `partitionAppendQueueBytesMax`
   * now waits; read no more from that connection until fewer do.
   */
  append(entry: AppendEntry, done: AppendDone): boolean

  read(startOffset: Offset, options: ReadOptions, done: ReadDone): void

  /** Earliest record with a timestamp ≥ `timestamp` and an offset < `upTo`; null when there is none. */
  offsetForTimestamp(timestamp: number | bigint, upTo: Offset): Promise<TimestampOffset | null>
  /** The record with the largest timestamp (ListOffsets −3), the earliest such; null when empty. */
  maxTimestampOffset(): Promise<TimestampOffset | null>
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset
  /** Epoch in which `offset` was written; −1 when not known. */
  epochForOffset(offset: Offset): LeaderEpoch
  /** A new leader's epoch begins at `startOffset`; the checkpoint file follows. */
  assignEpochStartOffset(epoch: LeaderEpoch, startOffset: Offset): void

  /**
   * Moves the log start offset up to `offset` (never down, never past the end); resolves with it once
   * it is on disk. Whole segments below it go at the next retention tick.
   */
  deleteRecordsBefore(offset: Offset): Promise<Offset>
  /** Drops everything at and above `offset` (a follower's or a raft log's truncation). */
  truncateTo(offset: Offset): Promise<void>
  /** Drops all, and starts again at `offset` (a snapshot was fetched). */
  truncateFullyAndStartAt(offset: Offset): Promise<void>
  /**
   * One pass of retention: whole segments that are below the log start offset, too old or too much go,
   * none at or above the high watermark. Rejects with the failure that took the directory offline.
   */
  applyRetention(highWatermark: Offset, nowMs: number): Promise<void>
  /**
   * Whether it is compacted, a closed segment of it has a corrupt batch, all of those are committed, and
   * nothing else is at work on them.
   */
  canBeMended(highWatermark: Offset): boolean
  /**
   * Takes all closed segments anew from another replica, right after `canBeMended`. Appends and reads go on.
   * Rejects as `copy` does, or where the log is needed for something else; it has lost nothing then.
   */
  mend(copy: SoundCopy): Promise<void>
  /** Closes the active segment and begins a new one at the log end offset; nothing when it is empty. */
  roll(): Promise<void>
  /** Brings all that is appended now to the platter; resolves with the new recovery point. */
  flush(syncClass: SyncClass): Promise<Offset>

  activeProducers(): readonly ActiveProducer[]
  /**
   * Where a reader of committed records has to stop while this is the high watermark: at the first
   * record whose transaction is open, or was ended by a marker that is not committed yet. To be told
   * every new high watermark, which never falls.
   */
  lastStableOffset(highWatermark: Offset): Offset
  /**
   * The transactions that were aborted and have records in [from, upTo), by rising marker. At once
   * where their index is open; rejects with the failure that took the directory offline.
   */
  abortedTransactions(
    from: Offset,
    upTo: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]>
  setListener(listener: LogListener | undefined): void
}

/**
 * Whole batches of another replica with CRCs that hold, in order, from the one that holds `from` or follows it.
 * Undefined: it has waited for a quota, and is to be asked again.
 */
export type SoundCopy = (from: Offset) => Promise<Uint8Array | undefined>

/** A log that was opened by itself (`openPartitionLog`), not by a manager. */
export interface OwnedPartitionLog extends PartitionLog {
  /** A clean stop: all synced, producer snapshot taken, files closed. */
  close(): Promise<void>
  /** Lets go of the files as a crash would. */
  abandon(): Promise<void>
}

/** What a clean stop left behind (`.kafka_cleanshutdown`, KIP-966). */
export interface CleanShutdownMarker {
  /** −1 when the marker has none (written by an older release). */
  readonly brokerEpoch: number
}

/** `meta.properties` of a log directory, version 1. */
export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  readonly directoryId: Uuid
}

/** One log directory as found at start. */
export interface LogDirectory {
  readonly path: string
  /** What clients are told, and name it by. */
  readonly absolutePath: string
  /** With a directory id of zero where it could not be read. */
  readonly meta: MetaProperties
  /** Null after an unclean stop. */
  readonly cleanShutdown: CleanShutdownMarker | null
  readonly isOffline: boolean
}

/** Where a partition's log is to be made, if there is none. */
export interface LogPlacement {
  /**
   * False where it should be there: it is refused while a directory is lost, since an empty log must not
   * take its place.
   */
  readonly isNew: boolean
  /** The partition has replicas on other brokers. */
  readonly isReplicated?: boolean
  /**
   * Other nodes have all that it held: it is not waited for where its directory has been replaced. One that
   * is here and has failed may be back with the next start.
   */
  readonly isHeldElsewhere?: boolean
  /** `directory.id` that the metadata names. */
  readonly directoryId?: Uuid
}

/** A partition that the metadata assigns to this broker. */
export interface PlacedPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  /** `directory.id` of a log directory, or one of the ids that Kafka reserves (KIP-858). */
  readonly directoryId: Uuid
  /** Other brokers are in the ISR, and this one is in neither ISR nor ELR. */
  readonly isHeldElsewhere: boolean
  /** No other broker has a replica, except those that a reassignment is still adding. */
  readonly isOnlyReplica: boolean
}

/** What the metadata says of this broker's partitions and directories when their logs are loaded. */
export interface PartitionPlaces {
  all(): Iterable<PlacedPartition>
  /** Undefined if this broker has no such partition. */
  byName(topic: string, partition: number): PlacedPartition | undefined
  /** False for a log directory that this broker has not registered: its folders are not renamed. */
  knows(directoryId: Uuid): boolean
  /** Directories of partitions that are neither here nor given up, with their last known path. */
  readonly missing: ReadonlyMap<Uuid, string>
  /** The same for the directories of the broker's last registration. */
  readonly dropped: ReadonlyMap<Uuid, string>
}

/** A replica that is offline although the metadata does not show it. */
export interface WithheldReplica {
  readonly topicId: Uuid
  readonly partition: number
  /** The absent directory that may have it, if one is known. */
  readonly directoryId: Uuid | undefined
  /** It has only strays or future logs, so no folder can return as the replica. */
  readonly hasOnlyLeftovers: boolean
}

/** A replica of this node that has fewer records than its checkpoints say it had. */
export interface LogLoss {
  readonly topic: string
  readonly partition: number
  /** The larger of the checkpointed high watermark and recovery point. */
  readonly expectedEndOffset: Offset
  /** Undefined if the partition has no folder. */
  readonly logEndOffset: Offset | undefined
}

/** What the node knows and the manager writes down. */
export interface LogSources {
  /** For the clean-shutdown marker; −1 when never registered. */
  brokerEpoch(): number
  /** For `replication-offset-checkpoint`; undefined leaves the partition out. */
  highWatermark(log: PartitionLog): Offset | undefined
  /**
   * A future log has caught up: asks the controller to assign the replica to its directory (KIP-858). Called
   * again and again until it returns true for a committed assignment; only then are the folders swapped.
   */
  assignMove?(log: PartitionLog, directoryId: Uuid): boolean
  /** A move has completed, failed or been cancelled: the replica is in the log's directory. */
  onMoveEnded?(log: PartitionLog): void
}

/**
 * All partitions of one node. Opened in three steps, since the metadata log lives in the same
 * directory and has to be read before the topics' configs are known: `openLogManager` (lock, identity,
 * marker read and deleted), `openMetadataLog`, then `load`.
 */
export interface LogManager {
  readonly directories: readonly LogDirectory[]
  /** Where the metadata log lies, one of `directories` or not. */
  readonly metadataDirectory: LogDirectory
  /** Why no node can do with what is left of the directories; undefined where it can. */
  readonly unusable: LogDirectoriesLostError | undefined
  /** From now on these log directories get no new partitions while there are others (KIP-1066). */
  cordon(paths: ReadonlySet<string>): void
  /** The paths of the last `cordon`. */
  readonly cordoned: ReadonlySet<string>
  /** Room on the volume that a log directory lies on. Rejects with `DiskError`, after 5 s at the latest. */
  volumeOf(directory: LogDirectory): Promise<VolumeStatus>
  /** High watermarks as they stood in `replication-offset-checkpoint` at start; −1 when not known. */
  checkpointedHighWatermark(topic: string, partition: number): Offset
  /** `__cluster_metadata-0`, in `metadataDirectory`; not one of `all()`. */
  openMetadataLog(config: LogConfig): Promise<PartitionLog>
  /**
   * Loads every partition found on disk, recovering those that need it, all directories at a time; copies
   * that a stop has interrupted go on. With `places` only what the metadata knows is loaded: the rest is
   * renamed to `…-stray` and kept. `decideReplica` chooses among the folders of a partition. Rejects with `LogDirectoriesLostError`
   * or `LogOldFormatError`.
   */
  load(configOf: (topic: string) => LogConfig, places?: PartitionPlaces): Promise<void>
  /**
   * Found by `load`, among the partitions of its `places`. The checkpoints are rewritten afterwards, so the next
   * start does not find the same losses again.
   */
  readonly lossesAtLoad: readonly LogLoss[]

  get(topic: string, partition: number): PartitionLog | undefined
  /**
   * Rejects with `LogTopicIdMismatchError` when a directory of that name belongs to another topic id,
   * with `LogOfflineError` when its log may be in a directory that is lost, with `LogWithheldError` when
   * its records may be in another folder, and with `LogPostponedError` where there is no room for it now.
   */
  getOrCreate(
    topic: string,
    topicId: Uuid,
    partition: number,
    config: LogConfig,
    placement?: LogPlacement,
  ): Promise<PartitionLog>
  all(): Iterable<PartitionLog>
  /** Copies of partitions on their way to another directory, as far as they are. */
  futures(): Iterable<PartitionLog>
  /** Replicas that `load` left offline, to be reported to the controller. */
  withheld(): Iterable<WithheldReplica>
  /**
   * A partition that is there is to lie in this directory: it is copied in the background and serves on,
   * until the copy takes its place. A later order changes an earlier one; an order for where it lies ends
   * it. Resolves once there is a place for the copy. Rejects with `DiskError`.
   */
  move(topic: string, partition: number, to: LogDirectory): Promise<void>
  /** Renamed at once to `…-delete`, removed after `file.delete.delay.ms`. */
  delete(topic: string, partition: number): Promise<void>
  /**
   * For a partition that the metadata does not place here: renamed to `…-stray`, said in the log, and
   * kept until somebody removes it by hand, since it may be the metadata that is wrong.
   */
  moveStrayAside(topic: string, partition: number): Promise<void>
  updateConfig(topic: string, config: LogConfig): void

  /** Begins the periodic work (retention, checkpoints, flush.ms, producer expiry): one timer in all. */
  start(sources: LogSources): void
  /** One pass now, as the timer does; tests and admin tools. */
  runRetention(): Promise<void>
  /** Compacts until no log is dirty enough any more. */
  runCleaner(): Promise<void>
  /** The cleaner's configuration has changed: it looks at once whether there is something to do. */
  wakeCleaner(): void
  writeCheckpoints(): Promise<void>
  /**
   * A clean stop: appends refused, logs flushed, snapshots, checkpoints and last the marker, for each
   * directory that is fully loaded and not offline; then the locks.
   */
  close(): Promise<void>
  /** Lets go without a marker, as a crash would: descriptors and locks only. */
  abandon(): Promise<void>
}
