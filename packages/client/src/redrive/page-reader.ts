import { type Clock, partitionNameOf, sleep, type TopicPartition, type Uuid } from '@samsa/base'
import {
  type ConsumedRecord,
  isRetriable,
  PartitionReader,
  type ProducerOptions,
  type ReadResult,
} from '../index.ts'
import { RedriveError } from './errors.ts'

const RETRY_MS = 100
const OFFSET_OUT_OF_RANGE = 1

/** A partition of one incarnation of a topic. */
export interface Source extends TopicPartition {
  readonly topicId: Uuid
}

export interface PageRecord extends ConsumedRecord {
  /** The compression codec of the record's batch. */
  readonly codec: number
}

export interface Page {
  readonly records: readonly PageRecord[]
  /** The offset after all that was read. Offsets below it without a record are deleted, aborted or markers. */
  readonly nextOffset: number
}

/** Reads committed records from any offset, one Fetch response at a time. */
export class PageReader {
  readonly #reader: PartitionReader
  readonly #clock: Clock
  readonly #timeoutMs: number

  constructor(options: ProducerOptions, timeoutMs: number) {
    this.#reader = new PartitionReader({ ...options, isolationLevel: 'read_committed' })
    this.#clock = options.clock
    this.#timeoutMs = timeoutMs
  }

  /** Returns the log start offset, the last stable offset and the high watermark. */
  async bounds(source: Source): Promise<{ start: number; stable: number; end: number }> {
    const [start] = await this.#reader.offsets([source], 'earliest')
    const [stable] = await this.#reader.offsets([source], 'latest')
    const [end] = await this.#reader.offsets([source], 'latest', 'read_uncommitted')
    return { start: start!, stable: stable!, end: end! }
  }

  /** Yields the records from `first` up to `end`, which must not be above the last stable offset. */
  async *readRange(source: Source, first: number, end: number): AsyncGenerator<Page, void> {
    for (let offset = first; offset < end;) {
      const { records, nextOffset } = await this.read(source, offset)
      offset = Math.min(nextOffset, end)
      yield { records: records.filter((it) => it.offset < end), nextOffset: offset }
    }
  }

  /** Reads from an offset below the last stable offset. The page always ends after it. Retries until the timeout. */
  async read(source: Source, offset: number): Promise<Page> {
    const deadlineMs = this.#clock.monotonicMs() + this.#timeoutMs
    for (;;) {
      let reason = 'its leader returned no records'
      try {
        const page = await this.#attempt(source, offset)
        if (page !== undefined && page.nextOffset > offset) return page
      } catch (error) {
        if (!isRetriable(error)) throw error
        reason = error.message.replace(/\.$/, '')
      }
      if (this.#clock.monotonicMs() >= deadlineMs) {
        throw new RedriveError(
          `timed out reading offset ${offset} of ${partitionNameOf(source)}: ${reason}. Run "samsa status" to check the cluster.`,
          'CLIENT_TIMED_OUT',
        )
      }
      await sleep(this.#clock, RETRY_MS)
      await this.#reader.describeTopics([source.topic])
    }
  }

  close(): void {
    this.#reader.close()
  }

  async #attempt(source: Source, offset: number): Promise<Page | undefined> {
    const leaderId = this.#reader.leaderOf(source)
    if (leaderId < 0) return undefined
    const { topic, partition, topicId } = source
    const target = { topic, partition, topicId, offset, lastEpoch: -1 }
    const [result] = await this.#reader.fetch(leaderId, [target], 0)
    if (result?.error === undefined) return result && toPage(source, result)
    if (result.error.errorCode !== OFFSET_OUT_OF_RANGE) throw result.error
    const [start] = await this.#reader.offsets([source], 'earliest')
    return { records: [], nextOffset: start! }
  }
}

function toPage(source: Source, result: Extract<ReadResult, { endOffset: number }>): Page {
  const records: PageRecord[] = []
  const batches = Array.from(result.batches(), ({ batch }) => ({
    end: batch.nextOffset,
    codec: batch.codec,
  }))
  let index = 0
  const { offset: nextOffset } = result.visit({
    onRecord: (record) => {
      while (index + 1 < batches.length && record.offset >= batches[index]!.end) index++
      return records.push({ ...record, codec: batches[index]!.codec }) > 0
    },
    onCorruptBatch: (offset, _, reason) => {
      throw new RedriveError(
        `${partitionNameOf(source)} has a corrupt batch at offset ${offset}: ${reason}`,
      )
    },
  })
  return { records, nextOffset }
}
