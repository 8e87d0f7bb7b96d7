/**
 * The last partition of a delay topic stores how far each level has been moved, and gives one worker at a time the lock
 * for a move. Committed offsets could not do that: they expire, and a consumer group stalls while a member hangs.
 *
 * | entry | meaning |
 * | --- | --- |
 * | `lock` | Granted if it is stored at `offset`, so that its writer had read all earlier entries. Sets the positions |
 * | `renew` | The holder is still moving jobs |
 * | `unlock` | The jobs below its positions have been moved. That is also true if the writer's lock had expired |
 *
 * The lock only prevents duplicates. No job is lost without it, because positions follow acknowledged writes.
 */
import { type Clock, tryParseObject } from '@samsa/base'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { PartitionReader } from '../consumer/partition-reader.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import { type DelayTopic, fetchPage, LEVEL_WAITS_MS, PROGRESS_PARTITION } from './delay-topic.ts'
import { isWhole, textOf } from './job-record.ts'

export const MOVE_LOCK_MS = 10_000
/** Every entry has all positions that its writer knew, so the last entries are enough. */
const LOADED_ENTRIES_MAX = 200

interface Entry {
  readonly type: 'lock' | 'renew' | 'unlock'
  /** Positions mean nothing in a recreated or mirrored topic. */
  readonly topicId: string
  readonly workerId: string
  readonly offset: number
  readonly positions: readonly number[]
}

export class DelayProgress {
  readonly topic: DelayTopic
  /** For each level, the first offset that has not been moved. */
  positions: readonly number[] = LEVEL_WAITS_MS.map(() => 0)
  /** The worker that was granted the last lock. */
  workerId: string | undefined = undefined
  /** The records since the last lock that are no entries. */
  malformed: ConsumedRecord[] = []
  nextOffset: number
  readonly #reader: PartitionReader
  readonly #clock: Clock
  /** On the monotonic clock. */
  #lockEndMs = -Infinity

  private constructor(reader: PartitionReader, clock: Clock, topic: DelayTopic, offset: number) {
    this.#reader = reader
    this.#clock = clock
    this.topic = topic
    this.nextOffset = offset
  }

  /** Rejects with `ClientError`, also for retriable errors. */
  static async load(
    reader: PartitionReader,
    clock: Clock,
    topic: DelayTopic,
  ): Promise<DelayProgress> {
    const listBounds = (numbers: readonly number[]) => {
      const partitions = numbers.map((partition) => ({ topic: topic.name, partition }))
      return Promise.all([
        reader.offsets(partitions, 'earliest'),
        reader.offsets(partitions, 'latest'),
      ])
    }
    const [[start], [end]] = await listBounds([PROGRESS_PARTITION])
    const offset = Math.max(start!, end! - LOADED_ENTRIES_MAX)
    const progress = new DelayProgress(reader, clock, topic, offset)
    await progress.refresh()
    // A level may have been trimmed by hand, or truncated by an unclean election.
    const [starts, ends] = await listBounds([...LEVEL_WAITS_MS.keys()])
    progress.positions = progress.positions.map((position, level) =>
      position < starts[level]! || position > ends[level]! ? starts[level]! : position,
    )
    return progress
  }

  get isLocked(): boolean {
    return this.#clock.monotonicMs() < this.#lockEndMs
  }

  /** Reads the new entries. After an error, load the progress again. */
  async refresh(): Promise<void> {
    for (let endOffset = Infinity; this.nextOffset < endOffset;) {
      const page = await fetchPage(this.#reader, this.topic, PROGRESS_PARTITION, this.nextOffset)
      for (const record of page.records) this.#replay(record)
      this.nextOffset = page.nextOffset
      endOffset = page.endOffset
    }
  }

  toRecord(type: Entry['type'], workerId: string, positions: readonly number[]): ProducerRecord {
    const { name: topic, topicId } = this.topic
    const entry: Entry = { type, topicId, workerId, offset: this.nextOffset, positions }
    return { topic, partition: PROGRESS_PARTITION, value: JSON.stringify(entry) }
  }

  #replay(record: ConsumedRecord): void {
    const entry = parseEntry(record)
    if (entry === undefined) return void this.malformed.push(record)
    if (entry.topicId !== this.topic.topicId) return
    const isGranted = entry.type === 'lock' && entry.offset === record.offset
    this.positions = entry.positions.map((position, level) =>
      isGranted ? position : Math.max(position, this.positions[level]!),
    )
    if (isGranted) {
      this.workerId = entry.workerId
      this.malformed = []
    } else if (entry.type === 'lock' || entry.workerId !== this.workerId) return
    const ageMs = Math.max(0, this.#clock.wallMs() - record.timestamp)
    this.#lockEndMs =
      entry.type === 'unlock' ? -Infinity : this.#clock.monotonicMs() + MOVE_LOCK_MS - ageMs
  }
}

function parseEntry({ value }: ConsumedRecord): Entry | undefined {
  const { type, topicId, workerId, offset, positions } =
    (value && tryParseObject(textOf(value))) ?? {}
  if (type !== 'lock' && type !== 'renew' && type !== 'unlock') return undefined
  if (typeof topicId !== 'string' || typeof workerId !== 'string' || !isWhole(offset))
    return undefined
  if (!Array.isArray(positions) || positions.length !== LEVEL_WAITS_MS.length) return undefined
  return positions.every(isWhole) ? { type, topicId, workerId, offset, positions } : undefined
}
