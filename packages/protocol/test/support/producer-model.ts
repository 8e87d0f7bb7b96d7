import type { BatchView } from '../../src/record/index.ts'

/** The result of checking a batch's producer epoch and sequence. */
export interface SequenceCheckResult {
  readonly errorCode: number
  /** For a duplicate batch, the offsets and timestamp of the original; undefined for a new batch. */
  readonly duplicate?: {
    readonly baseOffset: number
    readonly lastOffset: number
    readonly maxTimestamp: number
  }
}

const OUT_OF_ORDER_SEQUENCE_NUMBER = 45
const INVALID_PRODUCER_EPOCH = 47
const BATCHES_KNOWN = 5

interface KnownBatch {
  readonly baseSequence: number
  readonly lastSequence: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly maxTimestamp: number
}

/**
 * A minimal model of idempotent producer sequences (KIP-98): the same epoch continues its sequence, a newer epoch
 * starts at 0, and repeats of the last five batches are detected as duplicates. It lets this package check the
 * append test vectors without a log. The log package has its own implementation and tests.
 */
export class ProducerModel {
  readonly #producers = new Map<number, { epoch: number; batches: KnownBatch[] }>()

  check(batch: BatchView): SequenceCheckResult {
    const known = this.#producers.get(batch.producerId)
    if (known === undefined) return { errorCode: 0 }
    const { baseSequence, lastSequence } = batch
    if (batch.producerEpoch < known.epoch) return { errorCode: INVALID_PRODUCER_EPOCH }
    if (batch.producerEpoch > known.epoch) {
      return { errorCode: baseSequence === 0 ? 0 : OUT_OF_ORDER_SEQUENCE_NUMBER }
    }
    const duplicate = known.batches.find(
      (one) => one.baseSequence === baseSequence && one.lastSequence === lastSequence,
    )
    if (duplicate !== undefined) return { errorCode: 0, duplicate }
    const last = known.batches.at(-1)!.lastSequence
    const expected = last === 0x7fffffff ? 0 : last + 1
    return { errorCode: baseSequence === expected ? 0 : OUT_OF_ORDER_SEQUENCE_NUMBER }
  }

  /** Remembers an appended batch with its offsets, for detecting duplicates. */
  add(batch: BatchView): void {
    const known = this.#producers.get(batch.producerId)
    const batches = known?.epoch === batch.producerEpoch ? known.batches : []
    const { baseSequence, lastSequence, baseOffset, lastOffset, maxTimestamp } = batch
    batches.push({ baseSequence, lastSequence, baseOffset, lastOffset, maxTimestamp })
    if (batches.length > BATCHES_KNOWN) batches.shift()
    this.#producers.set(batch.producerId, { epoch: batch.producerEpoch, batches })
  }
}
