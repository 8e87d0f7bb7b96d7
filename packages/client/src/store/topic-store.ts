import type { Timer, TopicPartition } from '@samsa/base'
import { Admin } from '../admin/admin.ts'
import { valueOf } from '../admin/outcome.ts'
import type { ClusterOptions } from '../cluster/options.ts'
import { Consumer } from '../consumer/consumer.ts'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { ConsumerOptions } from '../consumer/options.ts'
import { ClientError } from '../errors.ts'
import type { RecordPosition } from '../producer/delivery.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import { Producer } from '../producer/producer.ts'

export type StoreRecord = Pick<ProducerRecord, 'key' | 'value'>

export interface TopicStoreOptions {
  readonly topic: string
  readonly admin: ClusterOptions
  readonly producer: ProducerOptions
  readonly consumer: ConsumerOptions
  /** Gets every committed record once, in the order of its partition. Must not throw. */
  replay(records: readonly ConsumedRecord[]): void
  /** Reading has failed, and is retried. */
  onError(error: unknown): void
}

interface Waiter {
  readonly ends: readonly (TopicPartition & { readonly offset: number })[]
  readonly timer: Timer
  resolve(): void
  reject(error: Error): void
}

const POLL_MS = 60_000
const RETRY_MS = 1000
const READ_MS_MAX = 120_000

/** State in a compacted topic. Only `replay` changes the state, so every replica of a service sees the same history. */
export class TopicStore {
  readonly #options: TopicStoreOptions
  readonly #admin: Admin
  readonly #consumer: Consumer
  readonly #producer: Producer
  readonly #waiters = new Set<Waiter>()
  /** The consumer's positions as of the last replay. */
  readonly #replayed = new Map<number, number>()
  #retry: Timer | undefined
  #isReading = false
  #isClosed = false

  constructor(options: TopicStoreOptions) {
    this.#options = options
    this.#admin = new Admin(options.admin)
    this.#producer = new Producer({
      ...options.producer,
      acks: -1,
      isIdempotent: true,
      lingerMs: 0,
    })
    this.#consumer = new Consumer({
      ...options.consumer,
      allowsTopicCreation: false,
      offsetReset: 'earliest',
      isolationLevel: 'read_committed',
      fetchWaitMsMax: 5000,
    })
  }

  /** Replays the topic, which must exist, and then follows it. May be called again after a failure. */
  async start(): Promise<void> {
    if (!this.#isReading) {
      await this.#consumer.assignTopics([this.#options.topic])
      this.#isReading = true
      void this.#read()
    }
    await this.readToEnd()
  }

  /**
   * Resolves once all earlier writes are replayed. It waits for open transactions, because they hide the committed
   * records behind them.
   */
  async readToEnd(): Promise<void> {
    await this.readToEndOffsets()
  }

  /** Like `readToEnd`, and resolves with the partitions' end offsets. */
  async readToEndOffsets(): Promise<readonly number[]> {
    const partitions = this.#consumer.assignment
    const queries = partitions.map((partition) => ({ ...partition, at: 'latest' as const }))
    const found = await this.#admin.listOffsets(queries, 'read_uncommitted')
    const ends = found.map((outcome) => valueOf(outcome).offset)
    await this.#waitFor(partitions.map((partition, at) => ({ ...partition, offset: ends[at]! })))
    return ends
  }

  /** Resolves once the records are replayed. With a transactional producer, they are written in one transaction. */
  async write(records: readonly StoreRecord[], transactional?: Producer): Promise<void> {
    const { topic } = this.#options
    const batch = records.map((record) => ({ ...record, topic }))
    let positions: readonly RecordPosition[]
    if (transactional === undefined) positions = await this.#producer.sendAll(batch)
    else {
      transactional.beginTransaction()
      positions = await transactional.sendAll(batch)
      await transactional.commitTransaction()
    }
    await this.#waitFor(
      positions.map(({ partition, offset }) => ({ topic, partition, offset: offset + 1 })),
    )
  }

  /** Rejects the pending reads and writes. */
  close(): void {
    this.#isClosed = true
    this.#retry?.cancel()
    this.#consumer.abort()
    this.#producer.abort()
    this.#admin.close()
    this.#settle()
  }

  async #read(): Promise<void> {
    // A transaction marker moves the position without a record, which only this callback sees.
    const onChange = (): boolean => {
      this.#notePositions()
      return false
    }
    try {
      while (!this.#isClosed) {
        const records = await this.#consumer.poll(POLL_MS, onChange)
        if (records.length > 0) this.#options.replay(records)
        this.#notePositions()
      }
    } catch (error) {
      if (this.#isClosed) return
      this.#options.onError(error)
      // A seek clears a partition's error.
      for (const partition of this.#consumer.failed) {
        this.#consumer.seek(partition, this.#replayed.get(partition.partition) ?? 0)
      }
      this.#retry = this.#options.admin.clock.setTimer(RETRY_MS, () => void this.#read())
    }
  }

  #notePositions(): void {
    for (const partition of this.#consumer.assignment) {
      const position = this.#consumer.position(partition)
      if (position >= 0) this.#replayed.set(partition.partition, position)
    }
    this.#settle()
  }

  #waitFor(ends: Waiter['ends']): Promise<void> {
    const { admin, topic } = this.#options
    return new Promise((resolve, reject) => {
      const timer = admin.clock.setTimer(READ_MS_MAX, () => {
        this.#waiters.delete(waiter)
        const message = `topic ${topic} was not read to its end within ${READ_MS_MAX} ms. Check that its partitions are online and have no hanging transaction.`
        reject(new ClientError('CLIENT_TIMED_OUT', message))
      })
      const waiter = { ends, timer, resolve, reject }
      this.#waiters.add(waiter)
      this.#settle()
    })
  }

  #settle(): void {
    for (const waiter of this.#waiters) {
      const isDone = waiter.ends.every(
        (end) => (this.#replayed.get(end.partition) ?? 0) >= end.offset,
      )
      if (!isDone && !this.#isClosed) continue
      this.#waiters.delete(waiter)
      waiter.timer.cancel()
      if (isDone) waiter.resolve()
      else waiter.reject(new ClientError('CLIENT_CLOSED', 'the store is closed.'))
    }
  }
}
