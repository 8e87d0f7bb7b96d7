import type { LeaderEpoch, Offset } from '@samsa/base'
import type { LogRead, PartitionLog, TierRestart, TimestampOffset } from '@samsa/log'

/** A replica on this node. Its properties are live. */
export interface RemoteReplica {
  readonly log: PartitionLog
  readonly leaderEpoch: LeaderEpoch
}

export interface RemoteReadOptions {
  readonly maxBytes: number
  readonly upTo: Offset
  readonly minOneBatch: boolean
  readonly isCommitted: boolean
  /** The size of the caller's next read, if that will continue this one; otherwise 0. */
  readonly nextBytes: number
}

/** A remote segment after which a log can continue. */
export interface RestartPoint {
  readonly nextOffset: Offset
  /** The leader epoch of the segment's last offset. */
  readonly lastEpoch: LeaderEpoch
  /**
   * Downloads the state at `nextOffset`, and checks the copies of the local records that the follower drops or skips.
   * Rejects with an error whose message says what is wrong.
   */
  load(start: TierStart): Promise<Omit<TierRestart, 'logStartOffset'>>
}

/** Where a follower continues. */
export interface TierStart {
  readonly logStartOffset: Offset
  readonly leaderLocalStartOffset: Offset
  readonly point: RestartPoint
}

/** The state after the newest remote segment, for a partition whose log ends before it. */
export interface SavedPartition extends TierRestart {
  /** The last high watermark that the bucket knows; −1 if it knows none. */
  readonly highWatermark: Offset
}

export type RemoteLookup = TimestampOffset | null | { readonly errorCode: number }

export interface RemoteTierSettings {
  /** `remote.fetch.max.wait.ms` */
  readonly fetchWaitMsMax: number
  /** `remote.list.offsets.request.timeout.ms` */
  readonly lookupMsMax: number
  /** `follower.fetch.last.tiered.offset.enable` */
  readonly startsAtPendingUpload: boolean
}

/**
 * The records between a log's start and its local start. The implementation is in another script, so only plain values,
 * promises and callbacks cross this interface.
 */
export interface RemoteTier {
  settings(): RemoteTierSettings
  /**
   * Returns the batches at an offset below the local log start, if they are ready. Otherwise it starts to prepare them
   * and returns undefined; the work goes on even if the caller leaves. After undefined or an error, `onReady` is called
   * once another attempt may succeed, and never synchronously.
   *
   * An empty read with a later `nextOffset` skips offsets that have no records. The errors are REPLICA_NOT_AVAILABLE
   * while the metadata is loading, KAFKA_STORAGE_ERROR and CORRUPT_MESSAGE.
   */
  poll(
    replica: RemoteReplica,
    from: Offset,
    options: RemoteReadOptions,
    onReady: () => void,
  ): LogRead | undefined
  /** Whether a segment with this offset is known. */
  hasSegment(log: PartitionLog, at: Offset): boolean
  /** Finds the first record below `upTo` with at least this timestamp. Waits while the metadata is loading. */
  findByTimestamp(
    log: PartitionLog,
    timestamp: bigint,
    upTo: Offset,
    isCancelled: () => boolean,
  ): Promise<RemoteLookup>
  /** Finds the first record below `upTo` with the largest timestamp, unless that is below `atLeast`. */
  findMaxTimestamp(
    log: PartitionLog,
    atLeast: number | bigint,
    upTo: Offset,
    isCancelled: () => boolean,
  ): Promise<RemoteLookup>
  /** Lists the segments in which `at` has this epoch, earliest end first. The list is empty while loading. */
  restartPoints(log: PartitionLog, epoch: LeaderEpoch, at: Offset): readonly RestartPoint[]
  /** Whether the known segments continue the log beyond its end; undefined while loading. */
  hasLaterRecords(log: PartitionLog): boolean | undefined
  /**
   * Reads the metadata to its end, and downloads the state after the newest segment. Resolves with undefined unless that
   * is beyond the log's end, and the log's records are all copied or deleted.
   */
  loadSaved(log: PartitionLog): Promise<SavedPartition | undefined>
  /** Calls the listener whenever the metadata has changed. Returns a function that removes it. */
  onChange(listener: () => void): () => void
}
