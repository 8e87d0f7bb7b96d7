import {
  type LeaderEpoch,
  type MemoryRange,
  NO_LEADER_EPOCH,
  NO_OFFSET,
  type Offset,
} from '@samsa/base'
import { BatchBuffer, BatchSummary, ErrorCode } from '@samsa/protocol'

/**
 * The source of the batches, which determines what is validated and what is assigned.
 *
 * | origin | offsets and leader epoch | sequence checks | control batches |
 * | --- | --- | --- | --- |
 * | `client` | assigned by the log | yes | already rejected by validation |
 * | `coordinator` | assigned by the log | epoch only | allowed |
 * | `raft` | the base offset must equal the log end offset | none | allowed |
 * | `replication` | kept unchanged | none, but producer state is updated | allowed |
 */
export type AppendOrigin = 'client' | 'coordinator' | 'replication' | 'raft'

/** The request that appends belong to. */
export interface AppendOwner {
  readonly origin: AppendOrigin
  /** For markers: the `transaction.version`, which determines the producer epoch that a marker must have. */
  readonly transactionVersion: number
  /** Called once for each append, when its result is final. */
  onSettled(append: Append): void
  /** Called when a log rejects an append, before it checks the appends that are still queued. */
  onRejected?(append: Append): void
  /** Whether `limitFirstSequence` may return a limit for any append right now. */
  readonly mayLimitFirstSequences?: boolean
  /**
   * Returns the highest base sequence to accept from a producer that the log has no state for. The log calls this before
   * it plans each write, because the failure of an earlier append can lower the limit while this one is queued.
   */
  limitFirstSequence?(append: Append): number | undefined
}

/**
 * Whole, validated batches on their way into one log. The owner passes it to `PartitionLog.enqueue`, and the log fills in
 * the result. The log overwrites the base offsets and leader epochs in the bytes, which must not be changed or reused
 * until the append is settled.
 */
export class Append {
  readonly owner: AppendOwner
  /** The owner's number for this append. */
  readonly row: number
  buffer: BatchBuffer
  start: number
  end: number
  /** Replicated batches keep their own leader epochs. */
  leaderEpoch: LeaderEpoch = NO_LEADER_EPOCH
  /** For a restored batch: the append fails with OFFSET_OUT_OF_RANGE unless the log ends at this offset. */
  expectedOffset: number | undefined = undefined
  /** For the owner: whether the bytes need no further validation. The log does not read it. */
  isValidated = false
  #batch: BatchSummary | undefined = undefined
  #batchPosition = -1

  // The result, as in `AppendOutcome`.
  errorCode: number = ErrorCode.NONE
  isDuplicate = false
  baseOffset: Offset = NO_OFFSET
  lastOffset: Offset = NO_OFFSET
  logAppendTimeMs = -1
  logStartOffset: Offset = NO_OFFSET

  constructor(owner: AppendOwner, row: number, buffer: BatchBuffer, start: number, end: number) {
    this.owner = owner
    this.row = row
    this.buffer = buffer
    this.start = start
    this.end = end
  }

  get sizeBytes(): number {
    return this.end - this.start
  }

  get bytes(): Uint8Array {
    return this.buffer.subarray(this.start, this.end)
  }

  get range(): MemoryRange {
    return this.buffer.rangeOf(this.start, this.end)
  }

  /** Whether the batches are added to the log. */
  get isAccepted(): boolean {
    return this.errorCode === ErrorCode.NONE && !this.isDuplicate
  }

  replaceBytes(bytes: Uint8Array): void {
    this.buffer = new BatchBuffer(bytes)
    this.start = 0
    this.end = bytes.length
    this.#batchPosition = -1
  }

  /** Sets what validation found out about the first batch, which the log then need not read. */
  setSummary(batch: BatchSummary): void {
    this.#batch = batch
    this.#batchPosition = this.start
  }

  /** Returns the summary of the batch at a position in `buffer`. It is valid until a call with another position. */
  batchAt(position: number): BatchSummary {
    const batch = (this.#batch ??= new BatchSummary())
    if (position !== this.#batchPosition) batch.read(this.buffer, position)
    this.#batchPosition = position
    return batch
  }

  /** Numbers the batches from `baseOffset` on, and sets their leader epoch. */
  assignOffsets(): void {
    let nextOffset = this.baseOffset
    for (let at = this.start; at < this.end;) {
      const batch = this.batchAt(at)
      batch.baseOffset = nextOffset
      batch.leaderEpoch = this.leaderEpoch
      this.buffer.setOffsets(at, nextOffset, this.leaderEpoch)
      nextOffset = (batch.lastOffset + 1) as Offset
      at += batch.sizeBytes
    }
  }

  setError(errorCode: number): void {
    this.errorCode = errorCode
    this.isDuplicate = false
    this.baseOffset = this.lastOffset = NO_OFFSET
    this.logAppendTimeMs = -1
  }

  /** Makes the result final. The owner calls this itself for each append that it passes to no log. */
  settle(logStartOffset: Offset): void {
    this.logStartOffset = logStartOffset
    this.owner.onSettled(this)
  }
}
