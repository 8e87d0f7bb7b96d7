import { BATCH_LENGTH_OFFSET, LAST_OFFSET_DELTA_OFFSET, LOG_OVERHEAD } from '@samsa/protocol'
import type { AppendTable } from '../append-table.ts'
import type { AppendQueue } from './append-queue.ts'
import type { AppendPlan } from './plan-append.ts'

/**
 * Copies a plan's results into the tables of its appends, and sets the offsets and leader epochs of the accepted
 * batches. Returns the bytes to write.
 */
export function applyPlan({ tables, rows, head }: AppendQueue, plan: AppendPlan): Uint8Array[] {
  const pieces = new Array<Uint8Array>(plan.acceptedCount)
  let pieceCount = 0
  for (let index = 0; index < plan.results.length; index++) {
    const { errorCode, baseOffset, lastOffset, logAppendTimeMs, isDuplicate } = plan.results[index]!
    const table = tables[head + index]!
    const row = rows[head + index]!
    table.setOffsets(row, baseOffset, lastOffset, logAppendTimeMs)
    table.errorCodes[row] = errorCode
    if (isDuplicate) table.markDuplicate(row)
    if (!table.isAccepted(row)) continue
    if (table.origin !== 'replication') assignOffsets(table, row)
    pieces[pieceCount++] = table.bytesOf(row)
  }
  return pieces
}

function assignOffsets(table: AppendTable, row: number): void {
  const buffer = table.buffers[row]!
  let nextOffset: number = table.baseOffsets[row]!
  for (let at = table.starts[row]!; at < table.ends[row]!;) {
    buffer.setOffsets(at, nextOffset, table.leaderEpochs[row]!)
    nextOffset += buffer.view.getInt32(at + LAST_OFFSET_DELTA_OFFSET) + 1
    at += LOG_OVERHEAD + buffer.view.getInt32(at + BATCH_LENGTH_OFFSET)
  }
}
