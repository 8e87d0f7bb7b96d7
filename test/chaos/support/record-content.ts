import type { NewRecord, RecordCursor } from '@samsa/protocol'

const VALUE_BYTES = 100
const NUMBER_AT = 4
const NUMBER_HEADER = Buffer.from('number')

/**
 * In the compacted test topics, most records use a small set of hot keys. The other keys are rarely overwritten, so
 * their records survive for a long time.
 */
const HOT_KEYS = 500
const COLD_KEYS = 20_000
const COLD_EVERY = 8
const TOMBSTONE_EVERY = 10

/** Hashes a record number and a salt to an integer below the given limit. */
function hashBelow(number: number, salt: number, below: number): number {
  let hash = Math.imul(number + 1, 0x9e3779b1) ^ Math.imul(salt, 0x27d4eb2f)
  hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return ((hash ^ (hash >>> 16)) >>> 0) % below
}

/** Returns the key for the test record with this number, in a compacted topic. */
export function keyOf(number: number): number {
  return hashBelow(number, 1, COLD_EVERY) === 0
    ? HOT_KEYS + hashBelow(number, 2, COLD_KEYS)
    : hashBelow(number, 3, HOT_KEYS)
}

export const isTombstone = (number: number): boolean => hashBelow(number, 4, TOMBSTONE_EVERY) === 0

/** Builds a record value that contains the producer's stream ID and the record's number. */
function valueOf(stream: number, number: number): Buffer {
  const value = Buffer.alloc(VALUE_BYTES, stream)
  value.writeUInt32BE(stream, 0)
  value.writeDoubleBE(number, NUMBER_AT)
  return value
}

export function plainRecord(stream: number, number: number, timestamp: number): NewRecord {
  return { key: null, value: valueOf(stream, number), timestamp }
}

/** Builds a record for a compacted topic. The record number is stored in a header, so that tombstones have one too. */
export function keyedRecord(stream: number, number: number, timestamp: number): NewRecord {
  const headers = [{ key: NUMBER_HEADER, value: Buffer.from(String(number)) }]
  const value = isTombstone(number) ? null : valueOf(stream, number)
  return { key: Buffer.from(String(keyOf(number))), value, timestamp, headers }
}

/**
 * Returns the test's sequence number stored in the cursor's first record. Throws if any record is from another
 * producer or the numbers have a gap.
 */
export function firstPlainNumber(cursor: RecordCursor, stream: number): number {
  let first = -1
  while (cursor.next()) {
    const value = Buffer.from(cursor.value ?? [])
    const number = value.readDoubleBE(NUMBER_AT)
    if (first < 0) first = number - cursor.offsetDelta
    if (value.readUInt32BE(0) !== stream || number !== first + cursor.offsetDelta) {
      throw new Error(`offset ${cursor.offset}: expected record ${first + cursor.offsetDelta}`)
    }
  }
  return first
}

/**
 * Returns the record number stored in the cursor's current record. Throws if its key or value differs from what was
 * sent.
 */
export function keyedNumber(cursor: RecordCursor, stream: number): number {
  const number = Number(Buffer.from(cursor.headers[0]?.value ?? []).toString())
  const { key, value } = keyedRecord(stream, number, 0)
  if (!isSame(key, cursor.key) || !isSame(value, cursor.value)) {
    throw new Error(`offset ${cursor.offset}: key or value does not match record ${number}`)
  }
  return number
}

function isSame(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0
}
