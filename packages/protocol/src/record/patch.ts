import type { Checksum } from '../checksum/checksum.ts'
import { shiftCrc32c } from '../checksum/crc32c-shift.ts'
import {
  type Int64,
  readInt16,
  readInt32,
  readInt64,
  readInt64Wide,
  writeInt16,
  writeInt32,
  writeInt64,
} from './bytes.ts'
import {
  ATTRIBUTES_OFFSET,
  BASE_OFFSET_OFFSET,
  BASE_SEQUENCE_OFFSET,
  BATCH_LENGTH_OFFSET,
  COMPRESSION_CODEC_MASK,
  CONTROL_FLAG_MASK,
  DELETE_HORIZON_FLAG_MASK,
  CRC_OFFSET,
  LOG_APPEND_TIME,
  LOG_OVERHEAD,
  MAX_TIMESTAMP_OFFSET,
  PARTITION_LEADER_EPOCH_OFFSET,
  PRODUCER_EPOCH_OFFSET,
  PRODUCER_ID_OFFSET,
  RECORDS_COUNT_OFFSET,
  TIMESTAMP_TYPE_MASK,
  type TimestampType,
  timestampTypeOf,
  TRANSACTIONAL_FLAG_MASK,
} from './layout.ts'

/** Sets the base offset and leader epoch. The CRC covers neither, so it stays valid. */
export function patchOffsets(
  bytes: Uint8Array,
  position: number,
  baseOffset: Int64,
  leaderEpoch: number,
): void {
  writeInt64(bytes, position + BASE_OFFSET_OFFSET, baseOffset)
  writeInt32(bytes, position + PARTITION_LEADER_EPOCH_OFFSET, leaderEpoch)
}

/**
 * Sets the max timestamp and timestamp type and updates the CRC. Does nothing if both already match; otherwise also
 * clears undefined attribute bits, as Apache Kafka does.
 */
export function patchMaxTimestamp(
  bytes: Uint8Array,
  position: number,
  maxTimestamp: Int64,
  timestampType: TimestampType,
  checksum: Checksum,
): void {
  if (hasMaxTimestamp(bytes, position, maxTimestamp, timestampType)) return
  writeMaxTimestamp(bytes, position, maxTimestamp, timestampType)
  patchCrc(bytes, position, checksum)
}

/**
 * Like `patchMaxTimestamp`, but derives the new CRC from the stored one instead of reading the records. `batch` must
 * be exactly one batch, with a valid CRC.
 */
export function patchVerifiedMaxTimestamp(
  batch: Uint8Array,
  maxTimestamp: Int64,
  timestampType: TimestampType,
  checksum: Checksum,
): void {
  if (hasMaxTimestamp(batch, 0, maxTimestamp, timestampType)) return
  const before = checksum.crc32c(batch, ATTRIBUTES_OFFSET, PRODUCER_ID_OFFSET)
  writeMaxTimestamp(batch, 0, maxTimestamp, timestampType)
  const after = checksum.crc32c(batch, ATTRIBUTES_OFFSET, PRODUCER_ID_OFFSET)
  const change = shiftCrc32c(before ^ after, batch.length - PRODUCER_ID_OFFSET)
  writeInt32(batch, CRC_OFFSET, readInt32(batch, CRC_OFFSET) ^ change)
}

/**
 * Sets the producer's fields, and derives the new CRC from the stored one instead of reading the records. `batch` must
 * be exactly one batch. A CRC that was wrong stays wrong.
 */
export function patchProducer(
  batch: Uint8Array,
  { producerId, producerEpoch }: { readonly producerId: Int64; readonly producerEpoch: number },
  baseSequence: number,
  isTransactional: boolean,
  checksum: Checksum,
): void {
  const before = checksum.crc32c(batch, ATTRIBUTES_OFFSET, RECORDS_COUNT_OFFSET)
  const others = readInt16(batch, ATTRIBUTES_OFFSET) & ~TRANSACTIONAL_FLAG_MASK
  writeInt16(batch, ATTRIBUTES_OFFSET, isTransactional ? others | TRANSACTIONAL_FLAG_MASK : others)
  writeInt64(batch, PRODUCER_ID_OFFSET, producerId)
  writeInt16(batch, PRODUCER_EPOCH_OFFSET, producerEpoch)
  writeInt32(batch, BASE_SEQUENCE_OFFSET, baseSequence)
  const after = checksum.crc32c(batch, ATTRIBUTES_OFFSET, RECORDS_COUNT_OFFSET)
  const change = shiftCrc32c(before ^ after, batch.length - RECORDS_COUNT_OFFSET)
  writeInt32(batch, CRC_OFFSET, readInt32(batch, CRC_OFFSET) ^ change)
}

function hasMaxTimestamp(
  bytes: Uint8Array,
  position: number,
  maxTimestamp: Int64,
  timestampType: TimestampType,
): boolean {
  return (
    timestampTypeOf(readInt16(bytes, position + ATTRIBUTES_OFFSET)) === timestampType &&
    isInt64(bytes, position + MAX_TIMESTAMP_OFFSET, maxTimestamp)
  )
}

function writeMaxTimestamp(
  bytes: Uint8Array,
  position: number,
  maxTimestamp: Int64,
  timestampType: TimestampType,
): void {
  const attributes = readInt16(bytes, position + ATTRIBUTES_OFFSET)
  const typeBit = timestampType === LOG_APPEND_TIME ? TIMESTAMP_TYPE_MASK : 0
  const stamped = (attributes & MEANINGFUL_ATTRIBUTES & ~TIMESTAMP_TYPE_MASK) | typeBit
  writeInt16(bytes, position + ATTRIBUTES_OFFSET, stamped)
  writeInt64(bytes, position + MAX_TIMESTAMP_OFFSET, maxTimestamp)
}

const MEANINGFUL_ATTRIBUTES =
  COMPRESSION_CODEC_MASK |
  TIMESTAMP_TYPE_MASK |
  TRANSACTIONAL_FLAG_MASK |
  CONTROL_FLAG_MASK |
  DELETE_HORIZON_FLAG_MASK

function isInt64(bytes: Uint8Array, at: number, value: Int64): boolean {
  return typeof value === 'bigint'
    ? readInt64Wide(bytes, at) === value
    : readInt64(bytes, at) === value
}

/** Recomputes and stores the batch's CRC. */
export function patchCrc(bytes: Uint8Array, position: number, checksum: Checksum): void {
  const end = position + LOG_OVERHEAD + readInt32(bytes, position + BATCH_LENGTH_OFFSET)
  writeInt32(
    bytes,
    position + CRC_OFFSET,
    checksum.crc32c(bytes, position + ATTRIBUTES_OFFSET, end),
  )
}
