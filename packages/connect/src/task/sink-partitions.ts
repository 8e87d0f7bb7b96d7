import type { RecordPosition, TopicPartition } from '../api/index.ts'

export interface SinkPartition extends TopicPartition {
  /** Whether the sink's `open` has been called. */
  isOpen: boolean
  /** The offset after the records that the sink has taken; -1 before the first. */
  written: number
  /** The partition's committed offset, or before any commit the first offset that was read; -1 if none was read. */
  committed: number
}

export const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export const toTopicPartition = ({ topic, partition }: TopicPartition): TopicPartition => ({
  topic,
  partition,
})

/** Tracks how far a sink has written and committed each of its partitions. */
export class SinkPartitions {
  readonly #states = new Map<string, SinkPartition>()

  get all(): readonly SinkPartition[] {
    return [...this.#states.values()]
  }

  add(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const state = { topic, partition, isOpen: false, written: -1, committed: -1 }
      this.#states.set(keyOf(state), state)
    }
  }

  remove(partitions: readonly TopicPartition[]): readonly SinkPartition[] {
    const removed = partitions.flatMap((each) => this.#states.get(keyOf(each)) ?? [])
    for (const each of removed) this.#states.delete(keyOf(each))
    return removed
  }

  /** Records that the sink has taken these records, or that they were filtered out or skipped. */
  advance(records: readonly RecordPosition[]): void {
    let state: SinkPartition | undefined
    for (const record of records) {
      if (state?.partition !== record.partition || state.topic !== record.topic) {
        state = this.#states.get(keyOf(record))!
        if (state.committed < 0) state.committed = record.offset
      }
      state.written = record.offset + 1
    }
  }

  /** Whether the sink has already accepted this record in a completed `write` call. */
  isWritten(record: RecordPosition): boolean {
    return record.offset < (this.#states.get(keyOf(record))?.written ?? -1)
  }

  /** The offsets after the written records, or none if they are all committed. */
  listWritten(): readonly RecordPosition[] {
    const states = this.all.filter(({ written }) => written >= 0)
    if (states.every(({ written, committed }) => written === committed)) return []
    return states.map(({ topic, partition, written }) => ({ topic, partition, offset: written }))
  }

  /** Keeps the offsets that a sink may commit: in its partitions, above the last commit, and within what it wrote. */
  selectCommittable(offsets: readonly RecordPosition[]): readonly RecordPosition[] {
    return offsets.filter((each) => {
      const state = this.#states.get(keyOf(each))
      return state !== undefined && each.offset > state.committed && each.offset <= state.written
    })
  }

  markCommitted(offsets: readonly RecordPosition[]): void {
    for (const each of offsets) this.#states.get(keyOf(each))!.committed = each.offset
  }
}
