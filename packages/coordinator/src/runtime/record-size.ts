import { varintBytes } from '@samsa/protocol'
import type { CoordinatorRecord } from './operation.ts'

/** One byte each for the attributes, the timestamp delta (always 0) and the header count (always 0). */
const FIXED_BYTES = 3
/** Maximum varint size of an offset delta, because a batch has fewer than 2^31 records. */
const OFFSET_DELTA_BYTES_MAX = 5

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
