import type { Clock } from '@samsa/base'
import {
  BatchView,
  ErrorCode,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
  TOPIC_NAME_LENGTH_MAX,
} from '@samsa/protocol'
import type { HostedTopic } from '../partition/hosted-topic.ts'

/** The default `delivery.timeout.ms`, after which a Java producer stops retrying. */
const EXPIRATION_MS = 120_000
const RETRIES_MAX = 50_000

const RETRIABLE_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
])

type Topic = Pick<HostedTopic, 'id' | 'name'>

/**
 * Remembers the batches of idempotent producers that this broker has rejected with a retriable error. A log accepts any
 * sequence from a producer that it has no state for (KIP-360). Without this, a later batch in flight would be appended
 * first, and the retry could never be (KAFKA-15591).
 */
export class ExpectedRetries {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The lowest rejected sequence for each producer epoch and partition, in order of expiration. */
  readonly #retries = new Map<string, { readonly sequence: number; readonly endMs: number }>()
  #nextExpirationMs = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  get isEmpty(): boolean {
    return this.#retries.size === 0
  }

  /** Takes the topic's name or its ID, because the broker may not know the topic yet. */
  onRejected(topic: string, partition: number, bytes: Uint8Array, errorCode: number): void {
    if (!RETRIABLE_ERRORS.has(errorCode) || topic.length > TOPIC_NAME_LENGTH_MAX) return
    if (bytes.length < RECORD_BATCH_OVERHEAD) return
    const batch = new BatchView(bytes)
    const sequence = batch.baseSequence
    if (batch.magic !== MAGIC_V2 || !batch.hasProducerId || sequence < 0) return
    this.#expire()
    const key = toKey(topic, partition, batch)
    if (sequence > (this.#retries.get(key)?.sequence ?? Infinity)) return
    this.#retries.delete(key)
    if (this.#retries.size < RETRIES_MAX)
      this.#retries.set(key, { sequence, endMs: this.#clock.monotonicMs() + EXPIRATION_MS })
  }

  onAppended({ id, name }: Topic, partition: number, bytes: Uint8Array): void {
    const batch = new BatchView(bytes)
    if (!batch.hasProducerId) return
    for (const topic of [id, name]) this.#retries.delete(toKey(topic, partition, batch))
  }

  /** Lowers a batch's `firstSequenceMax` to the sequence that its producer has yet to retry, if there is one. */
  limitFirstSequence(
    { id, name }: Topic,
    partition: number,
    bytes: Uint8Array,
    firstSequenceMax: number | undefined,
  ): number | undefined {
    if (this.isEmpty) return firstSequenceMax
    this.#expire()
    const batch = new BatchView(bytes)
    if (!batch.hasProducerId) return firstSequenceMax
    let limit = firstSequenceMax
    for (const topic of [id, name]) {
      const retry = this.#retries.get(toKey(topic, partition, batch))
      if (retry !== undefined) limit = Math.min(limit ?? Infinity, retry.sequence)
    }
    return limit
  }

  #expire(): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < this.#nextExpirationMs) return
    for (const [key, { endMs }] of this.#retries) {
      this.#nextExpirationMs = endMs
      if (endMs > nowMs) return
      this.#retries.delete(key)
    }
  }
}

function toKey(topic: string, partition: number, { producerId, producerEpoch }: BatchView): string {
  return `${producerId} ${producerEpoch} ${partition} ${topic}`
}
