import { messageOf } from '@samsa/base'
import { Producer, type ProducerOptions } from '@samsa/client'
import { DataError, type SourceBatch, type TrackedCheckpoint } from '../api/index.ts'
import {
  clientPropertiesOf,
  encodeOffsetKey,
  encodeOffsetValue,
  offsetsTopicOf,
  sourceKeys,
  taskTransactionalIdOf,
} from '../common/index.ts'
import { requireConfig } from '../host/registry.ts'
import { untilAborted } from '../host/waiting.ts'
import { BatchSender, isTracked } from './batch-sender.ts'
import type { EncodedBatch } from './record-encoder.ts'
import {
  alignPositions,
  Checkpoint,
  copyOffsets,
  resumesAfter,
  type SourceWriter,
} from './source-writer.ts'
import type { TaskScope } from './task-scope.ts'

const TRANSACTION_TIMEOUT_MS = 60_000
/** The default of the brokers' `transaction.max.timeout.ms`. */
const TRANSACTION_TIMEOUT_MS_MAX = 900_000

/** Writes records and their offsets in the same transaction (KIP-618). */
export class ExactlyOnceWriter implements SourceWriter {
  readonly #scope: TaskScope
  readonly #producer: Producer
  readonly #sender: BatchSender
  readonly #boundary: 'poll' | 'interval' | 'connector'
  readonly #intervalMs: number
  readonly #offsetsTopic: string
  #checkpoint = new Checkpoint()
  /** The pending calls of the source's `onAcknowledged`. They wait until the transaction ends, as it may abort. */
  #acknowledgements: ((isCommitted: boolean) => void)[] = []
  #recordsCount = 0
  #isOpen = false
  /**
   * Whether the task has sent records after the last source offset from which it can resume, as during a snapshot. The
   * second flag says whether such records may have been committed, in which case a restart would duplicate them.
   */
  #isAheadOfOffsets = false
  #isCommitAheadOfOffsets = false
  /** How many records had been sent at the last transaction commit. Later ones are aborted if the task fails. */
  #committedCount = 0
  #hasDiscarded = false
  #takeCheckpoint: (() => TrackedCheckpoint) | undefined
  /** The latest transaction commit or abort. Nothing may be sent while it runs, or after it has failed. */
  #ending: Promise<void> = Promise.resolve()

  constructor(scope: TaskScope, options: ProducerOptions) {
    const { connector, id } = scope
    const { worker } = scope.environment
    const config = requireConfig({ config: sourceKeys }, connector)
    this.#scope = scope
    this.#boundary = config['transaction.boundary']
    this.#intervalMs = config['transaction.boundary.interval.ms'] ?? scope.flushIntervalMs
    this.#offsetsTopic = offsetsTopicOf(worker, connector)!
    const timeout = clientPropertiesOf('producer', worker, connector, '').get(
      'transaction.timeout.ms',
    )
    const openMs = this.#boundary === 'interval' ? this.#intervalMs : 0
    this.#producer = new Producer({
      ...options,
      acks: -1,
      isIdempotent: true,
      transactionalId: taskTransactionalIdOf(worker['group.id']!.trim(), id.connector, id.task),
      transactionTimeoutMs:
        Number(timeout) || Math.min(openMs + TRANSACTION_TIMEOUT_MS, TRANSACTION_TIMEOUT_MS_MAX),
    })
    scope.life.onEnd(() => this.#producer.abort())
    this.#sender = new BatchSender(scope, this.#producer, undefined)
  }

  /**
   * Whether restarting the task could duplicate records. That is so if it has committed records that its source offsets
   * do not cover. It is also so if its transaction was aborted because Kafka rejected a record or the source was
   * interrupted: each restart could abort again, and `read_uncommitted` consumers would see every attempt. A
   * transaction that timed out or was fenced does not count, because the next attempt is expected to commit.
   */
  get mayRepeat(): boolean {
    const { hasRejectedRecord, maybeWrittenCount } = this.#sender
    const hasAborted = maybeWrittenCount > this.#committedCount
    return this.#isCommitAheadOfOffsets || (hasAborted && (hasRejectedRecord || this.#hasDiscarded))
  }

  async start(): Promise<void> {
    const { life, listener } = this.#scope
    await untilAborted(this.#producer.initTransactions(), life.stopping)
    life.stopping.throwIfAborted()
    await listener.verifyGeneration()
    if (this.#boundary === 'interval') void this.#commitPeriodically()
  }

  setCheckpointer(take: () => TrackedCheckpoint): void {
    this.#takeCheckpoint = take
  }

  waitForRoom(): Promise<void> {
    return this.#sender.waitForRoom()
  }

  /** Sends a batch without waiting for its transaction to commit, so that the next batch is prepared meanwhile. */
  async write(batch: SourceBatch, encoded: EncodedBatch): Promise<void> {
    this.#rejectOffsetsTopic(isTracked(batch) && batch.raw.length > 0 ? batch.raw : encoded.records)
    const offsets = copyOffsets(batch)
    const recordsCount = batch.records.length
    const { indexes } = encoded
    const { onCommitted, transaction } = batch
    const onAcknowledged = batch.onAcknowledged?.bind(batch)
    for (let awaited; awaited !== this.#ending;) await (awaited = this.#ending)
    if (resumesAfter(batch) || isTracked(batch)) this.#isAheadOfOffsets = false
    else if (indexes.length > 0) this.#isAheadOfOffsets = true
    if (indexes.length > 0 || (isTracked(batch) && batch.raw.length > 0)) this.#begin()
    if (isTracked(batch))
      this.#sender.sendTracked(batch, encoded, (count) => (this.#recordsCount += count))
    else
      this.#sender.send(encoded, (positions) => {
        this.#recordsCount += positions.length
        this.#checkpoint.add(offsets, onCommitted)
        if (onAcknowledged === undefined) return
        this.#acknowledgements.push((isCommitted) =>
          onAcknowledged(alignPositions(recordsCount, isCommitted ? indexes : [], positions)),
        )
      })
    if (this.#boundary === 'poll') this.#queue(() => this.#commit(true))
    else if (this.#boundary === 'connector' && transaction !== undefined) {
      this.#queue(() => this.#commit(transaction === 'commit'))
    }
  }

  async settle(isComplete: boolean): Promise<void> {
    // With `transaction.boundary=connector`, an interrupted source's transaction may be incomplete, so it is aborted.
    const isWhole = isComplete || this.#boundary !== 'connector'
    this.#queue(() => (isWhole ? this.#commit(true) : this.#discard()))
    try {
      await this.#ending
    } catch (error) {
      // Closing the producer aborts the open transaction, which would otherwise hold up consumers until it times out.
      await this.#producer.close().catch(() => {})
      throw error
    }
  }

  /**
   * Throws if a source record is addressed to the task's own offsets topic. The task reads that topic to its end to
   * look up source offsets, and would be blocked by its own open transaction.
   */
  #rejectOffsetsTopic(records: readonly { readonly topic: string }[]): void {
    if (!records.some(({ topic }) => topic === this.#offsetsTopic)) return
    throw new DataError(
      `An exactly-once source task may not write records to its own offsets topic, ${this.#offsetsTopic}. Send them to another topic.`,
    )
  }

  async #commitPeriodically(): Promise<void> {
    for (;;) {
      await this.#scope.sleep(Math.max(1, this.#intervalMs))
      if (this.#scope.isStopping) return
      this.#queue(() => this.#commit(true))
      await this.#ending.catch(() => {})
    }
  }

  #queue(end: () => Promise<void>): void {
    this.#ending = this.#ending.then(end)
    this.#ending.catch((error: unknown) => this.#scope.life.fail(error))
  }

  #begin(): void {
    if (!this.#isOpen) this.#producer.beginTransaction()
    this.#isOpen = true
  }

  async #abort(): Promise<void> {
    if (this.#isOpen) await this.#producer.abortTransaction()
    this.#isOpen = false
    this.#recordsCount = 0
  }

  async #discard(): Promise<void> {
    this.#hasDiscarded = true
    this.#isAheadOfOffsets = this.#isCommitAheadOfOffsets
    await this.#sender.drain()
    await this.#abort()
    this.#checkpoint = new Checkpoint()
    this.#acknowledgements = []
  }

  /**
   * Commits the transaction with its source offsets. If the connector asked for an abort, the records are aborted and
   * the offsets are committed in a new transaction, so that the source does not read the aborted records again.
   */
  async #commit(keepsRecords: boolean): Promise<void> {
    const scope = this.#scope
    await this.#sender.drain()
    if (!keepsRecords) await this.#abort()
    const checkpoint = this.#checkpoint
    const tracked = this.#takeCheckpoint?.()
    const { records: ownRecords = [], offsets: ownOffsets = [] } = tracked ?? {}
    checkpoint.add(ownOffsets, undefined)
    const { offsets } = checkpoint
    if (offsets.length > 0 || ownRecords.length > 0) {
      this.#begin()
      const records = offsets.map(({ partition, offset }) => ({
        topic: this.#offsetsTopic,
        key: encodeOffsetKey(scope.id.connector, partition),
        value: encodeOffsetValue(offset),
      }))
      await Promise.all([
        this.#producer.sendAll([...ownRecords, ...records]),
        this.#producer.flush(),
      ])
    }
    // If the transaction has records that its source offsets do not cover, a restart after its commit duplicates them.
    // Record that risk before committing, because the broker may commit even if the call fails on a lost response.
    this.#isCommitAheadOfOffsets ||= this.#isAheadOfOffsets
    if (this.#isOpen) await scope.timeCommit(() => this.#producer.commitTransaction())
    this.#isCommitAheadOfOffsets = this.#isAheadOfOffsets
    this.#committedCount = this.#sender.maybeWrittenCount
    this.#hasDiscarded = false
    this.#isOpen = false
    tracked?.onWritten()
    scope.counts.written += this.#recordsCount
    this.#recordsCount = 0
    this.#checkpoint = new Checkpoint()
    for (const acknowledge of this.#acknowledgements.splice(0)) acknowledge(keepsRecords)
    if (offsets.length > 0) {
      await scope.listener.writeOffsets(offsets).catch((error: unknown) => {
        scope.warn('store', `failed to copy offsets to the worker's topic: ${messageOf(error)}`)
      })
    }
    await checkpoint.notify(scope)
  }
}
