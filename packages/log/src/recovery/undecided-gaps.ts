import { NO_OFFSET, offset } from '@samsa/base'
import { distinctGaps } from '../manifest/lost-markers-file.ts'
import { hidesTransactions, type OffsetRange, type UndecidedGap } from '../manifest/offset-range.ts'
import type { LogCore } from '../partition/log-core.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { replayProducers } from './replay-producers.ts'

/**
 * Finds the gaps in a loaded log that may have held a transaction's marker. Without its abort marker, an aborted
 * transaction would be committed by its producer's next commit marker. Gaps found by an earlier start are checked
 * again, because their segments may have been restored. `unlisted` has the earlier gaps of a log that has lost that
 * result. Rejects with `DiskError`.
 */
export async function findUndecidedGaps(
  core: LogCore,
  gaps: readonly OffsetRange[],
  unlisted: readonly OffsetRange[],
): Promise<UndecidedGap[]> {
  const undecided: UndecidedGap[] = []
  for (const gap of core.undecidedGaps) {
    const open = await findOpenAcross(core, gap)
    // Restored segments do not bring back what the transaction indexes have lost.
    if (
      hidesTransactions(gap) ||
      open.some(({ producerId }) => gap.producerIds.includes(producerId))
    )
      undecided.push(gap)
  }
  for (const gap of [...unlisted, ...gaps]) {
    const after = await core.snapshots.loadNewest(offset(gap.to))
    // A node that has run since the loss may have rebuilt the snapshot without the lost batches.
    const isTrusted = after?.at === gap.to && !unlisted.includes(gap)
    const stillOpen = isTrusted ? firstOffsetsOf(after.producers) : []
    const ended = (await findOpenAcross(core, gap)).filter(
      (it) => !stillOpen.includes(it.currentTransactionFirstOffset),
    )
    if (ended.length === 0) continue
    const producerIds = ended.map(({ producerId }) => producerId)
    undecided.push({ ...gap, stableOffset: Math.min(...firstOffsetsOf(ended)), producerIds })
  }
  return distinctGaps(undecided)
}

/** Returns the producers whose transactions begin before a gap, and have no marker up to its end. */
export async function findOpenAcross(
  core: LogCore,
  { from, to }: OffsetRange,
): Promise<ProducerEntry[]> {
  const { config, environment, segments, snapshots } = core
  if (from <= core.logStartOffset) return []
  const loaded = await snapshots.loadNewest(offset(from))
  const state = new ProducerState(loaded?.at ?? segments.first.baseOffset)
  state.load(loaded?.producers ?? [])
  await replayProducers(environment, segments, config, state, offset(to))
  return findOpenBefore(state, from)
}

export function findOpenBefore(state: ProducerState, from: number): ProducerEntry[] {
  return [...state.producers.values()].filter(
    ({ currentTransactionFirstOffset: at }) => at !== NO_OFFSET && at < from,
  )
}

export function firstOffsetsOf(producers: Iterable<ProducerEntry>): number[] {
  return [...producers]
    .map(({ currentTransactionFirstOffset }) => currentTransactionFirstOffset)
    .filter((at) => at !== NO_OFFSET)
}
