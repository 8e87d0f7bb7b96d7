import { SerialQueue, toBuffer, type Uuid } from '@samsa/base'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { OffsetRange, QueueReader } from './queue-reader.ts'

/** A job takes about 100 bytes in the index. */
const JOBS_MAX = 1_000_000
/** Compaction removes a tombstone after a day by default, so an index that is not refreshed could miss it. */
const IDLE_MS_MAX = 3_600_000

/**
 * Knows which records in a topic of failed jobs have no tombstone. It keeps their keys and offsets, but not the jobs,
 * and a refresh reads only the new records. If there are too many jobs, it has the oldest.
 */
export class FailedIndex {
  readonly #reader: QueueReader
  readonly #name: string
  readonly #jobsMax: number
  readonly #offsetsByKey = new Map<string, number>()
  #range: OffsetRange | undefined = undefined
  #nextOffset = 0
  /** The offset of the first job that did not fit. */
  #skippedOffset: number | undefined = undefined
  #refreshedMs: number
  readonly #refreshes = new SerialQueue()

  constructor(reader: QueueReader, name: string, jobsMax: number = JOBS_MAX) {
    this.#reader = reader
    this.#name = name
    this.#jobsMax = jobsMax
    this.#refreshedMs = reader.cluster.settings.clock.wallMs()
  }

  get count(): number {
    return this.#offsetsByKey.size
  }

  get isPartial(): boolean {
    return this.#skippedOffset !== undefined
  }

  /** Undefined if the topic does not exist. */
  get topicId(): Uuid | undefined {
    return this.#range?.topic.topicId
  }

  /** An expired index must be replaced. The wall clock also counts the time for which the machine was suspended. */
  get isExpired(): boolean {
    return this.#reader.cluster.settings.clock.wallMs() - this.#refreshedMs > IDLE_MS_MAX
  }

  get endOffset(): number {
    return this.#nextOffset
  }

  /** The offsets are ascending, because that is the order in which they were added. */
  listOffsets(beforeOffset: number = Infinity): readonly number[] {
    return [...this.#offsetsByKey.values()].filter((offset) => offset < beforeOffset)
  }

  has({ key, offset }: ConsumedRecord): boolean {
    return key !== null && this.#offsetsByKey.get(toIndexKey(key)) === offset
  }

  /** Reads everything that was written before this call. */
  refresh(): Promise<void> {
    return this.#refreshes.run(() => this.#refresh())
  }

  /** Yields the jobs at these ascending offsets that are still failed, one Fetch response at a time. */
  async *read(offsets: readonly number[]): AsyncGenerator<readonly ConsumedRecord[], void> {
    if (this.#range === undefined) return
    for await (const records of this.#reader.readOffsets(this.#range, offsets))
      yield records.filter((record) => this.has(record))
  }

  async #refresh(): Promise<void> {
    const range = (await this.#reader.listRanges([this.#name])).get(this.#name)?.[0]
    const isSameLog =
      range !== undefined &&
      range.topic.topicId === this.topicId &&
      range.start === this.#range?.start &&
      range.end >= this.#nextOffset
    if (!isSameLog) {
      this.#offsetsByKey.clear()
      this.#nextOffset = range?.start ?? 0
      this.#skippedOffset = undefined
    }
    this.#range = range
    if (range !== undefined) await this.#readToEnd(range)
    this.#refreshedMs = this.#reader.cluster.settings.clock.wallMs()
  }

  async #readToEnd(range: OffsetRange): Promise<void> {
    for (;;) {
      for await (const page of this.#reader.readRange({ ...range, start: this.#nextOffset })) {
        for (const record of page.records) this.#replay(record)
        this.#nextOffset = page.nextOffset
      }
      // Adding the skipped jobs means reading the rest of the topic again, so that waits until many of them fit.
      if (this.#skippedOffset === undefined || this.count > this.#jobsMax / 2) return
      this.#nextOffset = this.#skippedOffset
      this.#skippedOffset = undefined
    }
  }

  #replay({ key, value, offset }: ConsumedRecord): void {
    if (key === null) return
    const indexKey = toIndexKey(key)
    this.#offsetsByKey.delete(indexKey)
    if (value === null) return
    if (this.count >= this.#jobsMax) this.#skippedOffset ??= offset
    if (!this.isPartial) this.#offsetsByKey.set(indexKey, offset)
  }
}

const toIndexKey = (key: Uint8Array): string => toBuffer(key).toString('latin1')
