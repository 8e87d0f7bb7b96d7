import {
  BrokerError,
  type Clock,
  type Logger,
  partitionNameOf,
  type TopicPartition,
} from '@samsa/base'
import {
  ClientError,
  type ConsumedRecord,
  type Consumer,
  type OffsetToCommit,
  type RebalanceListener,
  type TopicPattern,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { BridgeError } from '../bridge-error.ts'
import { embeddedFormats } from '../formats/embedded-format.ts'
import type { Caller } from '../kafka/kafka-clients.ts'
import type { ClientStats } from '../metrics/client-stats.ts'
import { buildPage, buildSchemaPage, type Page } from './build-page.ts'
import type { InstanceOptions } from './instance-options.ts'

/** The maximum number of HTTP requests queued for one consumer instance, including the running one. */
const QUEUED_MAX = 32
/** How often a long poll checks whether its HTTP client has disconnected. */
const POLL_SLICE_MS = 250

export interface PollRequest {
  readonly timeoutMs: number
  readonly bytesMax: number
  isCancelled(): boolean
}

export interface PollResult {
  readonly content: Page['content']
  /** Reports whether the poll response was sent. Must be called once: the consumer instance is blocked until then. */
  readonly confirm: (isDelivered: boolean) => void
}

export interface InstanceParts {
  readonly consumer: Consumer
  readonly options: InstanceOptions
  readonly stats: ClientStats
  readonly logger: Logger
  /** The caller of the latest request. The consumer's new connections use these credentials. */
  readonly latest: { caller: Caller }
}

export const instanceNotFound = (): BridgeError =>
  new BridgeError('notFound', 'The specified consumer instance was not found.')

export const exclusiveSubscriptions = (): BridgeError =>
  new BridgeError(
    'conflict',
    'Subscriptions to topics, partitions, and patterns are mutually exclusive.',
  )

/**
 * A Kafka consumer that a client drives with requests, which run one at a time. Between requests the consumer's
 * positions follow the last records that were delivered, so committing them never skips a record.
 */
export class ConsumerInstance {
  readonly format: InstanceOptions['format']
  readonly stats: ClientStats
  readonly #parts: InstanceParts
  readonly #consumer: Consumer
  readonly #clock: Clock
  #mode: 'none' | 'subscribed' | 'assigned' = 'none'
  /** A manual assignment that is deferred to the next poll or seek, because applying it can auto-create topics. */
  #newAssignment: readonly TopicPartition[] | undefined
  #lastRequest: Promise<unknown> = Promise.resolve()
  #queued = 0
  #usedAtMs: number
  #committedAtMs: number
  /**
   * Whether the HTTP client has ever requested a seek. If so, the auto-commit on close may lower the group's committed
   * offsets, because the client may have rewound on purpose.
   */
  #hasSought = false
  /** The automatic commit in flight. Later commits wait for it, so that a retry cannot overwrite them. */
  #committing: Promise<void> | undefined
  #isClosed = false
  #isInterrupted = false

  constructor(parts: InstanceParts) {
    this.format = parts.options.format
    this.stats = parts.stats
    this.#parts = parts
    this.#consumer = parts.consumer
    this.#clock = parts.options.consumer.clock
    this.#usedAtMs = this.#committedAtMs = this.#clock.monotonicMs()
  }

  /** The time since the consumer instance finished its last request; 0 during a request. */
  get idleMs(): number {
    return this.#queued > 0 ? 0 : this.#clock.monotonicMs() - this.#usedAtMs
  }

  /** Makes the consumer's new connections use its owner's latest credentials, such as a refreshed token. */
  actFor(caller: Caller): void {
    this.#parts.latest.caller = caller
  }

  /** Replaces the subscription. An empty list unsubscribes. */
  subscribe(topics: readonly string[] | TopicPattern): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#mode === 'assigned') throw exclusiveSubscriptions()
      if ('length' in topics && topics.length === 0) return this.#release()
      this.#consumer.subscribe(topics, this.#rebalanceListener())
      this.#mode = 'subscribed'
    })
  }

  /** Replaces the assignment. An empty list unsubscribes. */
  assign(partitions: readonly TopicPartition[]): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#mode === 'subscribed') throw exclusiveSubscriptions()
      if (partitions.length === 0) return this.#release()
      this.#newAssignment = [...byName(partitions).values()]
      this.#mode = 'assigned'
    })
  }

  unsubscribe(): Promise<void> {
    return this.#enqueue(() => this.#release())
  }

  assignment(): Promise<readonly TopicPartition[]> {
    return this.#enqueue(async () => this.#newAssignment ?? this.#consumer.assignment)
  }

  /** Throws `BridgeError` if the instance has neither a subscription nor an assignment. */
  ensureSubscribed(): void {
    if (this.#mode !== 'none') return
    const message = 'Consumer is not subscribed to any topics or assigned any partitions'
    throw new BridgeError('conflict', message)
  }

  poll(request: PollRequest): Promise<PollResult> {
    return new Promise((resolve, reject) => {
      this.#enqueue(async () => {
        const records = await this.#fetch(request)
        let delivered = 0
        try {
          const format = embeddedFormats.find((each) => each === this.format)
          const { content, count } =
            format === undefined
              ? await buildSchemaPage(records, this.#parts.options.schemaRecords!, request.bytesMax)
              : buildPage(records, format, request.bytesMax)
          if (await new Promise((confirm) => resolve({ content, confirm }))) delivered = count
          if (delivered > 0 && content instanceof BridgeError) {
            this.#parts.logger.log('warn', 'skipped a record', { reason: content.message })
          } else for (const record of records.slice(0, delivered)) this.stats.countRecord(record)
        } finally {
          this.#consumer.putBack(records.slice(delivered))
        }
      }).catch(reject)
    })
  }

  /** Commits the offsets from the HTTP request or, without any, the positions after the last delivered records. */
  commit(offsets: readonly OffsetToCommit[] | undefined): Promise<void> {
    return this.#enqueue(async () => {
      if (offsets !== undefined) await this.#parts.latest.caller.clients.topics.ensureExist(offsets)
      await this.#committing
      await this.#consumer.commit(offsets)
    })
  }

  seek(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.#enqueue(async () => {
      await this.#ensureAssigned(offsets)
      this.#hasSought = true
      for (const target of offsets) this.#consumer.seek(target, target.offset)
    })
  }

  /** Seeks to the beginning or end of partitions (all assigned ones if none is given), lazily at the next poll. */
  seekTo(side: 'beginning' | 'end', partitions: readonly TopicPartition[]): Promise<void> {
    return this.#enqueue(async () => {
      await this.#ensureAssigned(partitions)
      this.#hasSought = true
      for (const partition of partitions.length > 0 ? partitions : this.#consumer.assignment) {
        if (side === 'end') this.#consumer.seekToEnd(partition)
        else this.#consumer.seekToBeginning(partition)
      }
    })
  }

  /** Interrupts polls, finishes the queued requests and leaves the consumer group. Later requests are rejected. */
  close(): Promise<void> {
    this.#isClosed = true
    this.interrupt()
    return this.#lastRequest.then(async () => {
      await this.#dropSuperseded().then(
        () => this.#commitAutomatically(),
        (error: Error) =>
          this.#parts.logger.log('warn', 'automatic offset commit failed', {
            reason: error.message,
          }),
      )
      await this.#consumer.close()
    })
  }

  /** Makes the current poll and all later polls return early instead of waiting for their timeout. */
  interrupt(): void {
    this.#isInterrupted = true
  }

  /** Closes the connections without leaving the group, which fails the requests in flight. */
  abort(): void {
    this.#consumer.abort()
  }

  #enqueue<Value>(run: () => Promise<Value>): Promise<Value> {
    if (this.#isClosed) return Promise.reject(instanceNotFound())
    if (this.#queued >= QUEUED_MAX) {
      const message = `${QUEUED_MAX} requests are waiting for this consumer instance. Send one at a time.`
      return Promise.reject(new BridgeError('tooMany', message))
    }
    this.#queued++
    const result = this.#lastRequest.then(run).finally(() => {
      this.#queued--
      this.#usedAtMs = this.#clock.monotonicMs()
      this.stats.assignedPartitions = this.#consumer.assignment.length
    })
    this.#lastRequest = result.catch(() => {})
    return result
  }

  async #fetch(request: PollRequest): Promise<readonly ConsumedRecord[]> {
    this.ensureSubscribed()
    await this.#applyAssignment()
    const startMs = this.#clock.monotonicMs()
    for (let nowMs = startMs; ;) {
      const isDue = nowMs - this.#committedAtMs >= this.#parts.options.commitIntervalMs
      if (isDue && this.#committing === undefined) this.#startAutomaticCommit()
      const leftMs = Math.max(0, startMs + request.timeoutMs - nowMs)
      const records = await this.#pollConsumer(Math.min(leftMs, POLL_SLICE_MS))
      this.stats.polls.add(this.#clock.monotonicMs() - nowMs)
      nowMs = this.#clock.monotonicMs()
      const isOver = leftMs <= POLL_SLICE_MS || this.#isInterrupted || request.isCancelled()
      if (records.length > 0 || isOver) return records
    }
  }

  async #pollConsumer(waitMs: number): Promise<readonly ConsumedRecord[]> {
    const consumer = this.#consumer
    try {
      return await consumer.poll(waitMs)
    } catch (error) {
      const [partition] = consumer.failed
      if (partition === undefined || !(error instanceof BrokerError)) throw error
      const position = consumer.position(partition)
      if (!(error instanceof ClientError)) {
        const what = `Cannot read ${partitionNameOf(partition)} at offset ${position}: ${error.message}`
        throw new BridgeError('corrupt', `${what} To skip the batch, seek to a later offset.`)
      }
      // After TOPIC_AUTHORIZATION_FAILED, the consumer throws the same error on every poll until a seek. Seeking to the
      // current position makes it fetch again, which succeeds once the user has been granted access.
      if (error.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        for (const one of consumer.failed) {
          if (consumer.position(one) >= 0) consumer.seek(one, consumer.position(one))
        }
      }
      throw error
    }
  }

  /** Applies a pending manual assignment. Partitions that stay assigned keep their positions. */
  async #applyAssignment(): Promise<void> {
    const partitions = this.#newAssignment
    if (partitions === undefined) return
    await this.#commitAutomatically()
    this.#resetByDuration(await this.#consumer.changeAssignment(partitions))
    this.#newAssignment = undefined
  }

  async #ensureAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#applyAssignment()
    const assigned = byName(this.#consumer.assignment)
    const missing = partitions.map(partitionNameOf).find((name) => !assigned.has(name))
    if (missing === undefined) return
    throw new BridgeError('notFound', `No current assignment for partition ${missing}`)
  }

  async #release(): Promise<void> {
    await this.#commitAutomatically()
    await this.#consumer.assign([])
    this.#newAssignment = undefined
    this.#mode = 'none'
  }

  #rebalanceListener(): RebalanceListener {
    return {
      onRevoked: () => this.#commitAutomatically(),
      onLost: () => {},
      onAssigned: (partitions) => this.#resetByDuration(partitions),
    }
  }

  #resetByDuration(partitions: readonly TopicPartition[]): void {
    const { resetAgeMs } = this.#parts.options
    if (resetAgeMs === undefined) return
    const timestampMs = Math.max(0, this.#clock.wallMs() - resetAgeMs)
    for (const partition of partitions) {
      if (this.#consumer.position(partition) < 0) this.#consumer.seekToTime(partition, timestampMs)
    }
  }

  /**
   * Unassigns partitions whose committed offset is ahead of this consumer, so that its last auto-commit does not rewind
   * the group. The coordinator does not fence a stale consumer that uses manual assignment.
   */
  async #dropSuperseded(): Promise<void> {
    const consumer = this.#consumer
    if (this.#mode !== 'assigned' || this.#hasSought || !this.#parts.options.commitsAutomatically)
      return
    const partitions = consumer.assignment.filter((each) => consumer.position(each) >= 0)
    const committed = await consumer.committed(partitions)
    const kept = partitions.filter((each, index) => committed[index]! <= consumer.position(each))
    if (kept.length < partitions.length) await consumer.changeAssignment(kept)
  }

  /** Commits the positions if auto-commit is on. Never rejects. */
  async #commitAutomatically(): Promise<void> {
    await this.#committing
    this.#startAutomaticCommit()
    await this.#committing
  }

  #startAutomaticCommit(): void {
    if (!this.#parts.options.commitsAutomatically) return
    this.#committedAtMs = this.#clock.monotonicMs()
    this.#committing = this.#consumer
      .commit()
      .catch((error: Error) => {
        this.#parts.logger.log('warn', 'automatic offset commit failed', { reason: error.message })
      })
      .finally(() => (this.#committing = undefined))
  }
}

function byName(partitions: readonly TopicPartition[]): ReadonlyMap<string, TopicPartition> {
  return new Map(partitions.map((partition) => [partitionNameOf(partition), partition]))
}
