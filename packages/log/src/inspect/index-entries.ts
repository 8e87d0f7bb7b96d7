import { readInt32, readInt64 } from '../bytes.ts'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { abortedTransactionAt, TRANSACTION_ENTRY_BYTES } from '../index/transaction-index.ts'

export const OFFSET_ENTRY_BYTES = 8
export const TIME_ENTRY_BYTES = 12

export interface OffsetIndexEntry {
  readonly offset: number
  readonly position: number
}

export interface TimeIndexEntry {
  readonly timestamp: number
  readonly offset: number
}

/**
 * Decodes a whole `.index` file. Kafka preallocates the file, so an active segment's entries are followed by zeros;
 * decoding stops at the first entry that does not increase.
 */
export function offsetIndexEntries(bytes: Uint8Array, baseOffset: number): OffsetIndexEntry[] {
  const entries: OffsetIndexEntry[] = []
  let lastPosition = 0
  for (let at = 0; at + OFFSET_ENTRY_BYTES <= bytes.length; at += OFFSET_ENTRY_BYTES) {
    const position = readInt32(bytes, at + 4)
    if (position <= lastPosition) break
    entries.push({ offset: baseOffset + readInt32(bytes, at), position })
    lastPosition = position
  }
  return entries
}

/** Decodes a whole `.timeindex` file, stopping at any preallocated space. */
export function timeIndexEntries(bytes: Uint8Array, baseOffset: number): TimeIndexEntry[] {
  const entries: TimeIndexEntry[] = []
  let lastTimestamp = -1
  for (let at = 0; at + TIME_ENTRY_BYTES <= bytes.length; at += TIME_ENTRY_BYTES) {
    const timestamp = readInt64(bytes, at)
    if (timestamp <= lastTimestamp) break
    if (timestamp === 0 && entries.length === 0 && isZero(bytes)) break
    entries.push({ timestamp, offset: baseOffset + readInt32(bytes, at + 8) })
    lastTimestamp = timestamp
  }
  return entries
}

/** Decodes a whole `.txnindex` file, which is never preallocated. */
export function transactionIndexEntries(bytes: Uint8Array): AbortedTransaction[] {
  const entries: AbortedTransaction[] = []
  for (let at = 0; at + TRANSACTION_ENTRY_BYTES <= bytes.length; at += TRANSACTION_ENTRY_BYTES) {
    entries.push(abortedTransactionAt(bytes, at))
  }
  return entries
}

/**
 * Whether a time index was preallocated and never written. A file of exactly 12 zero bytes does not count, because
 * that is a valid entry (timestamp 0, offset 0).
 */
function isZero(bytes: Uint8Array): boolean {
  return bytes.length > TIME_ENTRY_BYTES && bytes.every((byte) => byte === 0)
}
