import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { BatchTransaction, CoordinatorRecord, Decided } from './operation.ts'
import { recordBytesMax } from './record-size.ts'

/** Records that must stay in the same batch. */
export interface Part {
  readonly records: CoordinatorRecord[]
  bytesMax: number
  readonly transaction: BatchTransaction | undefined
}

/**
 * Splits an operation's records into parts that each fit in one batch. Returns undefined if a record or an atomic
 * write is too large.
 */
export function partsOf(decided: Decided<unknown>, batchBytesMax: number): Part[] | undefined {
  const { records, transaction, isAtomic = true } = decided
  if (records.length === 0 && transaction?.end === undefined) return []
  const room = batchBytesMax - RECORD_BATCH_OVERHEAD
  let part: Part = { records: [], bytesMax: 0, transaction }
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
export function offsetsOf({ records }: Part): number {
  return Math.max(records.length, 1)
}
