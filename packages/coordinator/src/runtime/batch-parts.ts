import type { TopicConfig } from '@samsa/config'
import { varintBytes, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { CoordinatorRecord, BatchTransaction, WriteResult } from './operation.ts'

/**
 * Bytes of a record that have a fixed size: one each for the attributes, the timestamp delta (always 0) and the header
 * count (always 0).
 */
const FIXED_BYTES = 3
/** Maximum varint size of an offset delta, because a batch has fewer than 2^31 records. */
const OFFSET_DELTA_BYTES_MAX = 5

/** Maximum size of a string in a record, whose length is an int16. Flexible requests can carry longer strings. */
export const TEXT_BYTES_MAX = 32_767
const UTF8_BYTES_MAX = 3

export function fits(text: string, bytesMax: number): boolean {
  return text.length * UTF8_BYTES_MAX <= bytesMax || Buffer.byteLength(text) <= bytesMax
}

/** Returns the size of the largest batch that a topic's log accepts. */
export function batchBytesMaxOf({ log, maxMessageBytes }: TopicConfig): number {
  return Math.min(maxMessageBytes, log.segmentBytes)
}

/** Upper bound on a record's size in an uncompressed batch. Exact except for the offset delta. */
export function recordBytesMax({ key, value }: CoordinatorRecord): number {
  const body =
    FIXED_BYTES +
    OFFSET_DELTA_BYTES_MAX +
    varintBytes(key.length) +
    key.length +
    (value === null ? 1 : varintBytes(value.length) + value.length)
  return varintBytes(body) + body
}

/** Records that must stay in the same batch. */
export interface BatchPart {
  readonly records: CoordinatorRecord[]
  bytesMax: number
  readonly transaction: BatchTransaction | undefined
}

/**
 * Splits an operation's records into parts that each fit in one batch. Returns undefined if a record or an atomic
 * write is too large. If `partBytesMax` allows it, such a record or write becomes a part of its own instead.
 */
export function splitIntoParts(
  decided: WriteResult<unknown>,
  batchBytesMax: number,
  partBytesMax: number = batchBytesMax,
): BatchPart[] | undefined {
  const { records, transaction, isAtomic = true } = decided
  if (records.length === 0 && transaction?.end === undefined) return []
  const room = decided.ignoresSizeLimit === true ? Infinity : batchBytesMax - RECORD_BATCH_OVERHEAD
  let part: BatchPart = { records: [], bytesMax: 0, transaction }
  const parts = [part]
  for (const record of records) {
    const size = recordBytesMax(record)
    if (!isAtomic && part.records.length > 0 && part.bytesMax + size > room) {
      part = { records: [], bytesMax: 0, transaction }
      parts.push(part)
    }
    part.records.push(record)
    part.bytesMax += size
    if (part.bytesMax > Math.max(room, partBytesMax - RECORD_BATCH_OVERHEAD)) return undefined
  }
  return parts
}

/** Number of log offsets that these records use. A transaction marker uses one. */
export function countOffsets({ records }: BatchPart): number {
  return Math.max(records.length, 1)
}
