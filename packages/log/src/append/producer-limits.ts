import { BatchHeader, NO_PRODUCER_EPOCH } from '@samsa/protocol'
import type { AppendTable } from '../append-table.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import type { AppendQueue } from './append-queue.ts'

/** What limits a client's append, beyond its producer's entry in the log. */
export interface ProducerLimit {
  /** The highest base sequence to accept from a producer that has no entry. */
  readonly firstSequenceMax?: number | undefined
  /** Whether the append may be the retry of an evicted producer, or must not overtake one. */
  readonly isRefusedAfterEviction?: boolean
}

/** A column with a row for each append, from the front of the queue. Most rows are empty. */
export type ProducerLimits = readonly (ProducerLimit | undefined)[]

const NO_LIMITS: ProducerLimits = []
const REFUSED: ProducerLimit = { isRefusedAfterEviction: true }

const header = new BatchHeader()

/**
 * Finds the limits of up to `countMax` queued appends. They depend on the time, and on rejections and evictions since an
 * append was queued, so they are valid for one call of `planAppend`.
 *
 * The producer state remembers each refused retry, even one that waits for a later write. That is safe, because it can
 * only make the log reject more batches with a retriable error.
 */
export function findProducerLimits(
  producerState: ProducerState,
  { tables, rows, head, length }: AppendQueue,
  countMax: number,
): ProducerLimits {
  const { hasEvicted } = producerState
  const count = Math.min(length, countMax)
  let limits: (ProducerLimit | undefined)[] | undefined
  for (let index = 0; index < count; index++) {
    const table = tables[head + index]!
    if (table.origin !== 'client') continue
    if (!hasEvicted && table.owner.mayLimitFirstSequences !== true) continue
    const limit = findLimit(producerState, table, rows[head + index]!)
    if (limit !== undefined) (limits ??= new Array<ProducerLimit | undefined>(count))[index] = limit
  }
  return limits ?? NO_LIMITS
}

function findLimit(
  producerState: ProducerState,
  table: AppendTable,
  row: number,
): ProducerLimit | undefined {
  let hasNewProducer = false
  for (let at = table.starts[row]!; at < table.ends[row]!; at += header.sizeBytes) {
    if (!header.read(table.buffers[row]!, at).hasProducerId) continue
    if (producerState.refusesAfterEviction(header)) return REFUSED
    const epoch = producerState.producers.get(header.producerId)?.producerEpoch ?? NO_PRODUCER_EPOCH
    hasNewProducer ||= epoch === NO_PRODUCER_EPOCH
  }
  const firstSequenceMax = hasNewProducer ? table.owner.limitFirstSequence?.(row) : undefined
  return firstSequenceMax === undefined ? undefined : { firstSequenceMax }
}
