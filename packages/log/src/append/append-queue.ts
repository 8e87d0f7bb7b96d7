import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { AppendTable } from '../append-table.ts'
import type { AppendDone, AppendEntry, AppendOutcome } from '../types.ts'

/** Capacity that an empty queue retains. Larger arrays are released. */
const KEPT_MAX = 1024

/**
 * A log's queued appends: row `rows[i]` of `tables[i]`, for `head ≤ i < tail`. The slots are reused, because the
 * queue is usually empty and allocating new arrays would cost more than the append.
 */
export class AppendQueue {
  tables: (AppendTable | undefined)[] = []
  rows: number[] = []
  head = 0
  tail = 0
  sizeBytes = 0
  /** Keeps the compiler from removing the reads of `prefetchHeaders`. */
  prefetched = 0

  get length(): number {
    return this.tail - this.head
  }

  push(table: AppendTable, row: number): void {
    this.tables[this.tail] = table
    this.rows[this.tail] = row
    this.tail += 1
    this.sizeBytes += table.sizeOf(row)
  }

  /** Loads the first appends' headers into the CPU's cache. In a loop this short, the cache misses overlap. */
  prefetchHeaders(count: number): void {
    for (let index = this.head; index < this.head + count; index++) {
      const { buffers, starts } = this.tables[index]!
      const row = this.rows[index]!
      const { view } = buffers[row]!
      this.prefetched ^=
        view.getInt8(starts[row]!) ^ view.getInt8(starts[row]! + RECORD_BATCH_OVERHEAD - 1)
    }
  }

  /** Removes the oldest append. The queue must not be empty. */
  shift(): void {
    this.sizeBytes -= this.tables[this.head]!.sizeOf(this.rows[this.head]!)
    this.tables[this.head] = undefined
    this.head += 1
    if (this.head >= KEPT_MAX && this.head * 2 >= this.tail) {
      this.tables = this.tables.slice(this.head, this.tail)
      this.rows = this.rows.slice(this.head, this.tail)
    } else if (this.head < this.tail) return
    this.tail -= this.head
    this.head = 0
  }
}

/** Returns a table with the entry as its only row. */
export function tableOf(entry: AppendEntry, done: AppendDone): AppendTable {
  const table: AppendTable = new AppendTable(entry.origin, 1, {
    onSettled: () => done(outcomeOf(table, 0)),
  })
  table.transactionVersion = entry.transactionVersion ?? 0
  table.setBytes(0, entry.bytes)
  table.leaderEpochs[0] = entry.leaderEpoch
  return table
}

export function outcomeOf(table: AppendTable, row: number): AppendOutcome {
  return {
    errorCode: table.errorCodes[row]!,
    baseOffset: table.baseOffsets[row]!,
    lastOffset: table.lastOffsets[row]!,
    logAppendTimeMs: table.logAppendTimesMs[row]!,
    logStartOffset: table.logStartOffsets[row]!,
    isDuplicate: table.isDuplicate(row),
  }
}
