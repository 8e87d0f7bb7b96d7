import { messageOf } from '@samsa/base'
import { type Admin, type ConsumedRecord, ensureCompactedTopic, TopicStore } from '@samsa/client'
import type { ServiceContext } from '@samsa/service'
import { BalancerError } from '../balancer-error.ts'
import type { ExecutorConfig } from '../config/balancer-config.ts'

export interface StateEntry<Value> {
  readonly value: Value
  /** When this process consumed the record, by the monotonic clock. Other balancers' leases are timed from then. */
  readonly readAtMs: number
}

/** Small segments let compaction remove the records of finished executions. */
const SEGMENT_BYTES = 16 * 1024 * 1024

/** The state topic: JSON values by key in one compacted partition, which all balancers of a cluster read. */
export class SharedState {
  /** Why the last read or write of the balancer's state topic failed, or undefined if it succeeded. */
  problem: string | undefined = undefined
  readonly #context: Pick<ServiceContext, 'doors' | 'kafka'>
  readonly #admin: Admin
  readonly #config: ExecutorConfig
  #entries = new Map<string, StateEntry<unknown>>()
  #store: TopicStore | undefined
  #opening: Promise<TopicStore> | undefined
  #wasRead = false
  #isClosed = false

  constructor(
    context: Pick<ServiceContext, 'doors' | 'kafka'>,
    admin: Admin,
    config: ExecutorConfig,
  ) {
    this.#context = context
    this.#admin = admin
    this.#config = config
  }

  /** Whether the state topic has been read to its end once. Until then, every key seems to be absent. */
  get wasRead(): boolean {
    return this.#wasRead
  }

  /** Returns the state topic's entries whose keys start with `prefix`. The returned keys have the prefix removed. */
  list<Value>(prefix: string): ReadonlyMap<string, StateEntry<Value>> {
    return new Map(
      this.#entries
        .entries()
        .filter(([key]) => key.startsWith(prefix))
        .map(([key, entry]) => [key.slice(prefix.length), entry as StateEntry<Value>]),
    )
  }

  /** Creates the state topic if needed and reads it, unless it is open already. Rejects with `BalancerError`. */
  async open(): Promise<void> {
    await this.#use(() => Promise.resolve())
  }

  async readToEnd(): Promise<void> {
    await this.#use((store) => store.readToEnd())
  }

  /** Writes to the state topic, and resolves once the records are consumed back. A null value deletes its key. */
  async write(values: Iterable<readonly [key: string, value: unknown]>): Promise<void> {
    const records = [...values].map(([key, value]) => ({
      key,
      value: value === null ? null : JSON.stringify(value),
    }))
    if (records.length > 0) await this.#use((store) => store.write(records))
  }

  /** Drops the pending writes. The next access reads the state topic again, and creates it if it was deleted. */
  reset(): void {
    this.#store?.close()
    this.#store = undefined
    this.#opening = undefined
  }

  close(): void {
    this.#isClosed = true
    this.reset()
  }

  async #use(action: (store: TopicStore) => Promise<void>): Promise<void> {
    const opening = (this.#opening ??= this.#load())
    try {
      await action(await opening)
      this.problem = undefined
    } catch (error) {
      if (opening === this.#opening) this.reset()
      this.problem = `Executions need the topic ${this.#config.topic}: ${messageOf(error)}`
      throw new BalancerError('other', this.problem)
    }
  }

  async #load(): Promise<TopicStore> {
    const { topic, replicationFactor } = this.#config
    const { brokers } = await this.#admin.describeCluster({ includesFenced: true })
    const factor = Math.min(replicationFactor, brokers.length)
    const partitions = await ensureCompactedTopic(this.#admin, {
      name: topic,
      partitions: 1,
      replicationFactor: factor,
      // Keep min ISR below the replication factor, so that self-healing can save its state while a broker is down.
      configs: {
        'min.insync.replicas': String(Math.max(1, factor - 1)),
        'segment.bytes': String(SEGMENT_BYTES),
      },
    })
    if (partitions !== 1) throw new Error(`it has ${partitions} partitions, but must have one.`)
    if (this.#isClosed) throw new Error('the balancer is stopping.')
    const { admin, producer, consumer } = this.#context.kafka
    const entries = new Map<string, StateEntry<unknown>>()
    let lastOffset = -1
    const store: TopicStore = new TopicStore({
      topic,
      admin,
      consumer,
      producer: { ...producer, allowsTopicCreation: false },
      replay: (records) => {
        for (const record of records) {
          // The consumer reports no error if the state topic is recreated, so detect it by offsets that start over.
          if (record.offset <= lastOffset) entries.clear()
          lastOffset = record.offset
          this.#replay(entries, record)
        }
      },
      onError: () => void (store === this.#store && this.reset()),
    })
    this.#store?.close()
    this.#store = store
    await store.start()
    this.#entries = entries
    this.#wasRead = true
    return store
  }

  #replay(entries: Map<string, StateEntry<unknown>>, record: ConsumedRecord): void {
    const decoder = new TextDecoder()
    const key = decoder.decode(record.key ?? undefined)
    if (record.value === null) return void entries.delete(key)
    try {
      const value: unknown = JSON.parse(decoder.decode(record.value))
      if (value !== null)
        entries.set(key, { value, readAtMs: this.#context.doors.clock.monotonicMs() })
    } catch (error) {
      // Ignore a record in the state topic that is not JSON, because another program must have written it.
      if (!(error instanceof SyntaxError)) throw error
    }
  }
}
