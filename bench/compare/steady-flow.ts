import type { ClientConnection } from '@samsa/client'
import {
  BatchWalker,
  buildBatch,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import { newBatchTools } from '../micro/batch-tools.ts'
import { connectTo } from '../starts/served-topic.ts'

/** API versions that both brokers support and that identify topics by name. */
const PRODUCE_VERSION = 9
const FETCH_VERSION = 12
const INTERVAL_MS = 4
const RECORD_BYTES = 100
/** Default fetch settings of the Java consumer. */
const FETCH_WAIT_MS = 500
const FETCH_BYTES_MAX = 1_048_576

/** The end-to-end latency of one record, from producer to consumer. */
export interface Arrival {
  /** The time of sending, from `performance.now()`. */
  readonly sentMs: number
  readonly tookMs: number
}

/**
 * Measures end-to-end latency on an empty single-partition topic. A producer sends a record every few milliseconds
 * without waiting for responses, and a consumer long-polls for the records on a second connection.
 */
export class SteadyFlow {
  readonly #topic: string
  readonly #producer: ClientConnection
  readonly #consumer: ClientConnection
  readonly #batch: Uint8Array
  /**
   * The send time of each record, indexed by offset. There is one producer on one connection, so send order is
   * offset order.
   */
  readonly #sentMs: number[]
  #arrivals: Arrival[]
  #offset: number

  private constructor(topic: string, producer: ClientConnection, consumer: ClientConnection) {
    this.#topic = topic
    this.#producer = producer
    this.#consumer = consumer
    const record = { key: null, value: Buffer.alloc(RECORD_BYTES, 'x'), timestamp: Date.now() }
    this.#batch = buildBatch(newBatchTools(), {}, [record])
    this.#sentMs = []
    this.#arrivals = []
    this.#offset = 0
  }

  static async open(port: number, topic: string): Promise<SteadyFlow> {
    return new SteadyFlow(topic, await connectTo(port), await connectTo(port))
  }

  /** Sends records until the callback completes. Resolves when the consumer has received the last one. */
  async while<Result>(
    during: () => Promise<Result>,
  ): Promise<{ readonly result: Result; readonly arrivals: readonly Arrival[] }> {
    this.#arrivals = []
    const pendingSends: Promise<void>[] = []
    let isSending = true
    const timer = setInterval(() => {
      const pendingSend = this.#send()
      // Avoid an unhandled rejection. The `Promise.all` below reports the error.
      pendingSend.catch(() => undefined)
      pendingSends.push(pendingSend)
    }, INTERVAL_MS)
    const consuming = this.#consumeWhile(() => isSending || this.#offset < this.#sentMs.length)
    consuming.catch(() => undefined)
    try {
      const result = await during()
      clearInterval(timer)
      await Promise.all(pendingSends)
      isSending = false
      await consuming
      return { result, arrivals: this.#arrivals }
    } finally {
      clearInterval(timer)
    }
  }

  close(): void {
    this.#producer.close()
    this.#consumer.close()
  }

  async #send(): Promise<void> {
    this.#sentMs.push(performance.now())
    const partition = produceRequestTopicPartition({ index: 0, records: recordsOf(this.#batch) })
    const topicData = [produceRequestTopic({ name: this.#topic, partitionData: [partition] })]
    const request = produceRequest({ acks: 1, timeoutMs: 60_000, topicData })
    const { responses } = await this.#producer.send(produceApi, PRODUCE_VERSION, request)
    const errorCode = responses[0]?.partitionResponses[0]?.errorCode
    if (errorCode !== 0) throw new Error(`Produce failed with error code ${errorCode}`)
  }

  async #consumeWhile(isWanted: () => boolean): Promise<void> {
    while (isWanted()) {
      const partition = fetchRequestTopicPartition({
        partition: 0,
        fetchOffset: this.#offset,
        partitionMaxBytes: FETCH_BYTES_MAX,
      })
      const topics = [fetchRequestTopic({ topic: this.#topic, partitions: [partition] })]
      const request = fetchRequest({
        maxWaitMs: FETCH_WAIT_MS,
        minBytes: 1,
        maxBytes: FETCH_BYTES_MAX,
        topics,
      })
      const response = await this.#consumer.send(fetchApi, FETCH_VERSION, request)
      const nowMs = performance.now()
      const found = response.responses[0]?.partitions[0]
      if (found?.errorCode !== 0)
        throw new Error(`Fetch failed with error code ${found?.errorCode}`)
      for (const piece of found.records?.pieces ?? []) {
        const walker = new BatchWalker(piece)
        while (walker.next()) this.#arrive(walker.batch.nextOffset, nowMs)
      }
    }
  }

  #arrive(nextOffset: number, nowMs: number): void {
    for (; this.#offset < nextOffset; this.#offset++) {
      const sentMs = this.#sentMs[this.#offset]!
      this.#arrivals.push({ sentMs, tookMs: nowMs - sentMs })
    }
  }
}
