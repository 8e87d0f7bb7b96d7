import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { BatchTransaction, CoordinatorRecord, WriteResult } from './operation.ts'
import { recordBytesMax } from './record-size.ts'

/** Records that must stay in the same batch. */
export interface BatchPart {
  readonly records: CoordinatorRecord[]
  bytesMax: number
  readonly transaction: BatchTransaction | undefined
}

/**
 * Splits an operation's records into parts that each fit in one batch. Returns undefined if a record or an atomic
 * write is too large.
 */
export function splitIntoParts(
  decided: WriteResult<unknown>,
  batchBytesMax: number,
): BatchPart[] | undefined {
  const { records, transaction, isAtomic = true } = decided
  if (records.length === 0 && transaction?.end === undefined) return []
  const room = batchBytesMax - RECORD_BATCH_OVERHEAD
  let part: BatchPart = { records: [], bytesMax: 0, transaction }
  const parts = [part]
  for (const record of records) {
    const size = recordBytesMax(record)
    if (size > room) return undefined
    if (part.bytesMax + size > room) {
      if (isAtomic) return undefined
      part = { records: [], bytesMax: 0, transaction }
      parts.push(part)
    }
    part.records.push(record)
    part.bytesMax += size
  }
  return parts
}

/** Number of log offsets that the part uses. A transaction marker uses one. */
export function countOffsets({ records }: BatchPart): number {
  return Math.max(records.length, 1)
}
