/** Turns a source's batches into those that a restore sends. */
import type { BatchToRestore } from '@samsa/client'
import {
  BatchBuilder,
  type BatchTools,
  BatchView,
  CREATE_TIME,
  LAST_OFFSET_DELTA_OFFSET,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
  openRecords,
  patchCrc,
  patchMaxTimestamp,
  patchOffsets,
  patchProducer,
} from '@samsa/protocol'
import type { OffsetRange } from '../format/record-objects.ts'

const NO_PRODUCER = { producerId: -1, producerEpoch: NO_PRODUCER_EPOCH }
const QUEUE_BYTES = 1024 * 1024
const QUEUE_BATCHES = 250
/** The number of offsets in a batch must fit an int32. */
const BATCH_OFFSETS_MAX = 2 ** 31 - 1

export const intersect = (one: OffsetRange, other: OffsetRange): OffsetRange => ({
  startOffset: Math.max(one.startOffset, other.startOffset),
  endOffset: Math.min(one.endOffset, other.endOffset),
})

/**
 * Returns a batch with the records that are in the range, or undefined if there are none. It has no delete horizon, so
 * that consumers get the whole `delete.retention.ms` to read the restored tombstones.
 */
export function cutBatch(
  batch: BatchView,
  { startOffset, endOffset }: OffsetRange,
  tools: BatchTools,
): BatchView | undefined {
  if (batch.isControl || batch.recordsCount === 0) return undefined
  if (batch.nextOffset <= startOffset || batch.baseOffset >= endOffset) return undefined
  const isWhole = batch.baseOffset >= startOffset && batch.nextOffset <= endOffset
  if (isWhole && !batch.hasDeleteHorizon) return batch
  const baseOffset = Math.max(batch.baseOffset, startOffset)
  const { codec, timestampType } = batch
  const builder = new BatchBuilder(tools, { baseOffset, codec, timestampType })
  const cursor = openRecords(batch, tools.compression)
  while (cursor.next()) {
    const { offset, key, value, headers, exactTimestamp: timestamp } = cursor
    if (offset >= startOffset && offset < endOffset)
      builder.append({ key, value, headers, timestamp, offsetDelta: offset - baseOffset })
  }
  return builder.recordsCount === 0 ? undefined : new BatchView(builder.build())
}

/** Batches that cover consecutive offsets, and are sent together. Their memory is used again after `restartAt`. */
export class BatchQueue {
  batches: BatchToRestore[] = []
  endOffset = 0
  sizeBytes = 0
  readonly #tools: BatchTools
  #memory = new Uint8Array()

  constructor(tools: BatchTools) {
    this.#tools = tools
  }

  restartAt(offset: number): void {
    this.batches = []
    this.endOffset = offset
    this.sizeBytes = 0
  }

  /** After a failed write, a socket may still read the memory. */
  abandonMemory(): void {
    this.#memory = new Uint8Array()
  }

  hasRoomFor({ sizeBytes }: BatchView): boolean {
    return this.batches.length < QUEUE_BATCHES && this.sizeBytes + sizeBytes <= QUEUE_BYTES
  }

  /** Keeps the records' bytes. Producer IDs are removed, because the new cluster gives the same ones to others. */
  add(batch: BatchView): void {
    const { checksum } = this.#tools
    const { baseOffset, isLogAppendTime } = batch
    const end = this.sizeBytes + batch.sizeBytes
    if (end > this.#memory.length) this.#memory = new Uint8Array(end + Math.min(end, QUEUE_BYTES))
    const bytes = this.#memory.subarray(this.sizeBytes, end)
    bytes.set(batch.batchBytes)
    patchOffsets(bytes, 0, 0, -1)
    patchProducer(bytes, NO_PRODUCER, NO_SEQUENCE, false, checksum)
    if (isLogAppendTime) patchMaxTimestamp(bytes, 0, batch.maxTimestampWide, CREATE_TIME, checksum)
    this.#extendLastBatchTo(baseOffset)
    this.skipTo(baseOffset)
    const logAppendTimeMs = isLogAppendTime ? batch.maxTimestamp : -1
    this.batches.push({ bytes, baseOffset, gapOffsets: 0, logAppendTimeMs })
    this.endOffset = batch.nextOffset
    this.sizeBytes = end
  }

  skipTo(offset: number): void {
    while (this.endOffset < offset) {
      const baseOffset = this.endOffset
      const gapOffsets = Math.min(offset - baseOffset, BATCH_OFFSETS_MAX)
      this.batches.push({ baseOffset, gapOffsets, logAppendTimeMs: -1, bytes: null })
      this.endOffset += gapOffsets
    }
  }

  /** Saves a request for each transaction marker. The batch then looks as if compaction had removed its last records. */
  #extendLastBatchTo(offset: number): void {
    const last = this.batches.at(-1)
    if (offset <= this.endOffset || !last?.bytes) return
    const { baseOffset, bytes } = last
    if (offset - baseOffset > BATCH_OFFSETS_MAX) return
    const header = new DataView(bytes.buffer, bytes.byteOffset)
    header.setInt32(LAST_OFFSET_DELTA_OFFSET, offset - baseOffset - 1)
    patchCrc(bytes, 0, this.#tools.checksum)
    this.endOffset = offset
  }
}
