import type { Checksum } from '../checksum/checksum.ts'
import { CODEC_NONE } from '../compression/codec.ts'
import type { Compression } from '../compression/compression.ts'
import { STORED_RULES } from '../compression/rules.ts'
import type { BatchView } from './batch.ts'
import { CorruptBatchError } from './errors.ts'
import { RECORD_BATCH_OVERHEAD } from './layout.ts'
import { RecordCursor, type RecordHeader } from './record-cursor.ts'

/** A decoded record. Its key, value and headers are views of the batch's payload. */
export interface BatchRecord {
  readonly offset: number
  readonly timestamp: number
  /** Sequence number; −1 if the batch has none. */
  readonly sequence: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/**
 * Default limit on a batch's decompressed size, about a hundred times the default `max.message.bytes`. Apache Kafka
 * has no such limit.
 */
export const DECOMPRESSED_BYTES_MAX = 134_217_728

/** Returns the decompressed records of a magic 2 batch, or a view if it is uncompressed. Throws `CompressionError`. */
export function decompressPayload(
  batch: BatchView,
  compression: Compression,
  outputBytesMax: number = DECOMPRESSED_BYTES_MAX,
): Uint8Array {
  const codec = batch.codec
  return codec === CODEC_NONE
    ? batch.payload
    : compression.decompress(codec, batch.payload, outputBytesMax, STORED_RULES)
}

/** Throws `CorruptBatchError` if the size or CRC of a magic 2 batch is invalid. */
export function ensureValid(batch: BatchView, checksum: Checksum): void {
  if (batch.sizeBytes < RECORD_BATCH_OVERHEAD) {
    const why = `${batch.sizeBytes} bytes is shorter than the ${RECORD_BATCH_OVERHEAD}-byte batch header`
    throw new CorruptBatchError(batch.baseOffset, why)
  }
  const computed = batch.computeCrc(checksum)
  if (computed !== batch.crc) {
    const why = `stored CRC ${hex(batch.crc)}, computed ${hex(computed)}`
    throw new CorruptBatchError(batch.baseOffset, why)
  }
}

const hex = (value: number): string => `0x${value.toString(16).padStart(8, '0')}`

/** Points a cursor at the records of a magic 2 batch, decompressing them if necessary. */
export function openRecords(
  batch: BatchView,
  compression: Compression,
  cursor: RecordCursor = new RecordCursor(),
  outputBytesMax: number = DECOMPRESSED_BYTES_MAX,
): RecordCursor {
  return cursor.begin(batch, decompressPayload(batch, compression, outputBytesMax))
}

/**
 * Yields the records of a magic 2 batch as objects. Hot paths should use `RecordCursor` instead. Throws
 * `InvalidRecordError` or `CompressionError` during iteration.
 */
export function* records(
  batch: BatchView,
  compression: Compression,
  outputBytesMax: number = DECOMPRESSED_BYTES_MAX,
): Generator<BatchRecord, void> {
  const cursor = openRecords(batch, compression, new RecordCursor(), outputBytesMax)
  while (cursor.next()) {
    const { offset, timestamp, sequence, key, value, headers } = cursor
    yield { offset, timestamp, sequence, key, value, headers }
  }
}
