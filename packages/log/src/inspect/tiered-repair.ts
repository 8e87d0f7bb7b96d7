import { type BatchTools, buildBatch } from '@samsa/protocol'
import { LogMarkersLostError } from '../errors.ts'
import { hidesTransactions, type OffsetRange } from '../manifest/offset-range.ts'
import type { MarkerEvidence } from './lost-markers.ts'
import type { PartitionSurvey } from './survey.ts'

/*
 * Remote storage may have a gap's original batches, which replace the repaired ones once local retention has passed. The
 * transaction indexes that a repair rebuilds after the gap must be right for those too, or the repair is refused.
 */

export interface LaterMarker {
  readonly offset: number
  readonly isCommit: boolean
  readonly producerEpoch: number
}

export interface RepairedGap extends OffsetRange {
  readonly epochAt: (at: number) => number
  /** Each producer's first readable marker after the gap. */
  readonly laterMarkers: ReadonlyMap<number, LaterMarker>
}

/**
 * Returns an empty first batch for each aborted transaction that began in the gap and ended after it, so that its abort
 * still covers the original batches. They must fit into `free`. The producers in `spanning` stay open across the gap.
 * Throws `LogMarkersLostError`.
 */
export function reopenAborted(
  tools: BatchTools,
  path: string,
  { epochAt, from, laterMarkers, to }: RepairedGap,
  { aborted, completeUpTo }: MarkerEvidence,
  free: OffsetRange,
  spanning: readonly number[],
): Uint8Array[] {
  for (const [producerId, { isCommit, offset }] of laterMarkers) {
    if (!isCommit && offset >= completeUpTo && !spanning.includes(producerId))
      throw new LogMarkersLostError(path, to, REBUILD_FIRST)
  }
  return aborted
    .filter(
      ({ firstOffset, lastOffset }) => from <= firstOffset && firstOffset < to && to <= lastOffset,
    )
    .toSorted((one, other) => one.firstOffset - other.firstOffset)
    .map(({ firstOffset: baseOffset, lastOffset, producerId }) => {
      const marker = laterMarkers.get(producerId)
      if (marker?.offset !== lastOffset || baseOffset < free.from || baseOffset >= free.to)
        throw new LogMarkersLostError(path, to, TIERED_REMEDY)
      const producer = { producerId, producerEpoch: marker.producerEpoch, isTransactional: true }
      return buildBatch(
        tools,
        { ...producer, baseOffset, leaderEpoch: epochAt(baseOffset), lastOffsetDelta: 0 },
        [],
      )
    })
}

/** Throws `LogMarkersLostError` unless a gap's leader epochs are listed, and a snapshot has shown its transactions. */
export function ensureGapsAreKnown(survey: PartitionSurvey): void {
  const { gaps, isBehind, logStartOffset, manifest, path, undecided } = survey
  const hiding = undecided.findLast((gap) => hidesTransactions(gap) && gap.to > logStartOffset)
  if (hiding !== undefined)
    throw new LogMarkersLostError(path, hiding.to, hiding.isUnsynced ? CHECK_FIRST : TIERED_REMEDY)
  const to = gaps.at(-1)?.to
  if (to !== undefined && manifest?.isTiered === true && (isBehind || manifest.logEndOffset < to))
    throw new LogMarkersLostError(path, to, EPOCHS_FIRST)
}

const CHECK_FIRST =
  'Start the node, which checks remote storage for those batches, stop it, and repair the partition then.'
const EPOCHS_FIRST =
  'Start the node, which restores the leader epochs of those batches from remote storage, stop it, and repair the partition then.'
export const TIERED_REMEDY: string =
  'Restore the partition from another replica or a backup. Otherwise, either move its directory away, which keeps ' +
  'only the records in remote storage, or start the node, delete the records before that offset, and repair it then.'
const REBUILD_FIRST =
  'Start the node, which rebuilds the transaction indexes, stop it, and repair the partition then.'
