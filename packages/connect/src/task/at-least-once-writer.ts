import { messageOf, SerialQueue } from '@samsa/base'
import { Producer, type ProducerOptions } from '@samsa/client'
import type { SourceBatch, TrackedCheckpoint } from '../api/index.ts'
import { BatchSender, isTolerated, isTracked } from './batch-sender.ts'
import type { ErrorPolicy } from './error-policy.ts'
import type { EncodedBatch } from './record-encoder.ts'
import {
  alignPositions,
  Checkpoint,
  copyOffsets,
  resumesAfter,
  type SourceWriter,
} from './source-writer.ts'
import type { TaskScope } from './task-scope.ts'

const CHECKPOINT_INTERVAL_MS = 1000

/** Stores offsets every `offset.flush.interval.ms`, and only those of acknowledged batches. */
export class AtLeastOnceWriter implements SourceWriter {
  readonly #scope: TaskScope
  readonly #producer: Producer
  readonly #sender: BatchSender
  #acknowledged = new Checkpoint()
  /**
   * The number of records that the task had written as of the latest source offsets that are ready to store, and as of
   * the latest that are stored. A restart would duplicate the records beyond the second count.
   */
  #coveredCount = 0
  #storedCount = 0
  /** Offsets are stored one write at a time, so that an older offset cannot overtake a newer one. */
  readonly #storing = new SerialQueue()
  #takeCheckpoint: (() => TrackedCheckpoint) | undefined
  /**
   * The latest write of a connector's bookkeeping records, such as MirrorMaker's mappings of source to target offsets.
   * They must reach Kafka before the matching source offsets are stored. Each write is chained to the one before, so
   * after a failure the source offsets no longer advance.
   */
  #checkpointing: Promise<void> = Promise.resolve()

  constructor(scope: TaskScope, options: ProducerOptions, policy: ErrorPolicy) {
    const producer = new Producer({
      ...options,
      stopsPartition: (error) => !isTolerated(policy, error),
    })
    scope.life.onEnd(() => producer.abort())
    this.#scope = scope
    this.#producer = producer
    this.#sender = new BatchSender(scope, producer, policy)
  }

  get mayRepeat(): boolean {
    return this.#sender.maybeWrittenCount > this.#storedCount
  }

  start(): Promise<void> {
    void this.#storePeriodically()
    return Promise.resolve()
  }

  setCheckpointer(take: () => TrackedCheckpoint): void {
    if (this.#takeCheckpoint === undefined) void this.#checkpointPeriodically()
    this.#takeCheckpoint = take
  }

  waitForRoom(): Promise<void> {
    return this.#sender.waitForRoom()
  }

  write(batch: SourceBatch, encoded: EncodedBatch): Promise<void> {
    if (isTracked(batch)) {
      this.#sender.sendTracked(batch, encoded, (count) => (this.#scope.counts.written += count))
      return Promise.resolve()
    }
    const offsets = copyOffsets(batch)
    const recordsCount = batch.records.length
    const isCovered = resumesAfter(batch)
    const { indexes } = encoded
    const { onCommitted } = batch
    const onAcknowledged = batch.onAcknowledged?.bind(batch)
    this.#sender.send(encoded, (positions) => {
      for (const position of positions) if (position !== undefined) this.#scope.counts.written++
      onAcknowledged?.(alignPositions(recordsCount, indexes, positions))
      this.#acknowledged.add(offsets, onCommitted)
      if (isCovered) this.#coveredCount = this.#scope.counts.written
    })
    return Promise.resolve()
  }

  async settle(): Promise<void> {
    try {
      await this.#sender.drain()
      await this.#checkpoint()
    } finally {
      await this.#store()
    }
  }

  async #checkpointPeriodically(): Promise<void> {
    const scope = this.#scope
    for (;;) {
      await scope.sleep(CHECKPOINT_INTERVAL_MS)
      if (scope.isStopping) return
      await this.#checkpoint().catch((error: unknown) => scope.life.fail(error))
    }
  }

  #checkpoint(): Promise<void> {
    return (this.#checkpointing = this.#checkpointing.then(async () => {
      const checkpoint = this.#takeCheckpoint?.()
      if (checkpoint === undefined) return
      const { written } = this.#scope.counts
      await this.#producer.sendAll(checkpoint.records)
      this.#coveredCount = written
      this.#acknowledged.add(checkpoint.offsets, undefined)
      checkpoint.onWritten()
    }))
  }

  async #storePeriodically(): Promise<void> {
    const scope = this.#scope
    for (;;) {
      await scope.sleep(Math.max(1, scope.flushIntervalMs))
      if (scope.isStopping) return
      await this.#store().catch((error: unknown) =>
        scope.warn('store', `failed to store offsets, and will retry: ${messageOf(error)}`),
      )
    }
  }

  #store(): Promise<void> {
    return this.#storing.run(async () => {
      // A task that has exceeded its shutdown timeout stores no offsets, because another task may own them by now.
      if (this.#scope.life.ending.aborted) return
      const checkpoint = this.#acknowledged
      const { offsets } = checkpoint
      const coveredCount = this.#coveredCount
      this.#acknowledged = new Checkpoint()
      try {
        if (offsets.length > 0)
          await this.#scope.timeCommit(() => this.#scope.listener.writeOffsets(offsets))
      } catch (error) {
        checkpoint.append(this.#acknowledged)
        this.#acknowledged = checkpoint
        throw error
      }
      this.#storedCount = coveredCount
      await checkpoint.notify(this.#scope)
    })
  }
}
