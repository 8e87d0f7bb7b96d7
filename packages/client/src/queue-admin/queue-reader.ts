import { partitionName } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { TopicDescription } from '../admin/topics.ts'
import { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import { PartitionReader } from '../consumer/partition-reader.ts'
import { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import { DelayProgress } from '../queue/delay-progress.ts'
import { fetchPage } from '../queue/delay-topic.ts'
import { ifExists } from '../queue/queue-topics.ts'

/** The offsets of a partition from `start` up to `end`. */
export interface OffsetRange {
  readonly topic: TopicDescription
  readonly partition: number
  readonly start: number
  readonly end: number
}

/** How far workers have moved the jobs of a delay topic. */
export interface Moves {
  /** The first offset that has not been moved, for each level. */
  readonly offsets: readonly number[]
  /** The jobs that are due after this time are still in the topic. */
  readonly untilMs: number
}

interface Page {
  readonly records: readonly ConsumedRecord[]
  readonly nextOffset: number
}

/** Reads a queue's topics while workers trim them and leaders change. It never creates a topic. */
export class QueueReader {
  readonly cluster: Cluster
  readonly #reader: PartitionReader

  constructor(options: ProducerOptions) {
    this.cluster = new Cluster({ ...options, allowsTopicCreation: false })
    this.#reader = new PartitionReader(options)
  }

  /** Returns the log start offset and high watermark of every partition, for the topics that exist. */
  async listRanges(names: readonly string[]): Promise<ReadonlyMap<string, readonly OffsetRange[]>> {
    const outcomes = await this.#reader.describeTopics(names)
    const partitions = names
      .flatMap((name) => ifExists(outcomes.get(name)!) ?? [])
      .flatMap((topic) => topic.partitions.map(({ partition }) => ({ topic, partition })))
    const named = partitions.map(({ topic, partition }) => ({ topic: topic.name, partition }))
    const starts = await this.#reader.offsets(named, 'earliest')
    const ends = await this.#reader.offsets(named, 'latest')
    const ranges = partitions.map((it, index) => ({
      ...it,
      start: starts[index]!,
      end: ends[index]!,
    }))
    return Map.groupBy(ranges, ({ topic }) => topic.name)
  }

  readMoves(topic: TopicDescription): Promise<Moves> {
    return this.#retry(topic, async () => {
      try {
        const progress = await DelayProgress.load(this.#reader, this.cluster.settings.clock, topic)
        const offsets = progress.positions.map(([offset]) => offset)
        return { offsets, untilMs: progress.writtenMs }
      } catch (error) {
        throw isOutOfRange(error) ? new ClientError('CLIENT_TIMED_OUT', error.message) : error
      }
    })
  }

  /** Yields the records of a range, one Fetch response at a time. */
  async *readRange(range: OffsetRange): AsyncGenerator<Page, void> {
    for (let { start } = range; start < range.end;) {
      const page = await this.readPage({ ...range, start })
      start = page.nextOffset
      yield page
    }
  }

  /** Yields the records at these ascending offsets, one Fetch response at a time. */
  async *readOffsets(
    range: OffsetRange,
    offsets: readonly number[],
  ): AsyncGenerator<readonly ConsumedRecord[], void> {
    for (let next = 0; next < offsets.length && offsets[next]! < range.end;) {
      const page = await this.readPage({ ...range, start: offsets[next]! })
      const wanted = new Set<number>()
      while (next < offsets.length && offsets[next]! < page.nextOffset) wanted.add(offsets[next++]!)
      yield page.records.filter((record) => wanted.has(record.offset))
    }
  }

  /** Reads the first records of a range that is not empty. The page always ends after the range's start. */
  readPage({ topic, partition, start, end }: OffsetRange): Promise<Page> {
    const skipTrimmed = async (error: unknown): Promise<Page> => {
      if (!isOutOfRange(error)) throw error
      const [logStart] = await this.#reader.offsets([{ topic: topic.name, partition }], 'earliest')
      return { records: [], nextOffset: logStart! }
    }
    return this.#retry(topic, async () => {
      const page = await fetchPage(this.#reader, topic, partition, start).catch(skipTrimmed)
      const records = page.records.filter(({ offset }) => offset < end)
      if (page.nextOffset > start) return { records, nextOffset: Math.min(page.nextOffset, end) }
      const message = `the leader of ${partitionName(topic.name, partition)} returned no records at offset ${start}.`
      throw new ClientError('CLIENT_TIMED_OUT', message)
    })
  }

  close(): void {
    this.cluster.close()
    this.#reader.close()
  }

  #retry<Value>({ name }: TopicDescription, attempt: () => Promise<Value>): Promise<Value> {
    let attempts = 0
    return withRetries(`Fetch for ${name}`, this.cluster.settings, async () => {
      if (attempts++ > 0) await this.#reader.describeTopics([name])
      return attempt()
    })
  }
}

function isOutOfRange(error: unknown): error is ClientError {
  return error instanceof ClientError && error.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE
}
