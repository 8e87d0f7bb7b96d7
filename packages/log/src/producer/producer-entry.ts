import { NO_OFFSET, type Offset, type ProducerId } from '@samsa/base'
import { type SummaryFields, NO_PRODUCER_EPOCH, NO_SEQUENCE, NO_TIMESTAMP } from '@samsa/protocol'

/** Batches kept per producer for duplicate detection (KIP-98; at most 5 requests in flight). */
export const PRODUCER_BATCHES_MAX = 5

export const SEQUENCE_MAX = 0x7fffffff

/**
 * The heap size of an entry with five batches, with its slot in the partition's map. An entry with fewer counts as much,
 * because the later batches of a known producer cannot be refused.
 */
export const ENTRY_BYTES = 350

/** An entry stores these numbers for each batch, so that adding a batch allocates nothing. */
const LAST_SEQUENCE = 0
const LAST_OFFSET = 1
const OFFSET_DELTA = 2
const TIMESTAMP = 3
const BATCH_LENGTH = 4

/** Metadata of one batch that an idempotent producer appended to the log. */
export interface ProducerBatch {
  readonly firstSequence: number
  readonly lastSequence: number
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly offsetDelta: number
  /** The batch's max timestamp. */
  readonly timestamp: number
}

/** Sequence numbers wrap from 2^31−1 to 0. */
export function decrementSequence(sequence: number, decrement: number): number {
  return sequence >= decrement ? sequence - decrement : SEQUENCE_MAX - (decrement - sequence) + 1
}

export function isNextSequence(last: number, next: number): boolean {
  return next === last + 1 || (next === 0 && last === SEQUENCE_MAX)
}

/** The log's state for one producer. It reflects only batches that are written. */
export class ProducerEntry {
  readonly producerId: ProducerId
  producerEpoch: number = NO_PRODUCER_EPOCH
  /** Epoch of the transaction coordinator that wrote the last marker; −1 if there is none. */
  coordinatorEpoch = -1
  lastTimestamp: number = NO_TIMESTAMP
  /** First offset of the open transaction; −1 if there is none. */
  currentTransactionFirstOffset: Offset = NO_OFFSET
  /** The last `PRODUCER_BATCHES_MAX` batches of the current producer epoch, newest first. */
  batches: number[] = []
  /** The monotonic time at which this node last saw the producer. Unlike `lastTimestamp`, no client chooses it. */
  seenSeconds = 0

  constructor(producerId: ProducerId) {
    this.producerId = producerId
  }

  get lastBatch(): ProducerBatch | undefined {
    return this.batches.length === 0 ? undefined : batchAt(this.batches, 0)
  }

  get lastSequence(): number {
    return this.batches[LAST_SEQUENCE] ?? NO_SEQUENCE
  }

  get lastOffset(): Offset {
    return (this.batches[LAST_OFFSET] ?? NO_OFFSET) as Offset
  }

  get lastOffsetDelta(): number {
    return this.batches[OFFSET_DELTA] ?? 0
  }

  get hasOpenTransaction(): boolean {
    return this.currentTransactionFirstOffset !== NO_OFFSET
  }

  /** The highest base sequence that a retry could have; −1 without batches. */
  get maxBaseSequence(): number {
    const { batches } = this
    let sequence = NO_SEQUENCE
    for (let at = 0; at < batches.length; at += BATCH_LENGTH) {
      const first = decrementSequence(batches[at + LAST_SEQUENCE]!, batches[at + OFFSET_DELTA]!)
      sequence = Math.max(sequence, first)
    }
    return sequence
  }

  /** Sets the producer epoch. If it changes, the batches of the previous epoch are discarded. */
  moveToEpoch(producerEpoch: number): void {
    if (this.producerEpoch === producerEpoch) return
    this.producerEpoch = producerEpoch
    this.batches = []
  }

  addBatch(lastSequence: number, lastOffset: Offset, offsetDelta: number, timestamp: number): void {
    const { batches } = this
    if (batches.length < PRODUCER_BATCHES_MAX * BATCH_LENGTH) {
      // Unlike `push`, `concat` allocates no spare room, and most short-lived producers write one batch.
      this.batches = [lastSequence, lastOffset, offsetDelta, timestamp].concat(batches)
      return
    }
    for (let at = batches.length - 1; at >= BATCH_LENGTH; at--)
      batches[at] = batches[at - BATCH_LENGTH]!
    batches[LAST_SEQUENCE] = lastSequence
    batches[LAST_OFFSET] = lastOffset
    batches[OFFSET_DELTA] = offsetDelta
    batches[TIMESTAMP] = timestamp
  }

  /** Forgets the batches that end at or after the offset. */
  truncateTo(endOffset: Offset): void {
    while (this.lastOffset >= endOffset) this.batches = this.batches.slice(BATCH_LENGTH)
  }

  /** Returns the earlier batch that has the same producer epoch and sequences. */
  findDuplicate(batch: SummaryFields): ProducerBatch | undefined {
    const { baseSequence, lastSequence } = batch
    if (batch.producerEpoch !== this.producerEpoch || baseSequence === NO_SEQUENCE) return undefined
    const { batches } = this
    for (let at = 0; at < batches.length; at += BATCH_LENGTH) {
      if (batches[at + LAST_SEQUENCE] !== lastSequence) continue
      const earlier = batchAt(batches, at)
      if (earlier.firstSequence === baseSequence) return earlier
    }
    return undefined
  }

  isExpired(nowMs: number, expirationMs: number): boolean {
    return !this.hasOpenTransaction && nowMs - this.lastTimestamp >= expirationMs
  }
}

function batchAt(batches: readonly number[], at: number): ProducerBatch {
  const lastSequence = batches[at + LAST_SEQUENCE]!
  const lastOffset = batches[at + LAST_OFFSET] as Offset
  const offsetDelta = batches[at + OFFSET_DELTA]!
  return {
    firstSequence: decrementSequence(lastSequence, offsetDelta),
    lastSequence,
    firstOffset: (lastOffset - offsetDelta) as Offset,
    lastOffset,
    offsetDelta,
    timestamp: batches[at + TIMESTAMP]!,
  }
}

export function withOpenTransaction(producers: Iterable<ProducerEntry>): ProducerEntry[] {
  return [...producers].filter((it) => it.hasOpenTransaction)
}
