import { partitionName, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { ConsumedRecord, Consumer } from '@samsa/client'
import type { ReadPosition } from './read-position.ts'

export interface ReadBounds {
  readonly from: ReadPosition
  /** Where to stop reading each partition (exclusive). */
  readonly until: ReadPosition | undefined
  /** Whether to stop at the partitions' current end offsets. */
  readonly endsAtEnd: boolean
}

/** Seeks the consumer to the position at which reading starts. The partitions must already be assigned to it. */
export async function seekTo(
  consumer: Consumer,
  partitions: readonly TopicPartition[],
  from: ReadPosition,
): Promise<void> {
  // Reading from the beginning or the end needs no seek, because the consumer's offset reset policy already starts
  // there.
  if (from.kind === 'beginning' || from.kind === 'end') return
  const [starts, ends, offsets] = await Promise.all([
    consumer.beginningOffsets(partitions),
    consumer.endOffsets(partitions),
    offsetsAt(consumer, partitions, from),
  ])
  for (const [index, partition] of partitions.entries()) {
    const [start, end, offset] = [starts[index]!, ends[index]!, offsets[index]!]
    consumer.seek(partition, Math.min(Math.max(offset, start), end))
  }
}

/** Tracks the offset at which reading stops in each partition. */
export class EndOffsets {
  readonly #consumer: Consumer
  readonly #bounds: ReadBounds
  readonly #offsets = new Map<string, number>()
  /**
   * The earliest time at which the offsets where reading stops can be looked up. If `--until` is a future time,
   * those offsets are unknown until then.
   */
  readonly #knownAtMs: number | bigint

  /** The last look-up of `isPastEnd`, because records come in runs of one partition. */
  #last: (TopicPartition & { readonly end: number }) | undefined

  constructor(consumer: Consumer, bounds: ReadBounds) {
    this.#consumer = consumer
    this.#bounds = bounds
    this.#knownAtMs = bounds.until?.kind === 'time' ? bounds.until.timestampMs : 0
  }

  /**
   * Looks up the offset at which to stop reading, for partitions where it is still unknown. Call it repeatedly,
   * because an `--until` time in the future has no offset yet.
   */
  async find(partitions: readonly TopicPartition[]): Promise<void> {
    const { until, endsAtEnd } = this.#bounds
    const unknown = partitions.filter((partition) => !this.#offsets.has(partitionNameOf(partition)))
    if (unknown.length === 0 || (until === undefined && !endsAtEnd)) return
    // The offsets for a future `--until` time are normally looked up once that time has passed. If the command also
    // stops at the current log end, look them up now, because existing records may already have later timestamps
    // (for example, in nanoseconds).
    const isKnown = until !== undefined && (endsAtEnd || Date.now() >= this.#knownAtMs)
    if (!isKnown && !endsAtEnd) return
    const [ends, wanted] = await Promise.all([
      this.#consumer.endOffsets(unknown),
      isKnown ? offsetsAt(this.#consumer, unknown, until) : undefined,
    ])
    for (const [index, partition] of unknown.entries()) {
      const [end, offset] = [ends[index]!, wanted?.[index] ?? Number.POSITIVE_INFINITY]
      // If the `--until` offset is beyond the log end, the command waits for new records, unless the user also
      // asked it to stop at the log end.
      this.#offsets.set(partitionNameOf(partition), endsAtEnd ? Math.min(end, offset) : offset)
    }
    this.#last = undefined
  }

  isPastEnd({ topic, partition, offset }: ConsumedRecord): boolean {
    if (this.#last?.partition !== partition || this.#last.topic !== topic) {
      const end = this.#offsets.get(partitionName(topic, partition)) ?? Infinity
      this.#last = { topic, partition, end }
    }
    return offset >= this.#last.end
  }

  /**
   * Whether every partition has been read up to the offset at which reading should stop. If the command reads
   * indefinitely, this is false even with no partitions, because the group may assign some later.
   */
  areReached(partitions: readonly TopicPartition[]): boolean {
    const { until, endsAtEnd } = this.#bounds
    if (until === undefined && !endsAtEnd) return false
    return partitions.every((partition) => {
      const end = this.#offsets.get(partitionNameOf(partition))
      return end !== undefined && this.#consumer.position(partition) >= end
    })
  }
}

async function offsetsAt(
  consumer: Consumer,
  partitions: readonly TopicPartition[],
  position: ReadPosition,
): Promise<readonly number[]> {
  switch (position.kind) {
    case 'beginning':
      return consumer.beginningOffsets(partitions)
    case 'end':
      return consumer.endOffsets(partitions)
    case 'offset':
      return partitions.map(() => position.offset)
    case 'last': {
      const ends = await consumer.endOffsets(partitions)
      return ends.map((end) => Math.max(0, end - position.count))
    }
    case 'time': {
      const [offsets, ends] = await Promise.all([
        consumer.offsetsForTime(partitions, position.timestampMs),
        consumer.endOffsets(partitions),
      ])
      return offsets.map((offset, index) => (offset < 0 ? ends[index]! : offset))
    }
  }
}
