/**
 * A cluster that was restored from a backup uses offsets and leader epochs again, and the segments of the history that it
 * lost stay in the store. Only their records tell them from another replica's copy.
 */
import { offset } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { SegmentSpan } from '../metadata/types.ts'
import { isDamage, isDense } from './read-batches.ts'

type ReadSegment = (span: SegmentSpan) => AsyncIterable<readonly BatchView[]>

const uploadedMs = ({ segment }: SegmentSpan): number => segment.eventTimestampMs

/**
 * Where a segment has other records than one that was uploaded before it, ends all earlier uploads at that offset.
 * The spans are sorted by their start.
 */
export async function truncateReplacedRecords(
  sorted: readonly SegmentSpan[],
  read: ReadSegment,
): Promise<SegmentSpan[]> {
  const spans = sorted.map((span) => ({ ...span }))
  for (const [earlier, later] of listOverlaps(spans)) {
    const from = Math.max(earlier.startOffset, later.startOffset)
    const to = Math.min(earlier.endOffset, later.endOffset) + 1
    if (from >= to) continue
    const at = await findDifference(denseBatches(read(earlier)), denseBatches(read(later)))
    if (at >= to) continue
    for (const span of spans)
      if (uploadedMs(span) < uploadedMs(later))
        span.endOffset = offset(Math.min(span.endOffset, Math.max(at, from) - 1))
  }
  return spans.filter(({ startOffset, endOffset }) => startOffset <= endOffset)
}

/** Returns the pairs that share offsets, in the order of their later uploads. */
function listOverlaps(spans: readonly SegmentSpan[]): (readonly [SegmentSpan, SegmentSpan])[] {
  const pairs: (readonly [SegmentSpan, SegmentSpan])[] = []
  for (const [index, one] of spans.entries()) {
    for (let next = index + 1; (spans[next]?.startOffset ?? Infinity) <= one.endOffset; next++) {
      const other = spans[next]!
      pairs.push(uploadedMs(one) < uploadedMs(other) ? [one, other] : [other, one])
    }
  }
  return pairs.sort((one, other) => uploadedMs(one[1]) - uploadedMs(other[1]))
}

/** Leaves out batches that compaction or a repair has changed, because replicas of one history differ in those. */
async function* denseBatches(
  chunks: AsyncIterable<readonly BatchView[]>,
): AsyncGenerator<BatchView, undefined> {
  for await (const batches of chunks) yield* batches.filter(isDense)
}

/** Returns Infinity if the segments agree, or one is damaged. It reads both to the end, where a corrupt offset may show. */
async function findDifference(
  ones: AsyncGenerator<BatchView, undefined>,
  others: AsyncGenerator<BatchView, undefined>,
): Promise<number> {
  let at = Infinity
  try {
    let [one, other] = [(await ones.next()).value, (await others.next()).value]
    while (one !== undefined || other !== undefined) {
      if (one !== undefined && other !== undefined && contradict(one, other))
        at = Math.min(at, one.baseOffset, other.baseOffset)
      if ((one?.lastOffset ?? Infinity) <= (other?.lastOffset ?? Infinity))
        one = (await ones.next()).value
      else other = (await others.next()).value
    }
    return at
  } catch (error) {
    if (isDamage(error)) return Infinity
    throw error
  }
}

function contradict(one: BatchView, other: BatchView): boolean {
  if (one.lastOffset < other.baseOffset || other.lastOffset < one.baseOffset) return false
  return one.baseOffset !== other.baseOffset || one.crc !== other.crc
}
