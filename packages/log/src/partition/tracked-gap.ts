import type { BatchView } from '@samsa/protocol'
import type { LastSequence, ListedGap, OffsetRange } from '../manifest/offset-range.ts'
import { decrementSequence, SEQUENCE_MAX } from '../producer/producer-entry.ts'

/** Offsets whose batches a start has found to be lost. They may have been restored since. */
export interface TrackedGap extends ListedGap {
  /** The parts that are neither on the disk nor known to be in remote storage. */
  readonly missing: readonly OffsetRange[]
  /** The last offset of each producer's last batch in the gap that is on the disk. */
  readonly restoredOffsets: readonly number[]
  /** Whether an aborted transaction began in a lost batch and ended after the gap. */
  readonly beginsAbort: boolean
  /** The log end offset at which the producers got the gap's sequences; Infinity until remote storage is checked. */
  readonly checkedAt: number
  /** Set until `checkRestored` has accepted the gap's batches, for which it needs `missing` and `foundAt`. */
  readonly awaitsRestoreCheck?: boolean
  /** Whether the partition had other replicas at startup. */
  readonly isReplicated?: boolean
}

/** Keeps a gap in the manifest until `trackGaps` has examined it. */
export function untrackedGapOf(gap: ListedGap): TrackedGap {
  return {
    missing: [{ from: gap.from, to: gap.to }],
    ...gap,
    awaitsRestoreCheck: gap.foundAt !== undefined,
    restoredOffsets: [],
    beginsAbort: false,
    checkedAt: Infinity,
  }
}

/** Whether remote storage has yet to be checked for the gap's records. It never is below the log start offset. */
export const isUnchecked = ({ checkedAt, to }: TrackedGap, logStartOffset: number): boolean =>
  checkedAt === Infinity && to > logStartOffset

export const isIn = (ranges: readonly OffsetRange[], at: number): boolean =>
  ranges.some(({ from, to }) => from <= at && at < to)

export const overlaps = (one: OffsetRange, other: OffsetRange): boolean =>
  one.from < other.to && other.from < one.to

/** Whether a batch starts at a sequence that its producer may have used in a missing part of the gap. */
export function mayRepeatLostBatch(
  { lacksSequences, missing, sequences = [] }: TrackedGap,
  { baseSequence, producerEpoch, producerId }: BatchView,
  current: LastSequence | undefined,
): boolean {
  if (current !== undefined && current.producerEpoch > producerEpoch) return false
  if (lacksSequences && (current?.lastOffset ?? -1) < (missing.at(-1)?.to ?? -1)) return true
  const isUsed = (last: LastSequence | undefined): boolean =>
    last?.producerId === producerId &&
    last.producerEpoch === producerEpoch &&
    last.lastOffset >= (missing[0]?.from ?? Infinity) &&
    // Sequences wrap, so the nearer direction decides which one is earlier.
    decrementSequence(last.lastSequence, baseSequence) < SEQUENCE_MAX / 2
  if (isUsed(current)) return true
  return sequences.some((it) => it.lastOffset > (current?.lastOffset ?? -1) && isUsed(it))
}

/** Whether a producer may send a missing batch of the gap again, to another replica. */
export function mayBeRetriedElsewhere(gap: TrackedGap): boolean {
  const { isReplicated = false, lacksSequences = false, missing, sequences = [] } = gap
  return isReplicated && missing.length > 0 && (lacksSequences || sequences.length > 0)
}

/** Returns the parts of these ranges from `from` up to `to`. */
export function clipRanges<Range extends OffsetRange>(
  ranges: readonly Range[],
  from: number,
  to: number,
): Range[] {
  return ranges
    .map((it) => ({ ...it, from: Math.max(it.from, from), to: Math.min(it.to, to) }))
    .filter((it) => it.from < it.to)
}

/** A truncation can drop sequences that came from remote storage, so copied gaps are checked again. */
export function truncateGaps(gaps: readonly TrackedGap[], endOffset: number): TrackedGap[] {
  return clipRanges(gaps, 0, endOffset).map((gap) => ({
    ...gap,
    missing: clipRanges(gap.missing, 0, endOffset),
    skipped: gap.skipped && clipRanges(gap.skipped, 0, endOffset),
    foundAt: Math.min(gap.foundAt ?? endOffset, endOffset),
    sequences: gap.sequences?.filter(({ lastOffset }) => lastOffset < endOffset),
    checkedAt: gap.isUncopied === true ? endOffset : Infinity,
  }))
}
