import { writeInt64 as writeExactInt64 } from '@samsa/protocol'

export {
  readInt16,
  readInt32,
  readInt64,
  readUint32,
  writeInt16,
  writeInt32,
} from '@samsa/protocol'

const INT64_LIMIT = 9_223_372_036_854_775_808
const INT64_MAX = 9_223_372_036_854_775_807n

/**
 * Writes an int64 field of a log file, exact up to 2^53. Values above the int64 range are clamped, so that a
 * rounded timestamp of 2^63−1 stays positive.
 */
export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  writeExactInt64(bytes, at, value >= INT64_LIMIT ? INT64_MAX : value)
}
