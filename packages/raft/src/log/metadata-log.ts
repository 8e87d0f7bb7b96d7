import { type LeaderEpoch, leaderEpoch, type Offset, offset } from '@samsa/base'
import type { AppendOutcome, PartitionLog } from '@samsa/log'
import { type BatchTools, ErrorCode } from '@samsa/protocol'
import { type EpochStart, lastEpochOf, type LogView, type VotersChange } from '../core/index.ts'
import { RaftLogFailedError } from '../errors.ts'
import type { SnapshotId } from '../snapshot/snapshot-id.ts'
import { checkFetched } from './fetched-batches.ts'

/** The result of appending fetched batches. */
export interface FetchedAppend {
  readonly voters: readonly VotersChange[]
  /** True if none of the fetched batches was valid. */
  readonly isRejected: boolean
}

/**
 * This replica's copy of the metadata log, `__cluster_metadata-0`. Callers must make one change at a time. A change
 * is synced to disk before its promise resolves.
 */
export class MetadataLog {
  readonly log: PartitionLog
  /** The number of records that `appendFetched` has appended. */
  fetchedRecords = 0
  readonly #tools: BatchTools
  /**
   * The metadata log's first offset with a known leader epoch. Segments before it may still exist but are treated
   * as deleted.
   */
  readonly #knownFrom: number
  #epochs: readonly EpochStart[]
  /** Snapshot ids in offset order. */
  #snapshots: readonly SnapshotId[]

  constructor(log: PartitionLog, snapshots: readonly SnapshotId[], tools: BatchTools) {
    this.log = log
    this.#tools = tools
    this.#epochs = epochsOf(log)
    this.#knownFrom = this.#epochs[0]?.startOffset ?? 0
    this.#snapshots = snapshots.filter((id) => id.offset > 0)
  }

  get view(): LogView {
    const { log } = this
    const startOffset = offset(Math.max(log.logStartOffset, this.#knownFrom))
    // Omit snapshots that end before the log start offset, because they are about to be deleted.
    const snapshots = this.#snapshots.filter((id) => id.offset >= startOffset)
    return {
      startOffset,
      endOffset: log.logEndOffset,
      flushedOffset: log.recoveryPoint,
      epochs: this.#epochs,
      oldestSnapshot: snapshots[0] ?? null,
      newestSnapshot: snapshots.at(-1) ?? null,
    }
  }

  /**
   * Whether the snapshot is ahead of the log. This happens if the node stopped after fetching the snapshot but
   * before resetting its log.
   */
  isBehind(id: SnapshotId): boolean {
    const { latestLeaderEpoch: epoch, logEndOffset } = this.log
    return logEndOffset < id.offset || (epoch >= 0 && epoch < id.epoch)
  }

  /** Starts a leader epoch at the log end. */
  beginEpoch(epoch: LeaderEpoch): void {
    const startOffset = this.log.logEndOffset
    this.log.assignEpochStartOffset(epoch, startOffset)
    this.#epochs = [...this.#epochs, { epoch, startOffset }]
  }

  /**
   * Replaces the list of metadata snapshots, and forgets the leader epochs before the log start. Snapshots newer
   * than the whole given list are kept: they were fetched from the leader after the list was made.
   */
  setSnapshots(snapshots: readonly SnapshotId[]): void {
    const newest = snapshots.at(-1)?.offset ?? 0
    const fetched = this.#snapshots.filter((id) => id.offset > newest)
    this.#snapshots = [...snapshots.filter((id) => id.offset > 0), ...fetched]
    const start = this.log.logStartOffset
    const covering = this.#epochs.findLastIndex(({ startOffset }) => startOffset <= start)
    if (covering > 0) this.#epochs = this.#epochs.slice(covering)
  }

  /**
   * Validates, appends and syncs fetched batches. Rejects with `RaftLogFailedError` or the errors of
   * `PartitionLog.flush`.
   */
  async appendFetched(bytes: Uint8Array, leaderEpoch: LeaderEpoch): Promise<FetchedAppend> {
    const { log } = this
    const last = lastEpochOf(this.view)
    const found = checkFetched(bytes, log.logEndOffset, last, leaderEpoch, this.#tools)
    if (found.bytes.length === 0) return { voters: [], isRejected: true }
    const recordsCount = found.endOffset - log.logEndOffset
    await appended(log, { origin: 'replication', leaderEpoch, bytes: found.bytes })
    this.fetchedRecords += recordsCount
    this.#epochs = [...this.#epochs, ...found.epochs]
    await log.flush('quorum')
    return { voters: found.voters, isRejected: false }
  }

  async truncate(endOffset: Offset): Promise<void> {
    await this.log.truncateTo(endOffset)
    this.#epochs = this.#epochs.filter(({ startOffset }) => startOffset < endOffset)
    await this.log.flush('quorum')
  }

  /** Empties the log and restarts it at the end of a snapshot that is on disk. */
  async beginAfter(id: SnapshotId): Promise<void> {
    await this.log.truncateFullyAndStartAt(id.offset)
    this.#epochs = []
    this.#snapshots = [id]
    await this.log.flush('quorum')
  }

  /**
   * Reads the whole batches in an offset range. The result is empty if the start offset is no longer in the log,
   * and undefined if the read fails.
   */
  read(
    from: Offset,
    upTo: Offset,
    bytesMax: number,
    done: (records: Uint8Array | undefined) => void,
  ): void {
    const options = { maxBytes: bytesMax, upTo, minOneBatch: true }
    this.log.read(from, options, (read) => {
      const isRead =
        read.errorCode === ErrorCode.NONE || read.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE
      const records = isRead ? Buffer.concat(read.pieces) : undefined
      read.release()
      done(records)
    })
  }
}

/** Reads the epoch start offsets from the log's leader epoch cache. */
function epochsOf(log: PartitionLog): readonly EpochStart[] {
  const epochs: EpochStart[] = []
  let startOffset = log.logStartOffset
  if (log.epochForOffset(startOffset) < 0) {
    startOffset = log.endOffsetForEpoch(leaderEpoch(0)).endOffset
    if (startOffset < 0) return []
  }
  while (startOffset < log.logEndOffset) {
    const epoch = log.epochForOffset(startOffset)
    const { endOffset } = log.endOffsetForEpoch(epoch)
    if (epoch >= 0) epochs.push({ epoch, startOffset })
    if (endOffset <= startOffset) break
    startOffset = endOffset
  }
  return epochs
}

function appended(
  log: PartitionLog,
  entry: Parameters<PartitionLog['append']>[0],
): Promise<AppendOutcome> {
  return new Promise((resolve, reject) => {
    log.append(entry, (outcome) => {
      if (outcome.errorCode === 0) return resolve(outcome)
      reject(
        new RaftLogFailedError(log.path, `an append failed with error code ${outcome.errorCode}`),
      )
    })
  })
}
