import { partitionName, type Uuid } from '@samsa/base'
import {
  BatchBuilder,
  BatchView,
  type NewRecord,
  patchOffsets,
  patchProducer,
} from '@samsa/protocol'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'
import type { ClientError } from '../errors.ts'
import { Delivery } from './delivery.ts'
import type { ProducerSettings } from './options.ts'
import { encodeBatch, ProducerBatch, type ProducerIdentity } from './producer-batch.ts'
import type { RawBatch } from './producer-record.ts'
import { splitBatch } from './split-batch.ts'

/** A broker recognizes a duplicate only among a producer's last five batches in a partition. */
const BATCHES_IN_FLIGHT_MAX = 5
/**
 * How long after an acknowledgement the producer assumes that the partition leader still knows its sequence
 * numbers. Brokers forget idle producers.
 */
const PRODUCER_STATE_TRUSTED_MS = 30_000
/** An upper bound for the bytes that a record needs besides its key, value and headers. */
const RECORD_OVERHEAD_BYTES_MAX = 40
const HEADER_OVERHEAD_BYTES_MAX = 10
const NO_IDENTITY: ProducerIdentity = { producerId: -1, producerEpoch: -1 }

/** A partition leader that has acknowledged a batch, and therefore checks that producer ID's sequence numbers. */
interface CheckingLeader {
  readonly leaderId: number
  readonly producerId: number
  /** Monotonic time until which the partition leader is assumed to remember this producer's sequence numbers. */
  readonly untilMs: number
}

/**
 * One partition's batches, in log order. These rules keep that order and prevent duplicates:
 *
 * 1. A broker without state for a producer accepts any sequence number, so a batch could overtake an earlier one that
 *    was rejected. More than one batch is therefore in flight only if the leader has just acknowledged a batch with
 *    the same producer ID, which never happens without idempotence.
 * 2. Only the oldest batch is delivered or failed. After an attempt fails, sending resumes with the oldest batch once
 *    none is in flight.
 * 3. A batch is resent unchanged. It gets new sequence numbers only if it cannot be in the log, and only with a new
 *    producer ID or epoch.
 */
export class PartitionQueue {
  readonly topic: string
  readonly partition: number
  readonly #settings: ProducerSettings
  readonly #builder: BatchBuilder
  /** The batches that accept no more records, including those in flight. */
  readonly #batches: ProducerBatch[] = []
  #batchBytesMax: number
  #open: Delivery | undefined = undefined
  #inFlightCount = 0
  /** The producer ID and epoch for which sequence numbers are currently assigned. */
  #identity: ProducerIdentity | undefined = undefined
  #nextSequence = 0
  #checkingLeader: CheckingLeader | undefined = undefined
  /**
   * The producer ID and epoch whose sequence numbers have a permanent gap, because one of their batches failed for
   * good.
   */
  #gapIdentity: ProducerIdentity | undefined = undefined
  /**
   * The producer ID and epoch of a split batch that may be in the log. A broker does not recognize its parts as
   * duplicates, so OUT_OF_ORDER_SEQUENCE_NUMBER does not prove that they are unwritten.
   */
  #uncertainSplitIdentity: ProducerIdentity | undefined = undefined
  #mustResetSequences = false
  /** Whether the batch that is being filled should be sent without waiting for more records. */
  isDue = false
  /** The number of consecutive failed attempts to send to this partition. */
  failures = 0
  /** The error of the last failed attempt to send to this partition. */
  lastError: ClientError | undefined = undefined
  /** The earliest time for the next attempt after a failure, on the monotonic clock. */
  retryAtMs = 0
  /**
   * Tracks the partition's Produce attempts, so that a lack of progress can be reported. Set while the queue is not
   * empty.
   */
  progress: ProgressTracker | undefined = undefined
  /** Set once a failure has stopped the partition (`stopsPartition`). All further batches fail with it. */
  stopError: ClientError | undefined = undefined

  constructor(topic: string, partition: number, settings: ProducerSettings) {
    this.topic = topic
    this.partition = partition
    this.#settings = settings
    this.#builder = new BatchBuilder(settings.tools, {
      codec: settings.codec,
      isTransactional: settings.transactionalId !== null,
    })
    this.#batchBytesMax = settings.batchBytesMax
  }

  get name(): string {
    return partitionName(this.topic, this.partition)
  }

  get isEmpty(): boolean {
    return this.#batches.length === 0 && this.#open === undefined
  }

  get hasOpenBatch(): boolean {
    return this.#open !== undefined
  }

  get inFlightCount(): number {
    return this.#inFlightCount
  }

  /** Whether a complete batch is waiting, and the limit on in-flight batches allows sending it. */
  get hasWork(): boolean {
    const inFlightMax = this.#checkingLeader === undefined ? 1 : BATCHES_IN_FLIGHT_MAX
    if (this.#inFlightCount >= inFlightMax) return false
    return this.#batches.length > this.#inFlightCount || (this.isDue && this.#open !== undefined)
  }

  isOldest(batch: ProducerBatch): boolean {
    return this.#batches[0] === batch
  }

  /** Whether an earlier batch with the same producer epoch has failed and will never be appended. */
  followsGap({ identity }: ProducerBatch): boolean {
    if (identity === this.#uncertainSplitIdentity) return false
    return identity !== undefined && identity === this.#gapIdentity
  }

  /**
   * Appends a record to the open batch and returns that batch's pending result. `bytes` is an upper bound for the
   * record's size.
   */
  append(record: NewRecord, bytes: number, nowMs: number): Delivery {
    if (this.#open !== undefined) {
      const filled = this.#builder.uncompressedSizeBytes + bytes
      if (filled > this.#batchBytesMax) this.#close()
    }
    this.#open ??= new Delivery(nowMs + this.#settings.deliveryMsMax)
    this.#open.bufferedBytes += bytes
    this.#builder.append(record)
    this.#open.recordsCount++
    if (this.#builder.uncompressedSizeBytes >= this.#batchBytesMax) this.isDue = true
    return this.#open
  }

  /** Appends an encoded batch, without the offsets and the producer that it had before. */
  appendRaw({ bytes, topicId }: RawBatch, nowMs: number): Delivery {
    const { deliveryMsMax, isIdempotent, tools } = this.#settings
    this.#close()
    patchOffsets(bytes, 0, 0, -1)
    // With idempotence, `take` overwrites these fields.
    if (!isIdempotent) patchProducer(bytes, NO_IDENTITY, -1, false, tools.checksum)
    const delivery = new Delivery(nowMs + deliveryMsMax, topicId)
    delivery.recordsCount = new BatchView(bytes).recordsCount
    this.#batches.push(new ProducerBatch(bytes, delivery.recordsCount, delivery, 0))
    return delivery
  }

  /** The topic ID that the oldest batch requires, if any. */
  get topicId(): Uuid | undefined {
    return this.#batches[0]?.delivery.topicId
  }

  /**
   * The batch that may be sent to this leader now, if any. `identity` is the producer's current ID and epoch, or
   * undefined without idempotence.
   */
  peek(
    identity: ProducerIdentity | undefined,
    leaderId: number,
    nowMs: number,
  ): ProducerBatch | undefined {
    if (!this.hasWork || nowMs < this.retryAtMs) return undefined
    if (this.#inFlightCount > 0 && !this.#mayPipeline(identity, leaderId, nowMs)) return undefined
    if (this.#batches.length === this.#inFlightCount) this.#close()
    return this.#batches[this.#inFlightCount]
  }

  /** Marks the next batch as in flight, and gives it sequence numbers if it needs them. */
  take(batch: ProducerBatch, identity: ProducerIdentity | undefined, leaderId: number): void {
    if (this.#mustResetSequences) this.#resetSequences()
    if (leaderId !== this.#checkingLeader?.leaderId) this.#checkingLeader = undefined
    batch.isInFlight = true
    this.#inFlightCount++
    if (identity === undefined || batch.identity !== undefined) return
    if (this.#identity !== identity) {
      this.#identity = identity
      this.#nextSequence = 0
    }
    const { transactionalId, tools } = this.#settings
    const isTransactional = transactionalId !== null
    this.#nextSequence = batch.stamp(identity, this.#nextSequence, isTransactional, tools.checksum)
  }

  /** Removes the oldest batch, which this leader has acknowledged. */
  onDelivered(leaderId: number, nowMs: number): void {
    const { identity } = this.#removeOldest()
    this.#gapIdentity = undefined
    this.#uncertainSplitIdentity = undefined
    if (identity === undefined) return
    const untilMs = nowMs + PRODUCER_STATE_TRUSTED_MS
    this.#checkingLeader = { leaderId, producerId: identity.producerId, untilMs }
  }

  /** Keeps the partition's oldest batch in the queue after a failed attempt, to be resent at the given time. */
  onRetry(retryAtMs: number): void {
    this.#endAttempt(this.#batches[0]!)
    this.#checkingLeader = undefined
    this.failures++
    this.retryAtMs = retryAtMs
  }

  /**
   * Keeps the oldest batch for another attempt after the leader rejected its sequence number. Batches that cannot be in
   * the log get new sequence numbers first.
   */
  onSequenceRejected(retryAtMs: number): void {
    this.onRetry(retryAtMs)
    this.#mustResetSequences = true
  }

  /**
   * Keeps a batch in the queue because its send attempt ended before an earlier batch succeeded or failed. It is
   * resent after the earlier batch.
   */
  onDeferred(batch: ProducerBatch, isAppended: boolean): void {
    this.#endAttempt(batch)
    this.#checkingLeader = undefined
    if (!isAppended) return
    // The broker appended this batch, so the earlier batches must keep their sequence numbers. If renumbered, an
    // earlier batch would be either duplicated or appended out of order.
    this.#gapIdentity = undefined
    for (const earlier of this.#batches.slice(0, this.#batches.indexOf(batch))) {
      earlier.isUncertain = true
    }
  }

  /**
   * Replaces the oldest batch, which was rejected, with its parts. If it was too large, lowers the size limit for later
   * batches. If the batch cannot be decoded, this throws and changes nothing.
   */
  splitOldest(isTooLarge: boolean = true): void {
    const { parts, partBytesMax } = splitBatch(this.#batches[0]!, this.#settings.tools)
    const { identity, isUncertain } = this.#removeOldest()
    if (isUncertain) this.#uncertainSplitIdentity = identity
    this.#checkingLeader = undefined
    this.#batches.unshift(...parts)
    if (isTooLarge) this.#batchBytesMax = Math.min(this.#batchBytesMax, partBytesMax)
  }

  /**
   * Removes the oldest batch after it has failed. The argument is true if the batch can never be appended, which
   * leaves a gap in the sequence numbers.
   */
  onFailed(leavesGap: boolean): void {
    const { identity } = this.#removeOldest()
    this.#checkingLeader = undefined
    if (leavesGap) this.#gapIdentity = identity
  }

  /** The pending produce results of all undelivered batches. */
  deliveries(): readonly Delivery[] {
    const closed = this.#batches.map(({ delivery }) => delivery)
    return this.#open === undefined ? closed : [...closed, this.#open]
  }

  /** Removes and returns all batches, so that the caller can fail them. */
  drain(): readonly ProducerBatch[] {
    this.#close()
    const batches = this.#batches.splice(0)
    for (const batch of batches) this.#abandon(batch)
    return batches
  }

  /** The delivery deadline of the oldest batch; Infinity if the queue is empty. */
  get expiresAtMs(): number {
    const first = this.#batches[0]?.delivery ?? this.#open
    return first?.expiresAtMs ?? Number.POSITIVE_INFINITY
  }

  /** Removes and returns the oldest batch, even if it is in flight. The queue must not be empty. */
  dropOldest(): ProducerBatch {
    if (this.#batches.length === 0) this.#close()
    const batch = this.#batches.shift()!
    this.#abandon(batch)
    if (!batch.isUncertain && batch.identity !== undefined) this.#gapIdentity = batch.identity
    return batch
  }

  /** Whether the next batch may be sent while earlier ones are in flight. */
  #mayPipeline(identity: ProducerIdentity | undefined, leaderId: number, nowMs: number): boolean {
    const leader = this.#checkingLeader
    if (leader?.leaderId !== leaderId || nowMs >= leader.untilMs) return false
    const nextIdentity = this.#batches[this.#inFlightCount]?.identity ?? identity
    if (nextIdentity?.producerId !== leader.producerId) return false
    for (let index = 0; index < this.#inFlightCount; index++) {
      const earlier = this.#batches[index]!
      if (!earlier.isInFlight || earlier.identity !== nextIdentity) return false
    }
    return true
  }

  #resetSequences(): void {
    this.#mustResetSequences = false
    for (const batch of this.#batches) {
      if (this.followsGap(batch)) batch.isUncertain = false
      if (!batch.isUncertain) batch.identity = undefined
    }
  }

  #removeOldest(): ProducerBatch {
    const batch = this.#batches.shift()!
    this.#endAttempt(batch)
    this.failures = 0
    this.retryAtMs = 0
    return batch
  }

  #abandon(batch: ProducerBatch): void {
    this.#checkingLeader = undefined
    if (!batch.isInFlight) return
    batch.isUncertain = true
    this.#endAttempt(batch)
  }

  #endAttempt(batch: ProducerBatch): void {
    batch.isInFlight = false
    this.#inFlightCount--
  }

  #close(): void {
    const open = this.#open
    if (open === undefined) return
    this.#batches.push(
      new ProducerBatch(encodeBatch(this.#builder, open), open.recordsCount, open, 0),
    )
    this.#open = undefined
    this.isDue = false
  }
}

/** An upper bound for the bytes that the record adds to a batch. */
export function upperBoundOf(record: NewRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES_MAX + (record.key?.length ?? 0) + (record.value?.length ?? 0)
  if (record.headers === undefined) return bytes
  for (const { key, value } of record.headers) {
    bytes += HEADER_OVERHEAD_BYTES_MAX + key.length + (value?.length ?? 0)
  }
  return bytes
}
