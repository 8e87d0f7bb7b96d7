import { NO_PRODUCER_EPOCH } from '@samsa/protocol'
import type { ProducerState } from '../producer/producer-state.ts'
import type { Append } from '../append.ts'

/** What limits a client's append, beyond its producer's entry in the log. */
export interface ProducerLimit {
  /** The highest base sequence to accept from a producer that has no entry. */
  readonly firstSequenceMax?: number | undefined
  /** Whether the append may be the retry of an evicted producer, or must not overtake one. */
  readonly isRefusedAfterEviction?: boolean
}

/** The limit of each append, from the front of the queue. Most have none. */
export type ProducerLimits = readonly (ProducerLimit | undefined)[]

const NO_LIMITS: ProducerLimits = []
const REFUSED: ProducerLimit = { isRefusedAfterEviction: true }

/**
 * Finds the limits of up to `countMax` queued appends. They depend on the time, and on rejections and evictions since an
 * append was queued, so they are valid for one call of `planAppend`.
 *
 * The producer state remembers each refused retry, even one that waits for a later write. That is safe, because it can
 * only make the log reject more batches with a retriable error.
 */
export function findProducerLimits(
  producerState: ProducerState,
  appends: readonly Append[],
  countMax: number,
): ProducerLimits {
  const { hasEvicted } = producerState
  const count = Math.min(appends.length, countMax)
  let limits: (ProducerLimit | undefined)[] | undefined
  for (let index = 0; index < count; index++) {
    const { owner } = appends[index]!
    if (owner.origin !== 'client') continue
    if (!hasEvicted && owner.mayLimitFirstSequences !== true) continue
    const limit = findLimit(producerState, appends[index]!)
    if (limit !== undefined) (limits ??= new Array<ProducerLimit | undefined>(count))[index] = limit
  }
  return limits ?? NO_LIMITS
}

function findLimit(producerState: ProducerState, append: Append): ProducerLimit | undefined {
  let hasNewProducer = false
  for (let at = append.start; at < append.end; at += append.batchAt(at).sizeBytes) {
    const header = append.batchAt(at)
    if (!header.hasProducerId) continue
    if (producerState.refusesAfterEviction(header)) return REFUSED
    const epoch = producerState.producers.get(header.producerId)?.producerEpoch ?? NO_PRODUCER_EPOCH
    hasNewProducer ||= epoch === NO_PRODUCER_EPOCH
  }
  const firstSequenceMax = hasNewProducer ? append.owner.limitFirstSequence?.(append) : undefined
  return firstSequenceMax === undefined ? undefined : { firstSequenceMax }
}
