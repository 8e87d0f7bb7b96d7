import { partitionName } from '@samsa/base'
import { BatchBuilder, type NewRecord } from '@samsa/protocol'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'
import type { ClientError } from '../errors.ts'
import { Delivery } from './delivery.ts'
import type { ProducerSettings } from './options.ts'
import { ProducerBatch, type ProducerIdentity } from './producer-batch.ts'
import { splitBatch } from './split-batch.ts'

const SEQUENCES = 2 ** 31
/** An upper bound for the bytes that a record needs besides its key, value and headers. */
const RECORD_OVERHEAD_BYTES_MAX = 40
const HEADER_OVERHEAD_BYTES_MAX = 10

/**
 * One partition's batches, in log order. Only one batch is in flight at a time, so a retried batch keeps its
 * position and sequence numbers. Records that arrive in the meantime go into the next batch.
 */
export class PartitionQueue {
  readonly topic: string
  readonly partition: number
  readonly #settings: ProducerSettings
  readonly #builder: BatchBuilder
  readonly #built: ProducerBatch[]
  #batchBytesMax: number
  #open: Delivery | undefined
  #identity: ProducerIdentity | undefined
  #nextSequence: number
  /** Whether the batch that is being filled should be sent without waiting for more records. */
  isDue: boolean
  inFlight: ProducerBatch | undefined
  /** The number of consecutive failed attempts to send to this partition. */
  failures: number
  /** The error of the last failed attempt to send to this partition. */
  lastError: ClientError | undefined
  /** The earliest time for the next attempt after a failure, on the monotonic clock. */
  retryAtMs: number
  /**
   * Tracks the partition's Produce attempts, so that a lack of progress can be reported. Set while the queue is not
   * empty.
   */
  progress: ProgressTracker | undefined

  constructor(topic: string, partition: number, settings: ProducerSettings) {
    this.topic = topic
    this.partition = partition
    this.#settings = settings
    this.#builder = new BatchBuilder(settings.tools, {
      codec: settings.codec,
      isTransactional: settings.transactionalId !== null,
    })
    this.#built = []
    this.#batchBytesMax = settings.batchBytesMax
    this.#open = undefined
    this.#identity = undefined
    this.#nextSequence = 0
    this.isDue = false
    this.inFlight = undefined
    this.failures = 0
    this.lastError = undefined
    this.retryAtMs = 0
    this.progress = undefined
  }

  get name(): string {
    return partitionName(this.topic, this.partition)
  }

  get isEmpty(): boolean {
    return this.inFlight === undefined && this.#built.length === 0 && this.#open === undefined
  }

  get hasOpenBatch(): boolean {
    return this.#open !== undefined
  }

  /** Whether one of this partition's batches can be sent now. */
  isReady(nowMs: number): boolean {
    if (this.inFlight !== undefined || nowMs < this.retryAtMs) return false
    return this.hasWork
  }

  /** Whether a batch is complete and only waits to be sent. */
  get hasWork(): boolean {
    return this.#built.length > 0 || (this.isDue && this.#open !== undefined)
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

  /**
   * Takes the next batch to send, with its producer ID, epoch and sequence set if the producer is idempotent.
   * Undefined if there is none.
   */
  take(identity: ProducerIdentity | undefined): ProducerBatch | undefined {
    if (this.#built.length === 0 && this.isDue) this.#close()
    const batch = this.#built.shift()
    if (batch === undefined) return undefined
    this.inFlight = batch
    if (identity === undefined || batch.isUncertain) return batch
    if (this.#identity !== identity) {
      this.#identity = identity
      this.#nextSequence = 0
    }
    batch.stamp(identity, this.#nextSequence, this.#settings.tools.checksum)
    return batch
  }

  /** Advances the sequence number past an acknowledged batch. */
  onDelivered(batch: ProducerBatch): void {
    this.#onDone()
    if (batch.identity === this.#identity) {
      this.#nextSequence = (this.#nextSequence + batch.recordsCount) % SEQUENCES
    }
  }

  /** Puts a failed batch back at the front of the queue. A batch that may have been appended is resent unchanged. */
  onRetry(batch: ProducerBatch, retryAtMs: number): void {
    this.inFlight = undefined
    this.failures++
    this.retryAtMs = retryAtMs
    this.#built.unshift(batch)
  }

  /**
   * Splits a batch that was too large, puts the parts at the front of the queue, and lowers the size limit for
   * later batches.
   */
  onTooLarge(batch: ProducerBatch): void {
    this.#onDone()
    const { parts, partBytesMax } = splitBatch(batch, this.#settings.tools)
    this.#built.unshift(...parts)
    this.#batchBytesMax = Math.min(this.#batchBytesMax, partBytesMax)
  }

  onFailed(): void {
    this.#onDone()
  }

  /** The pending produce results of all undelivered batches. */
  deliveries(): readonly Delivery[] {
    const built = this.#built.map(({ delivery }) => delivery)
    const open = this.#open === undefined ? [] : [this.#open]
    const inFlight = this.inFlight === undefined ? [] : [this.inFlight.delivery]
    return [...inFlight, ...built, ...open]
  }

  /** Removes and returns all batches that are not in flight, so that the caller can fail them. */
  drain(): readonly ProducerBatch[] {
    this.#close()
    return this.#built.splice(0)
  }

  /** The delivery deadline of the oldest batch; Infinity if the queue is empty. */
  get expiresAtMs(): number {
    const first = (this.inFlight ?? this.#built[0])?.delivery ?? this.#open
    return first?.expiresAtMs ?? Number.POSITIVE_INFINITY
  }

  /** Removes and returns the oldest batch, even if it is in flight. */
  dropFirst(): ProducerBatch | undefined {
    const { inFlight } = this
    if (inFlight !== undefined) {
      this.#onDone()
      return inFlight
    }
    if (this.#built.length === 0) this.#close()
    return this.#built.shift()
  }

  #onDone(): void {
    this.inFlight = undefined
    this.failures = 0
    this.retryAtMs = 0
  }

  #close(): void {
    const open = this.#open
    if (open === undefined) return
    this.#built.push(new ProducerBatch(this.#builder.build(), open.recordsCount, open, 0))
    this.#open = undefined
    this.isDue = false
  }
}

/** An upper bound for the bytes that the record adds to a batch. */
export function upperBoundOf(record: NewRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES_MAX + (record.key?.length ?? 0) + (record.value?.length ?? 0)
  for (const { key, value } of record.headers ?? []) {
    bytes += HEADER_OVERHEAD_BYTES_MAX + key.length + (value?.length ?? 0)
  }
  return bytes
}
