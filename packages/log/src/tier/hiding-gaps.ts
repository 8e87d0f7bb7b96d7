import { offset } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { findEnd } from '../manifest/compare-segments.ts'
import type { OffsetRange, UndecidedGap } from '../manifest/offset-range.ts'
import type { LogCore } from '../partition/log-core.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { replayProducers } from '../recovery/replay-producers.ts'
import { findOpenAcross } from '../recovery/undecided-gaps.ts'

/**
 * Finds the gaps of a loaded tiered log that lack the snapshot after them. In the `hiding` ones, an aborted transaction may
 * have begun unseen. An index rebuilt without the snapshot lacks that abort, and remote storage may have its records. Call
 * before the first flush, which writes rebuilt snapshots. Rejects with `DiskError`.
 */
export async function findHidingGaps(
  core: LogCore,
  lost: readonly OffsetRange[],
  isOnlyReplica: boolean,
): Promise<{ gaps: OffsetRange[]; hiding: UndecidedGap[] }> {
  const { config, environment, identity, logEndOffset, logStartOffset, segments, snapshots } = core
  const { manifest, recoveryPoint } = core
  // After a truncation, only its closed segments show how far a manifest reaches.
  const listedEnd = manifest?.segments.at(-1)?.endOffset ?? manifest?.logEndOffset ?? 0
  const syncedTo = Math.max(listedEnd, recoveryPoint)
  const gaps: OffsetRange[] = []
  const hiding: UndecidedGap[] = []
  for (const [index, { baseOffset, sizeBytes }] of segments.all.slice(0, -1).entries()) {
    const to = segments.at(index + 1)!.baseOffset
    if (to <= logStartOffset) continue
    // A corrupt snapshot is dropped when it is read, and only those after a known loss are worth reading.
    if (lost.some((gap) => gap.to === to)) await snapshots.loadNewest(to)
    if (snapshots.offsets.includes(to)) continue
    const found = { path: identity.path, sizes: new Map([[baseOffset, sizeBytes]]) }
    const { nextOffset: from } = await findEnd(environment.disk, found, baseOffset)
    if (from >= to) continue
    gaps.push({ from, to })
    const known = await findOpenAcross(core, { from, to })
    const later = new FirstMarkers(offset(to))
    for (const { producerId } of known) later.ended.add(producerId)
    await replayProducers(environment, segments, config, later, logEndOffset)
    // A later loss may have held the abort marker.
    if (later.hasAbort || lost.some((gap) => gap.from > to))
      hiding.push({
        from,
        to,
        stableOffset: from,
        producerIds: [],
        // Another replica may have the batches, and copy them after remote storage is checked.
        ...(isOnlyReplica && to > syncedTo && { isUnsynced: true }),
      })
  }
  return { gaps, hiding }
}

/** Records whether any producer's first marker is an abort. Producers that are already in `ended` do not count. */
class FirstMarkers extends ProducerState {
  readonly ended = new Set<number>()
  hasAbort = false

  override replay(batch: BatchView): AbortedTransaction | undefined {
    if (batch.isControl && batch.hasProducerId && !this.ended.has(batch.producerId)) {
      this.ended.add(batch.producerId)
      this.hasAbort ||= endTransactionMarkerOf(batch)?.isCommit !== true
    }
    return super.replay(batch)
  }
}
