import { type BatchFields, type BatchTools, BatchBuilder } from './builder.ts'
import { type Int64, readInt16, readInt32, writeInt16, writeInt32 } from './bytes.ts'

/** Control record types, stored as the second int16 of the record key. */
export const CONTROL_ABORT = 0
export const CONTROL_COMMIT = 1
export const CONTROL_LEADER_CHANGE = 2
export const CONTROL_SNAPSHOT_HEADER = 3
export const CONTROL_SNAPSHOT_FOOTER = 4
export const CONTROL_KRAFT_VERSION = 5
export const CONTROL_KRAFT_VOTERS = 6

const KEY_BYTES = 4
const END_MARKER_BYTES = 6
const NEWEST_KEY_VERSION = 0
const NEWEST_END_MARKER_VERSION = 0

/** Key of a control record: int16 version, int16 type. */
export function controlKey(type: number): Uint8Array {
  const key = new Uint8Array(KEY_BYTES)
  writeInt16(key, 0, NEWEST_KEY_VERSION)
  writeInt16(key, 2, type)
  return key
}

/**
 * Returns the type of a control record, even an unknown one (readers skip those), or undefined if `key` is not a
 * valid control record key. Newer key versions start with the same fields.
 */
export function controlTypeOf(key: Uint8Array | null): number | undefined {
  if (key === null || key.length < KEY_BYTES || readInt16(key, 0) < 0) return undefined
  return readInt16(key, 2)
}

/** Value of a commit or abort marker: int16 version, int32 coordinator epoch. */
export function endMarkerValue(coordinatorEpoch: number): Uint8Array {
  const value = new Uint8Array(END_MARKER_BYTES)
  writeInt16(value, 0, NEWEST_END_MARKER_VERSION)
  writeInt32(value, 2, coordinatorEpoch)
  return value
}

/**
 * Returns the epoch of the transaction coordinator that wrote a marker, or undefined if `value` is not a valid
 * marker.
 */
export function coordinatorEpochOf(value: Uint8Array | null): number | undefined {
  if (value === null || value.length < END_MARKER_BYTES || readInt16(value, 0) < 0) return undefined
  return readInt32(value, 2)
}

/** Builds a control batch with one record. `value` is already encoded. */
export function buildControlBatch(
  tools: BatchTools,
  type: number,
  value: Uint8Array,
  timestamp: Int64,
  fields: BatchFields = {},
): Uint8Array {
  const builder = new BatchBuilder(tools, { ...fields, isControl: true })
  builder.append({ key: controlKey(type), value, timestamp })
  return builder.build()
}

/** Builds the commit or abort marker that ends a producer's transaction in a partition (KIP-98). */
export function buildEndMarker(
  tools: BatchTools,
  outcome: 'commit' | 'abort',
  coordinatorEpoch: number,
  timestamp: Int64,
  fields: BatchFields & { readonly producerId: Int64; readonly producerEpoch: number },
): Uint8Array {
  const type = outcome === 'commit' ? CONTROL_COMMIT : CONTROL_ABORT
  const value = endMarkerValue(coordinatorEpoch)
  return buildControlBatch(tools, type, value, timestamp, { ...fields, isTransactional: true })
}
