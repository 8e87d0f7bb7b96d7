import { type LeaderEpoch, NO_LEADER_EPOCH, offset, type Offset } from '@samsa/base'
import type { SegmentInfo } from '../segments/types.ts'
import { floorIndex, type PartitionSegments } from './partition-segments.ts'
import type { EpochStart, RemoteSegment, SegmentSpan } from './types.ts'

/** What decides which remote segments belong to a replica's log. */
export interface LogShape {
  readonly leaderEpochs: readonly EpochStart[]
  readonly logStartOffset: Offset
  readonly localLogStartOffset: Offset
  readonly logEndOffset: Offset
}

/** The offsets from `from` up to, but not including, `to`. */
export interface OffsetRange {
  readonly from: Offset
  readonly to: Offset
}

type SegmentOffsets = Omit<SegmentSpan, 'segment'>

export function epochAt(epochs: readonly EpochStart[], at: number): LeaderEpoch {
  return epochs[floorIndex(epochs, at)]?.epoch ?? NO_LEADER_EPOCH
}

/** The highest leader epoch that a segment lists. */
export const lastEpochOf = ({ leaderEpochs }: SegmentInfo): LeaderEpoch =>
  leaderEpochs.at(-1)?.epoch ?? NO_LEADER_EPOCH

/** The leader epoch of the last offset of a segment. */
export const endEpochOf = ({ leaderEpochs, endOffset }: SegmentInfo): LeaderEpoch =>
  epochAt(leaderEpochs, endOffset)

/**
 * Returns the first offsets of a segment for which it and the log have the same leader epochs. One offset with the
 * same epoch proves that all earlier records match, even if the log no longer has their epochs.
 */
export function spanOf(segment: RemoteSegment, log: LogShape): SegmentSpan | undefined {
  const own = segment.leaderEpochs
  const known = log.leaderEpochs
  if (own.length === 0 || known.length === 0) return undefined
  const start = Math.max(segment.startOffset, own[0]!.startOffset, known[0]!.startOffset)
  const limit = Math.min(segment.endOffset + 1, log.logEndOffset)
  let at = start
  while (at < limit) {
    const ownIndex = floorIndex(own, at)
    const knownIndex = floorIndex(known, at)
    if (own[ownIndex]?.epoch !== known[knownIndex]!.epoch) break
    const ownEnd = own[ownIndex + 1]?.startOffset ?? limit
    at = Math.min(ownEnd, known[knownIndex + 1]?.startOffset ?? limit, limit)
  }
  if (at <= start) return undefined
  return { segment, startOffset: segment.startOffset, endOffset: offset(at - 1) }
}

/** Whether the whole segment fits the log, which is Apache Kafka's rule for a valid segment. */
export const isWhole = (span: SegmentSpan): boolean => span.endOffset === span.segment.endOffset

export function spansOf(segments: readonly RemoteSegment[], log: LogShape): SegmentSpan[] {
  return segments
    .flatMap((segment) => spanOf(segment, log) ?? [])
    .sort((one, other) => one.startOffset - other.startOffset)
}

/** Of two spans with the same offset, prefers the one that reaches further, and then a whole segment. */
export function betterSpan(one: SegmentSpan | undefined, other: SegmentSpan): SegmentSpan {
  if (one === undefined || other.endOffset > one.endOffset) return other
  return other.endOffset === one.endOffset && !isWhole(one) ? other : one
}

/** Covers what the sorted spans have from `from` on with the fewest of them, trimmed so that they do not overlap. */
export function chainOf(spans: readonly SegmentSpan[], from: Offset): SegmentSpan[] {
  const chain: SegmentSpan[] = []
  let at: number = from
  let index = 0
  while (index < spans.length) {
    at = Math.max(at, spans[index]!.startOffset)
    let best: SegmentSpan | undefined
    for (; index < spans.length && spans[index]!.startOffset <= at; index++)
      best = betterSpan(best, spans[index]!)
    if (best!.endOffset < at) continue
    chain.push({ ...best!, startOffset: offset(at) })
    at = best!.endOffset + 1
  }
  return chain
}

/** Returns the parts of a range that a chain does not cover. */
export function gapsIn(chain: readonly SegmentSpan[], range: OffsetRange): OffsetRange[] {
  return collectGaps(chain, Math.max(0, floorIndex(chain, range.from)), range)
}

/** Returns the parts of a range that none of the segments has, whatever their leader epochs are. They may overlap. */
export function findUncovered(
  segments: readonly SegmentOffsets[],
  range: OffsetRange,
): OffsetRange[] {
  const sorted = segments.toSorted((one, other) => one.startOffset - other.startOffset)
  return collectGaps(sorted, 0, range)
}

function collectGaps(
  sorted: readonly SegmentOffsets[],
  firstIndex: number,
  { from, to }: OffsetRange,
): OffsetRange[] {
  const gaps: OffsetRange[] = []
  let at = from
  for (let index = firstIndex; index < sorted.length; index++) {
    const { startOffset, endOffset } = sorted[index]!
    if (startOffset >= to) break
    if (startOffset > at) gaps.push({ from: at, to: startOffset })
    at = offset(Math.max(at, endOffset + 1))
  }
  return at < to ? [...gaps, { from: at, to }] : gaps
}

/** Returns the offsets below the local log start that no finished segment has. */
export function findGaps(segments: PartitionSegments, log: LogShape): OffsetRange[] {
  const chain = chainOf(spansOf(segments.finished(), log), log.logStartOffset)
  return gapsIn(chain, { from: log.logStartOffset, to: log.localLogStartOffset })
}

export const overlaps = (segment: SegmentOffsets, range: OffsetRange): boolean =>
  segment.startOffset < range.to && segment.endOffset >= range.from

/** Estimates a span's size by its share of the segment's offsets, so that an overlap is not counted twice. */
export function estimateBytes({ segment, startOffset, endOffset }: SegmentSpan): number {
  const share = (endOffset - startOffset + 1) / (segment.endOffset - segment.startOffset + 1)
  return Math.floor(segment.sizeBytes * share)
}
