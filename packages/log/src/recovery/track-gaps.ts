import { offset } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { mergeRanges } from '../manifest/compare-segments.ts'
import type { LastSequence, OffsetRange } from '../manifest/offset-range.ts'
import { abortedTransactions } from '../partition/aborted-transactions.ts'
import type { LogCore } from '../partition/log-core.ts'
import { clipRanges, isIn, overlaps, type TrackedGap } from '../partition/tracked-gap.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { checkRestored } from './check-restored.ts'
import { replayProducers } from './replay-producers.ts'

/**
 * Adds these losses to the gaps of a loaded log, and finds what is still missing of each. The producers get the
 * sequences of restored batches, which a snapshot from the time of the loss may lack. Rejects like `checkRestored`.
 */
export async function trackGaps(
  core: LogCore,
  lost: readonly OffsetRange[],
  isOnlyReplica: boolean,
): Promise<void> {
  const { config, environment, logEndOffset, logStartOffset, segments } = core
  await checkRestored(core)
  const tracked: TrackedGap[] = []
  const all = clipRanges([...core.gaps, ...lost], 0, logEndOffset)
  for (const gap of mergeRanges(all, logStartOffset)) {
    const [scan, to] = [new GapScan(offset(gap.from)), offset(gap.to)]
    await replayProducers(environment, segments, config, scan, to)
    core.producerState.addSequences(scan.producers.values(), gap)
    const missing = clipRanges([...scan.missing, { from: scan.batchesEnd, to }], 0, to)
    const isUncopied =
      !config.isTiered ||
      (core.gaps.some((it) => isStillUncopied(it, missing) && it.from <= gap.from && to <= it.to) &&
        !core.undecided.some((it) => it.isUnsynced === true && overlaps(it, gap)))
    // An uncopied gap counts too, because another replica or a restored one may still copy its batches.
    const aborted = await abortedTransactions(core, to, to)
    const earlier = core.gaps.filter((it) => overlaps(it, gap))
    const skipped = earlier
      .flatMap((it) => it.skipped ?? [])
      .flatMap((it) => clipRanges(missing, it.from, it.to))
    tracked.push({
      ...gap,
      ...(isUncopied && { isUncopied }),
      copiedTo: earlier[0]?.copiedTo,
      ...(skipped.length > 0 && { skipped }),
      missing,
      foundAt: Math.min(logEndOffset, ...earlier.map((it) => it.foundAt ?? Infinity)),
      sequences: findLostSequences(core, gap),
      ...(!isOnlyReplica && !hasSequences(core, gap) && { lacksSequences: true }),
      isReplicated: !isOnlyReplica,
      restoredOffsets: [...scan.producers.values()]
        .filter((it) => it.lastSequence >= 0)
        .map((it) => it.lastOffset),
      beginsAbort: aborted.some(({ firstOffset }) => isIn(missing, firstOffset)),
      checkedAt: isUncopied ? logEndOffset : Infinity,
    })
  }
  core.gaps = tracked
  if (tracked.length === 0) return
  // A restored batch would otherwise bring an expired producer back, with an outdated sequence.
  core.producerState.removeExpired(environment.clock.wallMs(), config.producerIdExpirationMs)
}

/** A restored gap that is lost again or offloaded may have been copied to remote storage in between. */
function isStillUncopied(gap: TrackedGap, missingNow: readonly OffsetRange[]): boolean {
  const isMissingAgain = gap.missing.length === 0 && missingNow.some((it) => overlaps(it, gap))
  return gap.isUncopied === true && !isMissingAgain
}

/** See `ListedGap.sequences`. */
function findLostSequences(core: LogCore, gap: OffsetRange): LastSequence[] {
  const unaccepted = clipRanges(core.lostRanges(), gap.from, gap.to)
  const known = [...core.gaps.flatMap((it) => it.sequences ?? []), ...core.damage.producers]
  const byOffset = new Map<number, LastSequence>()
  for (const { lastOffset, lastSequence, producerEpoch, producerId } of known) {
    if (lastSequence >= 0 && isIn(unaccepted, lastOffset))
      byOffset.set(lastOffset, { producerId, producerEpoch, lastSequence, lastOffset })
  }
  return [...byOffset.values()]
}

/** Whether this start or an earlier one has read the sequences of every part of the gap whose loss is not accepted. */
function hasSequences(core: LogCore, gap: OffsetRange): boolean {
  const { damage, gaps } = core
  const known = mergeRanges([...gaps, ...damage.snapshottedGaps], 0)
  // If a restored gap is lost again, its snapshot may have been rebuilt while the batches were missing.
  const unknown = gaps.filter(
    (it) => it.lacksSequences ?? damage.gaps.some((again) => overlaps(again, it)),
  )
  return clipRanges(core.lostRanges(), gap.from, gap.to).every(
    (lost) =>
      known.some((it) => it.from <= lost.from && lost.to <= it.to) &&
      !unknown.some((it) => overlaps(it, lost)),
  )
}

/** Records the offsets between the batches that it replays. */
class GapScan extends ProducerState {
  readonly missing: OffsetRange[] = []
  batchesEnd = this.endOffset

  override replay(batch: BatchView): AbortedTransaction | undefined {
    if (this.batchesEnd < batch.baseOffset)
      this.missing.push({ from: this.batchesEnd, to: batch.baseOffset })
    this.batchesEnd = batch.nextOffset
    return super.replay(batch)
  }
}
