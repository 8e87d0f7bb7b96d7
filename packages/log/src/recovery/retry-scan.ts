import type { Offset, ProducerId } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import { isIn, type TrackedGap } from '../partition/tracked-gap.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'
import {
  decrementSequence,
  PRODUCER_BATCHES_MAX,
  SEQUENCE_MAX,
} from '../producer/producer-entry.ts'
import { ProducerState } from '../producer/producer-state.ts'

/*
 * An original is a batch in a gap that may have been in flight when the loss was found: one of its producer's last five.
 * A reset is a batch that reuses a sequence, or is the first of a new producer ID or epoch. A producer sends its retries
 * before new records, so they directly follow a reset.
 */

/** Batches always compared from a reset on. Later ones are compared up to the number of records that were in flight. */
const RETRY_BATCHES_MIN = 32

export interface ScannedBatch {
  readonly baseOffset: Offset
  readonly sizeBytes: number
  readonly producerId: ProducerId
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly recordCount: number
  /** The most records that its producer can have had in flight, up to and including this batch. */
  readonly inFlightRecordsMax: number
  readonly isTransactional: boolean
  /** Whether the batch was missing at the previous start. */
  readonly isRestored: boolean
  readonly gap: TrackedGap | undefined
  /** The offset of the producer's latest reset up to this batch; −1 if there is none. */
  readonly resetAt: number
  /** The marker that ended the batch's transaction. */
  marker?: { readonly offset: Offset; readonly isAbort: boolean }
}

interface ScannedProducer {
  readonly producerEpoch: number
  readonly lastSequence: number
  readonly recent: ScannedBatch[]
  readonly resetAt: number
  readonly batchesLeft: number
  readonly recordsLeft: number
}

/** Whether an equal record in both batches is a retry since the loss, which this restore turns into a duplicate. */
export function mayRepeat(original: ScannedBatch, retry: ScannedBatch): boolean {
  const { baseOffset, gap, marker } = original
  if (!original.isRestored && !retry.isRestored) return false
  if (marker?.isAbort === true && marker.offset < retry.baseOffset) return false
  return retry.resetAt > baseOffset && retry.resetAt >= (gap?.foundAt ?? Infinity)
}

/** Whether the headers allow a common record. Only a retry in a transaction is sure to keep its sequence. */
export function mayOverlap(one: ScannedBatch, other: ScannedBatch): boolean {
  if (!one.isTransactional && !other.isTransactional) return true
  if (one.producerId !== other.producerId || one.producerEpoch !== other.producerEpoch) return false
  return (
    decrementSequence(one.baseSequence, other.baseSequence) < other.recordCount ||
    decrementSequence(other.baseSequence, one.baseSequence) < one.recordCount
  )
}

/** Collects the originals and their possible retries from batch headers. Every gap must have `foundAt`. */
export class RetryScan extends ProducerState {
  readonly originals: Set<ScannedBatch> = new Set()
  readonly retries: ScannedBatch[] = []
  readonly #scanned = new Map<ProducerId, ScannedProducer>()
  readonly #gaps: readonly TrackedGap[]
  readonly #firstFoundAt: number
  /** The maximum over the originals. It is first computed at a reset, when most of a gap's batches are ruled out. */
  #inFlightRecordsMax: number | undefined

  constructor(gaps: readonly TrackedGap[]) {
    super()
    this.#gaps = gaps
    this.#firstFoundAt = Math.min(...gaps.map(({ foundAt }) => foundAt!))
  }

  override replay(batch: BatchView): undefined {
    if (!batch.hasProducerId) return
    if (batch.isControl) this.#addMarker(batch)
    else if (batch.baseSequence >= 0) this.#addBatch(batch)
  }

  #addMarker(batch: BatchView): void {
    const isAbort = endTransactionMarkerOf(batch)?.isCommit === false
    for (const earlier of this.#scanned.get(batch.producerId)?.recent ?? [])
      earlier.marker ??= { offset: batch.baseOffset, isAbort }
  }

  #addBatch(batch: BatchView): void {
    const { baseOffset, baseSequence, lastSequence, producerEpoch, producerId, sizeBytes } = batch
    const last = this.#scanned.get(producerId)
    const isReset = baseOffset >= this.#firstFoundAt && this.#isReset(batch, last)
    const resetAt = isReset ? baseOffset : (last?.resetAt ?? -1)
    const recordCount = batch.lastOffsetDelta + 1
    const batchesLeft = isReset ? RETRY_BATCHES_MIN : (last?.batchesLeft ?? 0)
    const recordsLeft = isReset ? this.#findInFlightRecordsMax() : (last?.recordsLeft ?? 0)
    const gap = this.#gaps.find(({ from, to }) => from <= baseOffset && baseOffset < to)
    const isRestored = gap !== undefined && isIn(gap.missing, baseOffset)
    const recent = last?.recent ?? []
    const completed = recent.at(-PRODUCER_BATCHES_MAX)
    // Sequences also count the records that precede the scan or are still missing.
    const inFlightRecordsMax =
      completed?.producerEpoch === producerEpoch
        ? decrementSequence(lastSequence, completed.baseSequence)
        : baseSequence + recordCount
    const scanned = {
      baseOffset,
      sizeBytes,
      producerId,
      producerEpoch,
      baseSequence,
      recordCount,
      inFlightRecordsMax,
      isTransactional: batch.isTransactional,
      isRestored,
      gap,
      resetAt,
    }
    if (gap !== undefined) this.originals.add(scanned)
    if (batchesLeft > 0 || recordsLeft > 0) this.retries.push(scanned)
    if (recent.push(scanned) > PRODUCER_BATCHES_MAX) {
      const oldest = recent.shift()!
      if (baseOffset < lossOffsetOf(oldest)) this.originals.delete(oldest)
    }
    if (gap !== undefined && this.#inFlightRecordsMax !== undefined)
      this.#inFlightRecordsMax = Math.max(this.#inFlightRecordsMax, inFlightRecordsMax)
    this.#scanned.set(producerId, {
      producerEpoch,
      lastSequence,
      recent,
      resetAt,
      batchesLeft: batchesLeft - 1,
      recordsLeft: recordsLeft - recordCount,
    })
  }

  #findInFlightRecordsMax(): number {
    return (this.#inFlightRecordsMax ??= this.originals
      .values()
      .reduce((max, it) => Math.max(max, it.inFlightRecordsMax), 0))
  }

  #isReset(batch: BatchView, last: ScannedProducer | undefined): boolean {
    if (last?.producerEpoch === batch.producerEpoch)
      return decrementSequence(last.lastSequence, batch.baseSequence) < SEQUENCE_MAX / 2
    // A transactional producer's new ID or epoch belongs to another transaction.
    if (batch.isTransactional) return false
    if (last !== undefined || batch.baseSequence === 0) return true
    // The first batch of a new producer ID may be in a later gap.
    return this.#gaps.some(({ to }) => this.#firstFoundAt < to && to <= batch.baseOffset)
  }
}

/** An offset that the log had reached before the batch was lost. A merged gap has the `foundAt` of its oldest part. */
function lossOffsetOf({ baseOffset, gap }: ScannedBatch): number {
  if (gap === undefined) return -1
  return baseOffset < gap.foundAt! ? gap.foundAt! : gap.to
}
