import { type LeaderEpoch, leaderEpoch, type Offset, offset } from '@samsa/base'

/** A log position: the end offset, and the epoch of the last record before it. */
export interface OffsetAndEpoch {
  readonly offset: Offset
  readonly epoch: LeaderEpoch
}

export interface EpochStart {
  readonly epoch: LeaderEpoch
  readonly startOffset: Offset
}

/** The Raft core's view of a replica's log. The records themselves stay on disk. */
export interface LogView {
  readonly startOffset: Offset
  readonly endOffset: Offset
  /** All records below this offset are synced to disk. */
  readonly flushedOffset: Offset
  /** Epoch start offsets, in ascending order. */
  readonly epochs: readonly EpochStart[]
  /**
   * The oldest and newest snapshot; null if there is none. The snapshot written by formatting (offset 0) does not
   * count.
   */
  readonly oldestSnapshot: OffsetAndEpoch | null
  readonly newestSnapshot: OffsetAndEpoch | null
}

/** The parts of the log's state that change when a snapshot is written or deleted. */
export type LogBeginning = Pick<LogView, 'newestSnapshot' | 'oldestSnapshot' | 'startOffset'>

export const emptyLog: LogView = {
  startOffset: offset(0),
  endOffset: offset(0),
  flushedOffset: offset(0),
  epochs: [],
  oldestSnapshot: null,
  newestSnapshot: null,
}

/** Returns the epoch of the last record. For an empty log, returns the newest snapshot's epoch, or 0. */
export function lastEpochOf(log: LogView): LeaderEpoch {
  return log.epochs.at(-1)?.epoch ?? log.newestSnapshot?.epoch ?? leaderEpoch(0)
}

export function endOf(log: LogView): OffsetAndEpoch {
  return { offset: log.endOffset, epoch: lastEpochOf(log) }
}

/** Compares logs as Raft does: by last epoch, then by end offset. */
export function isAtLeast(one: OffsetAndEpoch, other: OffsetAndEpoch): boolean {
  return one.epoch > other.epoch || (one.epoch === other.epoch && one.offset >= other.offset)
}

/** Finds the log's latest leader epoch that is not after the given one, and returns it with its end offset. */
export function endOfEpoch(log: LogView, epoch: LeaderEpoch): OffsetAndEpoch {
  const { epochs, endOffset, oldestSnapshot } = log
  const next = epochs.findIndex((entry) => entry.epoch > epoch)
  if (next < 0) return { offset: endOffset, epoch: lastEpochOf(log) }
  const end = epochs[next]!.startOffset
  if (next > 0) return { offset: end, epoch: epochs[next - 1]!.epoch }
  // The epoch is older than all epochs in the log, so use the oldest snapshot's epoch.
  return { offset: end, epoch: oldestSnapshot?.epoch ?? leaderEpoch(0) }
}

/** How a follower's fetch position relates to the leader's log. */
export type FetchPositionResult =
  | { readonly kind: 'valid' }
  /** The follower's log diverges from the leader's at or before the given offset, so the follower must truncate it. */
  | { readonly kind: 'diverging'; readonly end: OffsetAndEpoch }
  /**
   * The leader no longer has the records that the follower needs, so the follower must load this snapshot
   * (KIP-630).
   */
  | { readonly kind: 'snapshot'; readonly id: OffsetAndEpoch }

const VALID: FetchPositionResult = { kind: 'valid' }

/** Validates a follower's fetch offset and last epoch against the leader's log. */
export function positionOf(log: LogView, from: OffsetAndEpoch): FetchPositionResult {
  const { oldestSnapshot, newestSnapshot, startOffset } = log
  if (newestSnapshot !== null && oldestSnapshot !== null) {
    const isBefore = from.offset < startOffset || from.epoch < oldestSnapshot.epoch
    // A follower with an empty log also gets the snapshot, because loading it is faster than replaying the whole
    // log.
    if (from.offset === 0 || isBefore) {
      return { kind: 'snapshot', id: newestSnapshot }
    }
  }
  if (from.offset === 0 && from.epoch === 0) return VALID
  const end = endOfEpoch(log, from.epoch)
  if (end.epoch === from.epoch && end.offset >= from.offset) return VALID
  return { kind: 'diverging', end }
}

/**
 * Returns the offset to which a follower truncates its log, given the diverging epoch and end offset that the
 * leader reported.
 */
export function truncationOffset(log: LogView, end: OffsetAndEpoch): Offset {
  const own = endOfEpoch(log, end.epoch)
  const shared = own.epoch === end.epoch ? Math.min(own.offset, end.offset) : own.offset
  return offset(Math.min(shared, log.endOffset))
}

/**
 * Advances the metadata log's start offset and drops the leader epochs before it. An epoch without records yet is
 * kept.
 */
export function trimmedLog(
  log: LogView,
  { newestSnapshot, oldestSnapshot, startOffset }: LogBeginning,
): LogView {
  const first = log.epochs.findLastIndex((entry) => entry.startOffset <= startOffset)
  const epochs = log.epochs
    .slice(Math.max(first, 0))
    .map((entry, index) => (index === 0 && first >= 0 ? { ...entry, startOffset } : entry))
  return { ...log, newestSnapshot, oldestSnapshot, startOffset, epochs }
}

export function truncatedLog(log: LogView, endOffset: Offset): LogView {
  return {
    ...log,
    endOffset,
    flushedOffset: offset(Math.min(log.flushedOffset, endOffset)),
    epochs: log.epochs.filter((entry) => entry.startOffset < endOffset),
  }
}
