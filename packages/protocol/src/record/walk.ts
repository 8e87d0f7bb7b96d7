import { BatchView } from './batch.ts'
import { readInt8, readInt32 } from './bytes.ts'
import { InvalidBatchHeaderError } from './errors.ts'
import {
  BATCH_LENGTH_OFFSET,
  HEADER_SIZE_UP_TO_MAGIC,
  LOG_OVERHEAD,
  MAGIC_OFFSET,
  MAGIC_V0,
  MAGIC_V2,
  RECORD_OVERHEAD_V0,
} from './layout.ts'

/** Returned instead of a batch size when the batch is incomplete. */
export const PARTIAL_BATCH = -1
/** Returned instead of a batch size when the length field is too small for any message format. */
export const BAD_BATCH_LENGTH = -2
/** Returned instead of a batch size when the magic byte is unknown. */
export const BAD_BATCH_MAGIC = -3

/**
 * Returns the size of the batch at `position`, or `PARTIAL_BATCH`, `BAD_BATCH_LENGTH` or `BAD_BATCH_MAGIC`. Checks
 * in Kafka's order: length, magic, completeness. A magic 2 batch may still be shorter than its own header.
 */
export function batchSizeAt(bytes: Uint8Array, position: number, end: number): number {
  const bytesLeft = end - position
  if (bytesLeft < LOG_OVERHEAD) return PARTIAL_BATCH
  const batchLength = readInt32(bytes, position + BATCH_LENGTH_OFFSET)
  if (batchLength < RECORD_OVERHEAD_V0) return BAD_BATCH_LENGTH
  if (bytesLeft < HEADER_SIZE_UP_TO_MAGIC) return PARTIAL_BATCH
  const magic = readInt8(bytes, position + MAGIC_OFFSET)
  if (magic < MAGIC_V0 || magic > MAGIC_V2) return BAD_BATCH_MAGIC
  const sizeBytes = LOG_OVERHEAD + batchLength
  return bytesLeft < sizeBytes ? PARTIAL_BATCH : sizeBytes
}

/**
 * Iterates over the consecutive batches in `bytes[start, end)`:
 *
 * ```ts
 * const walker = new BatchWalker(bytes)
 * while (walker.next()) use(walker.batch)
 * walker.partialBytes // size of a truncated last batch, as at the end of a fetch
 * ```
 *
 * `next` throws `InvalidBatchHeaderError` on an invalid length or magic. Every returned batch is complete, but its
 * CRC and content are not checked, and a magic 2 batch may be shorter than `RECORD_BATCH_OVERHEAD`
 * (`BatchView.isValid` rejects it).
 */
export class BatchWalker {
  readonly batch: BatchView
  /** Position of the next batch. */
  position: number
  readonly end: number

  constructor(bytes: Uint8Array, start: number = 0, end: number = bytes.length) {
    this.batch = new BatchView(bytes, start)
    this.position = start
    this.end = end
  }

  /** Moves to the next batch; returns false if no complete batch is left. */
  next(): boolean {
    const { batch, position } = this
    const sizeBytes = batchSizeAt(batch.bytes, position, this.end)
    if (sizeBytes < 0) {
      if (sizeBytes === PARTIAL_BATCH) return false
      throw invalidHeader(batch.bytes, position, sizeBytes)
    }
    batch.position = position
    this.position = position + sizeBytes
    return true
  }

  /** Number of bytes after the last complete batch; valid once `next` has returned false. */
  get partialBytes(): number {
    return this.end - this.position
  }
}

/**
 * Calls the callback for each complete batch, reusing one `BatchView`. Returns the number of bytes after the last
 * complete batch.
 */
export function walkBatches(
  bytes: Uint8Array,
  visit: (batch: BatchView) => void,
  start: number = 0,
  end: number = bytes.length,
): number {
  const walker = new BatchWalker(bytes, start, end)
  while (walker.next()) visit(walker.batch)
  return walker.partialBytes
}

function invalidHeader(bytes: Uint8Array, position: number, why: number): InvalidBatchHeaderError {
  if (why === BAD_BATCH_LENGTH) {
    const batchLength = readInt32(bytes, position + BATCH_LENGTH_OFFSET)
    return new InvalidBatchHeaderError(
      position,
      `batch length ${batchLength} is below the minimum of ${RECORD_OVERHEAD_V0}`,
    )
  }
  return new InvalidBatchHeaderError(
    position,
    `magic ${readInt8(bytes, position + MAGIC_OFFSET)} is not a known batch format (0, 1 or 2)`,
  )
}
