import type { LeaderEpoch, Offset, ProducerId } from '@samsa/base'
import type { Checksum } from '../checksum/checksum.ts'
import { readInt8, readInt16, readInt32, readInt64, readInt64Wide, readUint32 } from './bytes.ts'
import {
  ATTRIBUTES_OFFSET,
  BASE_OFFSET_OFFSET,
  BASE_SEQUENCE_OFFSET,
  BASE_TIMESTAMP_OFFSET,
  BATCH_LENGTH_OFFSET,
  codecOf,
  CRC_OFFSET,
  hasDeleteHorizon,
  incrementSequence,
  isControl,
  isTransactional,
  LAST_OFFSET_DELTA_OFFSET,
  LOG_APPEND_TIME,
  LOG_OVERHEAD,
  MAGIC_OFFSET,
  MAX_TIMESTAMP_OFFSET,
  NO_SEQUENCE,
  PARTITION_LEADER_EPOCH_OFFSET,
  PRODUCER_EPOCH_OFFSET,
  PRODUCER_ID_OFFSET,
  RECORD_BATCH_OVERHEAD,
  RECORDS_COUNT_OFFSET,
  RECORDS_OFFSET,
  type TimestampType,
  timestampTypeOf,
} from './layout.ts'

/**
 * A zero-copy view of a magic 2 record batch; each getter reads its field from the buffer. `reset` points the view
 * at another batch, so a loop over a segment allocates no objects.
 *
 * The view validates nothing: the caller must know that a complete magic 2 batch is present (`BatchWalker` does).
 * `batchLength`, `sizeBytes` and `magic` are also correct for older formats, which are otherwise read with
 * `LegacyBatchView`. int64 fields are rounded to the nearest number; those that can exceed 2^53 also have a `Wide`
 * getter.
 */
export class BatchView {
  bytes: Uint8Array
  position: number

  constructor(bytes: Uint8Array, position: number = 0) {
    this.bytes = bytes
    this.position = position
  }

  /** Points the view at another batch. */
  reset(bytes: Uint8Array, position: number): this {
    this.bytes = bytes
    this.position = position
    return this
  }

  get baseOffset(): Offset {
    return readInt64(this.bytes, this.position + BASE_OFFSET_OFFSET) as Offset
  }

  get baseOffsetWide(): bigint {
    return readInt64Wide(this.bytes, this.position + BASE_OFFSET_OFFSET)
  }

  /** The batch length field, which counts the bytes that follow it. */
  get batchLength(): number {
    return readInt32(this.bytes, this.position + BATCH_LENGTH_OFFSET)
  }

  /** Size of the whole batch, including the base offset and length fields. */
  get sizeBytes(): number {
    return LOG_OVERHEAD + readInt32(this.bytes, this.position + BATCH_LENGTH_OFFSET)
  }

  /** Position at which the next batch begins. */
  get endPosition(): number {
    return this.position + this.sizeBytes
  }

  get leaderEpoch(): LeaderEpoch {
    return readInt32(this.bytes, this.position + PARTITION_LEADER_EPOCH_OFFSET) as LeaderEpoch
  }

  get magic(): number {
    return readInt8(this.bytes, this.position + MAGIC_OFFSET)
  }

  /** The stored CRC-32C, which covers everything from the attributes on. */
  get crc(): number {
    return readUint32(this.bytes, this.position + CRC_OFFSET)
  }

  get attributes(): number {
    return readInt16(this.bytes, this.position + ATTRIBUTES_OFFSET)
  }

  get lastOffsetDelta(): number {
    return readInt32(this.bytes, this.position + LAST_OFFSET_DELTA_OFFSET)
  }

  get lastOffset(): Offset {
    return (this.baseOffset + this.lastOffsetDelta) as Offset
  }

  /** The offset after this batch. */
  get nextOffset(): Offset {
    return (this.baseOffset + this.lastOffsetDelta + 1) as Offset
  }

  /** Base for the records' timestamp deltas. If `hasDeleteHorizon` is set, this is the delete horizon. */
  get baseTimestamp(): number {
    return readInt64(this.bytes, this.position + BASE_TIMESTAMP_OFFSET)
  }

  get baseTimestampWide(): bigint {
    return readInt64Wide(this.bytes, this.position + BASE_TIMESTAMP_OFFSET)
  }

  /** Largest record timestamp. With LogAppendTime, it is the timestamp of every record. */
  get maxTimestamp(): number {
    return readInt64(this.bytes, this.position + MAX_TIMESTAMP_OFFSET)
  }

  get maxTimestampWide(): bigint {
    return readInt64Wide(this.bytes, this.position + MAX_TIMESTAMP_OFFSET)
  }

  get producerId(): ProducerId {
    return readInt64(this.bytes, this.position + PRODUCER_ID_OFFSET) as ProducerId
  }

  get producerIdWide(): bigint {
    return readInt64Wide(this.bytes, this.position + PRODUCER_ID_OFFSET)
  }

  get hasProducerId(): boolean {
    return readInt32(this.bytes, this.position + PRODUCER_ID_OFFSET) >= 0
  }

  get producerEpoch(): number {
    return readInt16(this.bytes, this.position + PRODUCER_EPOCH_OFFSET)
  }

  get baseSequence(): number {
    return readInt32(this.bytes, this.position + BASE_SEQUENCE_OFFSET)
  }

  /** Sequence number of the last record, wrapping at 2^31; −1 if the batch has no sequence. */
  get lastSequence(): number {
    const baseSequence = this.baseSequence
    return baseSequence === NO_SEQUENCE
      ? NO_SEQUENCE
      : incrementSequence(baseSequence, this.lastOffsetDelta)
  }

  get recordsCount(): number {
    return readInt32(this.bytes, this.position + RECORDS_COUNT_OFFSET)
  }

  /** Compression codec id, 0 to 7; 5 to 7 are invalid. */
  get codec(): number {
    return codecOf(this.attributes)
  }

  get isCompressed(): boolean {
    return codecOf(this.attributes) !== 0
  }

  get timestampType(): TimestampType {
    return timestampTypeOf(this.attributes)
  }

  get isLogAppendTime(): boolean {
    return timestampTypeOf(this.attributes) === LOG_APPEND_TIME
  }

  get isTransactional(): boolean {
    return isTransactional(this.attributes)
  }

  get isControl(): boolean {
    return isControl(this.attributes)
  }

  get hasDeleteHorizon(): boolean {
    return hasDeleteHorizon(this.attributes)
  }

  /** Time from which compaction may remove the batch's tombstones or transaction marker; undefined if not set. */
  get deleteHorizonMs(): number | undefined {
    return this.hasDeleteHorizon ? this.baseTimestamp : undefined
  }

  /** View of the records section, not decompressed. */
  get payload(): Uint8Array {
    return this.bytes.subarray(this.position + RECORDS_OFFSET, this.endPosition)
  }

  /** View of the whole batch. */
  get batchBytes(): Uint8Array {
    return this.bytes.subarray(this.position, this.endPosition)
  }

  /** Computes the batch's CRC from its bytes, for comparison with the stored one. */
  computeCrc(checksum: Checksum): number {
    return checksum.crc32c(this.bytes, this.position + ATTRIBUTES_OFFSET, this.endPosition)
  }

  /** Whether the size and CRC are valid. The records are not checked. */
  isValid(checksum: Checksum): boolean {
    return this.sizeBytes >= RECORD_BATCH_OVERHEAD && this.crc === this.computeCrc(checksum)
  }
}
