import { messageOf } from '@samsa/base'
import {
  DataError,
  type RecordPosition,
  type SourceBatch,
  type SourceOffset,
  type TrackedCheckpoint,
} from '../api/index.ts'
import { isOffsetFields, partitionIdOf } from '../common/index.ts'
import type { SentPositions } from './batch-sender.ts'
import type { EncodedBatch } from './record-encoder.ts'
import type { TaskScope } from './task-scope.ts'

/** Writes a source's batches to Kafka, and decides when their offsets are stored. */
export interface SourceWriter {
  /** Whether Kafka may have records that a task would write again if it started from the stored offsets. */
  readonly mayRepeat: boolean
  start(): Promise<void>
  setCheckpointer(take: () => TrackedCheckpoint): void
  waitForRoom(): Promise<void>
  /**
   * Sends a batch to Kafka. Unless the batch has an `onAcknowledged` method, no reference to it is kept, so that its
   * records can be garbage collected before Kafka responds.
   */
  write(batch: SourceBatch, encoded: EncodedBatch): Promise<void>
  /** Waits for the pending batches and stores their offsets. `isComplete` means that the source has no more data. */
  settle(isComplete: boolean): Promise<void>
}

/** Copies a batch's offsets, because the source may change its objects while the batch is in flight. */
export function copyOffsets({ offsets = [] }: SourceBatch): readonly SourceOffset[] {
  return offsets.map(({ partition, offset }) => {
    if (isOffsetFields(partition) && (offset === null || isOffsetFields(offset))) {
      return { partition: { ...partition }, offset: offset && { ...offset } }
    }
    throw new DataError(
      'A source partition and its offset must be flat objects of strings, finite numbers, booleans and null.',
    )
  })
}

/** Whether a task that starts from a batch's offsets reads neither that batch nor an earlier one again. */
export function resumesAfter({ offsets = [], isResumable = true }: SourceBatch): boolean {
  return isResumable && offsets.length > 0
}

/** Returns the topic, partition and offset of each record of a source's batch, or null if it did not reach Kafka. */
export function alignPositions(
  recordsCount: number,
  indexes: readonly number[],
  positions: SentPositions,
): readonly (RecordPosition | null)[] {
  const aligned = Array.from<unknown, RecordPosition | null>({ length: recordsCount }, () => null)
  for (const [at, index] of indexes.entries()) aligned[index] = positions[at] ?? null
  return aligned
}

/** The latest offsets of consecutive batches, which are stored together. */
export class Checkpoint {
  readonly #offsets = new Map<string, SourceOffset>()
  #onCommitted: SourceBatch['onCommitted']

  get offsets(): readonly SourceOffset[] {
    return [...this.#offsets.values()]
  }

  add(offsets: readonly SourceOffset[], onCommitted: SourceBatch['onCommitted']): void {
    for (const each of offsets) this.#offsets.set(partitionIdOf(each.partition), each)
    this.#onCommitted = onCommitted ?? this.#onCommitted
  }

  /** Merges in the source offsets of later batches, which replace those of the same source partitions. */
  append(later: Checkpoint): void {
    for (const [id, each] of later.#offsets) this.#offsets.set(id, each)
    this.#onCommitted = later.#onCommitted ?? this.#onCommitted
  }

  /** Notifies the source that its offsets are stored. If that fails, the source only keeps its data for longer. */
  async notify(scope: TaskScope): Promise<void> {
    try {
      await this.#onCommitted?.()
    } catch (error) {
      scope.warn('committed', `the source failed to handle stored offsets: ${messageOf(error)}`)
    }
  }
}
