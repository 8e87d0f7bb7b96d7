import {
  BatchBuilder,
  type BatchTools,
  BatchView,
  decompressPayload,
  RECORD_BATCH_OVERHEAD,
  RecordCursor,
} from '@samsa/protocol'
import { encodeBatch, ProducerBatch } from './producer-batch.ts'

export interface SplitBatch {
  readonly parts: readonly ProducerBatch[]
  /** The maximum uncompressed size of each batch after the split. A batch with a single record may be larger. */
  readonly partBytesMax: number
}

/**
 * Splits a batch into two or more batches of about half the size. The batch must have at least two records. Every
 * record keeps its sequence number, so later batches that have already been sent stay valid.
 */
export function splitBatch(batch: ProducerBatch, tools: BatchTools): SplitBatch {
  const view = new BatchView(batch.bytes)
  const payload = decompressPayload(view, tools.compression)
  const cursor = new RecordCursor().begin(view, payload)
  const partBytesMax = RECORD_BATCH_OVERHEAD + Math.ceil(payload.length / 2)
  const { codec, isTransactional } = view
  const builder = new BatchBuilder(tools, { codec, isTransactional })
  const parts: ProducerBatch[] = []
  let firstIndex = batch.firstIndex
  const close = (): void => {
    const { recordsCount } = builder
    parts.push(
      new ProducerBatch(
        encodeBatch(builder, batch.delivery),
        recordsCount,
        batch.delivery,
        firstIndex,
      ),
    )
    firstIndex += recordsCount
  }
  while (cursor.next()) {
    const filledBytes = builder.uncompressedSizeBytes + cursor.sizeBytes
    if (builder.recordsCount > 0 && filledBytes > partBytesMax) close()
    const { key, value, headers, exactTimestamp: timestamp } = cursor
    builder.append({ key, value, headers, timestamp })
  }
  close()
  for (const part of parts) part.isUncertain = batch.isUncertain
  if (batch.identity !== undefined) {
    let sequence = batch.baseSequence
    for (const part of parts)
      sequence = part.stamp(batch.identity, sequence, isTransactional, tools.checksum)
  }
  return { parts, partBytesMax }
}
