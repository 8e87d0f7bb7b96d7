import {
  batchSizeAt,
  BatchView,
  type Checksum,
  LOG_OVERHEAD,
  MAGIC_V2,
  PARTIAL_BATCH,
} from '@samsa/protocol'
import {
  type Manifest,
  type SegmentName,
  type SegmentStore,
  SegmentStoreError,
} from '../segments/types.ts'
import { codeOf } from '../work/problems.ts'

const READ_BYTES = 8 * 1024 * 1024
/** Bounds the memory that a corrupt length can claim. */
const BATCH_BYTES_MAX = 256 * 1024 * 1024

/** Whether an object is missing or corrupt. Other failures of a store say nothing about its contents. */
export const isDamage = (error: unknown): boolean =>
  codeOf(error) === 'REMOTE_OBJECT_CORRUPT' || codeOf(error) === 'STORE_NOT_FOUND'

/** Whether a batch has a record at each of its offsets and no delete horizon, as before any compaction. */
export const isDense = (batch: BatchView): boolean =>
  batch.recordsCount === batch.lastOffsetDelta + 1 && !batch.hasDeleteHorizon

/**
 * Reads a segment from its start, a few MiB of whole batches at a time. It uses no index, because indexes have no
 * checksum. Rejects with REMOTE_OBJECT_CORRUPT unless the CRCs match, and the offsets, which no CRC covers, ascend
 * within the segment's range.
 */
export async function* readBatches(
  store: SegmentStore,
  segment: SegmentName,
  manifest: Manifest,
  checksum: Checksum,
): AsyncGenerator<readonly BatchView[]> {
  let nextOffset: number = manifest.info.startOffset
  let rest: Uint8Array = new Uint8Array()
  let position = 0
  const corrupt = (reason: string): SegmentStoreError =>
    new SegmentStoreError(
      'REMOTE_OBJECT_CORRUPT',
      `The batch at offset ${nextOffset} of segment ${segment.segmentId} ${reason}.`,
    )
  while (position < manifest.sizeBytes) {
    const read = await store.readLog(segment, manifest, { position, sizeBytes: READ_BYTES })
    position += read.length
    const bytes = rest.length === 0 ? read : Buffer.concat([rest, read])
    const batches: BatchView[] = []
    let at = 0
    for (;;) {
      const sizeBytes = batchSizeAt(bytes, at, bytes.length)
      if (sizeBytes === PARTIAL_BATCH) break
      const batch = new BatchView(bytes, at)
      if (sizeBytes < 0) throw corrupt('has an invalid header')
      if (batch.magic !== MAGIC_V2) throw corrupt(`has the old message format ${batch.magic}`)
      if (!batch.isValid(checksum)) throw corrupt('has a wrong CRC')
      const isInOrder = batch.baseOffset >= nextOffset && batch.lastOffsetDelta >= 0
      if (!isInOrder || batch.lastOffset > manifest.info.endOffset)
        throw corrupt(`claims offsets ${batch.baseOffset} to ${batch.lastOffset}`)
      batches.push(batch)
      nextOffset = batch.nextOffset
      at += sizeBytes
    }
    rest = bytes.subarray(at)
    if (rest.length >= LOG_OVERHEAD && new BatchView(rest).sizeBytes > BATCH_BYTES_MAX)
      throw corrupt('has an invalid length')
    yield batches
  }
  if (rest.length > 0) throw corrupt('is truncated')
}
