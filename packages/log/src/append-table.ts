import { type LeaderEpoch, NO_OFFSET, type Offset } from '@samsa/base'
import { BatchBuffer, ErrorCode } from '@samsa/protocol'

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

/** The request that an `AppendTable` belongs to. */
export interface AppendOwner {
  /** Called once, when every row has its result. */
  onSettled(): void
  /** Called when a log rejects a row, before it checks the appends that are still queued. */
  onRejected?(row: number): void
  /** Whether `limitFirstSequence` may return a limit for any row right now. */
  readonly mayLimitFirstSequences?: boolean
  /**
   * Returns the highest base sequence to accept from a producer that the log has no state for. The log calls this before
   * it plans each write, because the failure of an earlier append can lower the limit while the row is queued.
   */
  limitFirstSequence?(row: number): number | undefined
}

/**
 * The appends of one request, as columns with one row for each partition, or for each restored batch. The owner fills in
 * a row and passes it to `PartitionLog.enqueue`, and the log fills in its result.
 */
export class AppendTable {
  readonly origin: AppendOrigin
  readonly owner: AppendOwner
  /** For markers: the `transaction.version`, which determines the producer epoch that a marker must have. */
  transactionVersion = 0
  /** For restored batches, by row: the append fails with OFFSET_OUT_OF_RANGE unless the log ends at this offset. */
  expectedOffsets: Map<number, number> | undefined

  /**
   * The range of each row's whole, validated batches. The log overwrites their base offsets and leader epochs, so the
   * bytes must not be changed or reused until the table is settled.
   */
  readonly buffers: BatchBuffer[]
  readonly starts: number[]
  readonly ends: number[]
  /** Replicated batches keep their own leader epochs. */
  readonly leaderEpochs: LeaderEpoch[]

  /** The results, as in `AppendOutcome`. They are final once the row is settled. */
  readonly errorCodes: number[]
  readonly baseOffsets: Offset[]
  readonly lastOffsets: Offset[]
  readonly logAppendTimesMs: number[]
  readonly logStartOffsets: Offset[]
  #duplicateRows: Set<number> | undefined
  #pendingCount: number

  constructor(origin: AppendOrigin, rowCount: number, owner: AppendOwner) {
    this.origin = origin
    this.owner = owner
    this.buffers = new Array<BatchBuffer>(rowCount)
    this.starts = new Array<number>(rowCount)
    this.ends = new Array<number>(rowCount)
    this.leaderEpochs = new Array<LeaderEpoch>(rowCount)
    this.errorCodes = new Array<number>(rowCount)
    this.baseOffsets = new Array<Offset>(rowCount)
    this.lastOffsets = new Array<Offset>(rowCount)
    this.logAppendTimesMs = new Array<number>(rowCount)
    this.logStartOffsets = new Array<Offset>(rowCount)
    this.#pendingCount = rowCount
  }

  setRange(row: number, buffer: BatchBuffer, start: number, end: number): void {
    this.buffers[row] = buffer
    this.starts[row] = start
    this.ends[row] = end
  }

  setBytes(row: number, bytes: Uint8Array): void {
    this.setRange(row, new BatchBuffer(bytes), 0, bytes.length)
  }

  bytesOf(row: number): Uint8Array {
    return this.buffers[row]!.subarray(this.starts[row]!, this.ends[row]!)
  }

  sizeOf(row: number): number {
    return this.ends[row]! - this.starts[row]!
  }

  setOffsets(row: number, baseOffset: Offset, lastOffset: Offset, logAppendTimeMs: number): void {
    this.errorCodes[row] = ErrorCode.NONE
    this.baseOffsets[row] = baseOffset
    this.lastOffsets[row] = lastOffset
    this.logAppendTimesMs[row] = logAppendTimeMs
  }

  setError(row: number, errorCode: number): void {
    this.setOffsets(row, NO_OFFSET, NO_OFFSET, -1)
    this.errorCodes[row] = errorCode
    this.#duplicateRows?.delete(row)
  }

  markDuplicate(row: number): void {
    ;(this.#duplicateRows ??= new Set()).add(row)
  }

  isDuplicate(row: number): boolean {
    return this.#duplicateRows?.has(row) === true
  }

  /** Whether the row's batches are added to the log. */
  isAccepted(row: number): boolean {
    return this.errorCodes[row] === ErrorCode.NONE && !this.isDuplicate(row)
  }

  /** Makes a row's result final. The owner calls this itself for each row that it passes to no log. */
  settle(row: number, logStartOffset: Offset): void {
    this.logStartOffsets[row] = logStartOffset
    if (--this.#pendingCount === 0) this.owner.onSettled()
  }
}
