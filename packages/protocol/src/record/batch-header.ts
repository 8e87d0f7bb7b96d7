import type { LeaderEpoch, MemoryRange, Offset, ProducerId } from '@samsa/base'
import {
  ATTRIBUTES_OFFSET,
  BASE_OFFSET_OFFSET,
  BASE_SEQUENCE_OFFSET,
  BASE_TIMESTAMP_OFFSET,
  BATCH_LENGTH_OFFSET,
  COMPRESSION_CODEC_MASK,
  CONTROL_FLAG_MASK,
  CRC_OFFSET,
  incrementSequence,
  LAST_OFFSET_DELTA_OFFSET,
  LOG_OVERHEAD,
  MAGIC_OFFSET,
  MAX_TIMESTAMP_OFFSET,
  NO_SEQUENCE,
  PARTITION_LEADER_EPOCH_OFFSET,
  PRODUCER_EPOCH_OFFSET,
  PRODUCER_ID_OFFSET,
  RECORDS_COUNT_OFFSET,
  TIMESTAMP_TYPE_MASK,
  TRANSACTIONAL_FLAG_MASK,
} from './layout.ts'

const UINT32 = 4_294_967_296

/** Bytes that hold many batches, such as a whole request. Creating one costs about as much as reading five headers. */
export class BatchBuffer {
  readonly bytes: Uint8Array
  readonly view: DataView
  readonly #memory: ArrayBufferLike
  readonly #byteOffset: number

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
    this.#memory = bytes.buffer
    this.#byteOffset = bytes.byteOffset
    this.view = new DataView(this.#memory, bytes.byteOffset, bytes.length)
  }

  rangeOf(start: number, end: number): MemoryRange {
    return { buffer: this.#memory, byteOffset: this.#byteOffset + start, length: end - start }
  }

  /** Like `bytes.subarray`, but without its slow look-up of the underlying memory. */
  subarray(start: number, end: number): Uint8Array {
    return new Uint8Array(this.#memory, this.#byteOffset + start, end - start)
  }

  /** Sets a batch's base offset and leader epoch. The CRC covers neither, so it stays valid. */
  setOffsets(position: number, baseOffset: number, leaderEpoch: number): void {
    const { view } = this
    view.setInt32(position + BASE_OFFSET_OFFSET, (baseOffset / UINT32) | 0)
    view.setInt32(position + BASE_OFFSET_OFFSET + 4, baseOffset | 0)
    view.setInt32(position + PARTITION_LEADER_EPOCH_OFFSET, leaderEpoch)
  }
}

/**
 * A copy of the fields of a magic 2 batch header from which a log derives its state. They mean the same as in
 * `BatchView`, which decodes a field again at each use.
 */
export class BatchSummary {
  baseOffset = 0 as Offset
  sizeBytes = 0
  leaderEpoch = 0 as LeaderEpoch
  attributes = 0
  lastOffsetDelta = 0
  maxTimestamp = 0
  producerId = 0 as ProducerId
  producerEpoch = 0
  baseSequence = 0

  /** Throws `RangeError` if the buffer ends within the header. */
  read({ view }: BatchBuffer, position: number): this {
    this.baseOffset = int64At(view, position + BASE_OFFSET_OFFSET) as Offset
    this.sizeBytes = LOG_OVERHEAD + view.getInt32(position + BATCH_LENGTH_OFFSET)
    this.leaderEpoch = view.getInt32(position + PARTITION_LEADER_EPOCH_OFFSET) as LeaderEpoch
    this.attributes = view.getInt16(position + ATTRIBUTES_OFFSET)
    this.lastOffsetDelta = view.getInt32(position + LAST_OFFSET_DELTA_OFFSET)
    this.maxTimestamp = int64At(view, position + MAX_TIMESTAMP_OFFSET)
    this.producerId = int64At(view, position + PRODUCER_ID_OFFSET) as ProducerId
    this.producerEpoch = view.getInt16(position + PRODUCER_EPOCH_OFFSET)
    this.baseSequence = view.getInt32(position + BASE_SEQUENCE_OFFSET)
    return this
  }

  get lastOffset(): Offset {
    return (this.baseOffset + this.lastOffsetDelta) as Offset
  }

  get lastSequence(): number {
    const { baseSequence } = this
    if (baseSequence === NO_SEQUENCE) return NO_SEQUENCE
    return incrementSequence(baseSequence, this.lastOffsetDelta)
  }

  get hasProducerId(): boolean {
    return this.producerId >= 0
  }

  get codec(): number {
    return this.attributes & COMPRESSION_CODEC_MASK
  }

  get isLogAppendTime(): boolean {
    return (this.attributes & TIMESTAMP_TYPE_MASK) !== 0
  }

  get isTransactional(): boolean {
    return (this.attributes & TRANSACTIONAL_FLAG_MASK) !== 0
  }

  get isControl(): boolean {
    return (this.attributes & CONTROL_FLAG_MASK) !== 0
  }
}

/** A reusable copy of a whole batch header, for loops that use most fields of many batches. */
export class BatchHeader extends BatchSummary {
  magic = 0
  crc = 0
  baseTimestamp = 0
  recordsCount = 0

  override read(buffer: BatchBuffer, position: number): this {
    const { view } = buffer
    this.magic = view.getInt8(position + MAGIC_OFFSET)
    this.crc = view.getUint32(position + CRC_OFFSET)
    this.baseTimestamp = int64At(view, position + BASE_TIMESTAMP_OFFSET)
    this.recordsCount = view.getInt32(position + RECORDS_COUNT_OFFSET)
    return super.read(buffer, position)
  }
}

/** The header fields that both a `BatchSummary` and a `BatchView` have. */
export type SummaryFields = Readonly<Omit<BatchSummary, 'read'>>
/** The header fields that both a `BatchHeader` and a `BatchView` have. */
export type HeaderFields = Readonly<Omit<BatchHeader, 'read'>>

/** A value that fits into an int32 is returned as one, because V8 boxes every field that has held a computed double. */
function int64At(view: DataView, at: number): number {
  const high = view.getInt32(at)
  const low = view.getInt32(at + 4)
  return high === low >> 31 ? low : high * UINT32 + (low >>> 0)
}
