import { epochAt, lastEpochOf } from '../metadata/spans.ts'
import type { EpochStart } from '../metadata/types.ts'
import type { SegmentInfo } from '../segments/types.ts'

/**
 * Extends the leader epochs of a log back to its oldest segment, from the manifests alone. Without known epochs, the
 * segment of the latest leader decides. Each step takes the segment that reaches furthest into what is known without
 * contradicting it, and of several the last one uploaded.
 */
export function completeEpochs(
  known: readonly EpochStart[],
  segments: readonly SegmentInfo[],
): readonly EpochStart[] {
  const newest = segments
    .toSorted(
      (one, other) => lastEpochOf(one) - lastEpochOf(other) || one.endOffset - other.endOffset,
    )
    .at(-1)
  let epochs = known.length > 0 ? known : (newest?.leaderEpochs ?? [])
  let earlier = segments
  while (epochs.length > 0) {
    const first = epochs[0]!
    const { startOffset: start } = first
    earlier = earlier.filter(({ leaderEpochs }) => (leaderEpochs[0]?.startOffset ?? start) < start)
    const reachOf = ({ endOffset }: SegmentInfo): number => Math.min(endOffset, start)
    let best: SegmentInfo | undefined
    for (const segment of earlier) {
      const epoch = epochAt(segment.leaderEpochs, reachOf(segment))
      if (segment.endOffset >= start ? epoch !== first.epoch : epoch > first.epoch) continue
      const order =
        best &&
        (reachOf(segment) - reachOf(best) || segment.eventTimestampMs - best.eventTimestampMs)
      if (order === undefined || order > 0) best = segment
    }
    if (best === undefined) break
    const before = best.leaderEpochs.filter(({ startOffset }) => startOffset < start)
    epochs = [...before, ...epochs.slice(before.at(-1)!.epoch === first.epoch ? 1 : 0)]
  }
  return epochs
}
