import { Completion, type LeaderEpoch, offset, type Offset } from '@samsa/base'
import type { BatchTransaction, CoordinatorRecord } from '../../src/runtime/operation.ts'
import type { ShardLog } from '../../src/runtime/shard.ts'
import type { AppendOutcome, CommitWaiter } from '../../src/runtime/coordinator-log.ts'
import { Watermark } from './watermark.ts'

export interface TextRecord {
  readonly key: string
  /** The record's value; null for a tombstone. */
  readonly value: string | null
}

interface Append {
  readonly records: readonly TextRecord[]
  readonly completion: Completion<AppendOutcome>
}

export const textRecord = (key: string, value: string | null): CoordinatorRecord => ({
  key: Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
})

export const textOf = ({ key, value }: CoordinatorRecord): TextRecord => ({
  key: Buffer.from(key).toString(),
  value: value === null ? null : Buffer.from(value).toString(),
})

/** A fake log for a coordinator partition, whose appends and commits are controlled by the test. */
export class ScriptedLog implements ShardLog {
  batchBytesMax: number
  /** The appended batches, in order. A transaction marker appears as an empty batch. */
  readonly batches: (readonly TextRecord[])[] = []
  readonly transactions: (BatchTransaction | undefined)[] = []
  /** If true, appends to this fake log complete immediately instead of waiting for the test. */
  isImmediate = false
  endOffset = 0
  readonly #watermark = new Watermark()
  #built: readonly TextRecord[] = []
  #transaction: BatchTransaction | undefined
  #inFlight: Append | undefined

  constructor(batchBytesMax: number = 1_048_588) {
    this.batchBytesMax = batchBytesMax
  }

  activeProducer(): undefined {
    return undefined
  }

  get highWatermark(): Offset {
    return this.#watermark.value
  }

  get written(): readonly TextRecord[] {
    return this.batches.flat()
  }

  /** The committed records. Correct only if each log offset corresponds to one record in `batches`. */
  get committed(): readonly TextRecord[] {
    return this.written.slice(0, this.highWatermark)
  }

  get inFlight(): readonly TextRecord[] | undefined {
    return this.#inFlight?.records
  }

  buildBatch(
    records: readonly CoordinatorRecord[],
    _nowMs: number,
    transaction: BatchTransaction | undefined,
  ): Uint8Array {
    this.#built = records.map(textOf)
    this.#transaction = transaction
    return new Uint8Array(1)
  }

  append(_batch: Uint8Array, _leaderEpoch: LeaderEpoch): Completion<AppendOutcome> {
    if (this.#inFlight !== undefined) throw new Error('two writes are in flight')
    const append = { records: this.#built, completion: new Completion<AppendOutcome>() }
    this.#inFlight = append
    if (this.isImmediate) this.end(0)
    return append.completion
  }

  whenCommitted(waiter: CommitWaiter): void {
    this.#watermark.add(waiter)
  }

  /**
   * Writes and commits the pending append at once, as with replication factor 1. A non-zero error code rejects it
   * instead.
   */
  end(errorCode: number): void {
    if (errorCode === 0) this.#watermark.moveTo(this.endOffset + this.#offsetsInFlight())
    this.write(errorCode)
  }

  /** Writes or rejects the append in flight, without committing it. */
  write(errorCode: number = 0): void {
    const append = this.#take()
    if (errorCode !== 0) {
      return append.completion.resolve({ errorCode, lastOffset: offset(-1) })
    }
    this.endOffset += Math.max(append.records.length, 1)
    this.batches.push(append.records)
    this.transactions.push(this.#transaction)
    append.completion.resolve({ errorCode, lastOffset: offset(this.endOffset - 1) })
  }

  /** Simulates replication by advancing the high watermark to the given offset. */
  commit(endOffset: number = this.endOffset): void {
    this.#watermark.moveTo(endOffset)
  }

  /**
   * Simulates a loss of partition leadership, by failing every operation that is waiting for its records to be
   * committed.
   */
  lose(errorCode: number): void {
    this.#watermark.refuseAll(errorCode)
  }

  /** Fails the append in flight with an exception. */
  breakDown(error: Error): void {
    this.#take().completion.reject(error)
  }

  #offsetsInFlight(): number {
    return Math.max(this.#inFlight?.records.length ?? 0, 1)
  }

  #take(): Append {
    const append = this.#inFlight
    if (append === undefined) throw new Error('nothing is in flight')
    this.#inFlight = undefined
    return append
  }
}
