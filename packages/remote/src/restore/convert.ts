import type { BatchToRestore } from '@samsa/client'
import {
  BatchBuilder,
  type BatchTools,
  type BatchView,
  CREATE_TIME,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
  openRecords,
  patchMaxTimestamp,
  patchOffsets,
  patchProducer,
} from '@samsa/protocol'
import type { PartitionPlan, Piece, RestoreSource } from './plan-partition.ts'
import { isDense, readBatches } from './read-batches.ts'

export interface RecordsToRestore extends BatchToRestore {
  readonly bytes: Uint8Array
  readonly nextOffset: number
}

const NO_PRODUCER = { producerId: -1, producerEpoch: NO_PRODUCER_EPOCH }

/** Reads the batches of a piece that are restored. The same plan always gives the same bytes. */
export async function* readPiece(
  { store, tools }: RestoreSource,
  plan: PartitionPlan,
  { segment, manifest, startOffset, endOffset }: Piece,
): AsyncGenerator<readonly RecordsToRestore[]> {
  const to = Math.min(endOffset + 1, plan.endOffset)
  for await (const batches of readBatches(store, segment, manifest, tools.checksum)) {
    yield batches.flatMap((batch) => {
      if (batch.isControl || batch.lastOffset < startOffset || batch.baseOffset >= to) return []
      if (batch.recordsCount === 0 || plan.transactions.isExcluded(batch)) return []
      const isWhole = batch.baseOffset >= startOffset && batch.nextOffset <= to
      return isWhole && isDense(batch)
        ? [strip(batch, tools)]
        : rebuild(batch, startOffset, to, tools)
    })
  }
}

/** Keeps the records' bytes. Producer IDs are removed, because the new cluster gives the same ones to others. */
function strip(batch: BatchView, { checksum }: BatchTools): RecordsToRestore {
  const bytes = new Uint8Array(batch.batchBytes)
  patchOffsets(bytes, 0, 0, -1)
  patchProducer(bytes, NO_PRODUCER, NO_SEQUENCE, false, checksum)
  patchMaxTimestamp(bytes, 0, batch.maxTimestampWide, CREATE_TIME, checksum)
  return describe(batch, bytes, batch.baseOffset, batch.nextOffset)
}

/** Splits a batch that was compacted, or that the log start offset cuts, into runs of consecutive offsets. */
function rebuild(
  batch: BatchView,
  from: number,
  to: number,
  tools: BatchTools,
): RecordsToRestore[] {
  const runs: RecordsToRestore[] = []
  const builder = new BatchBuilder(tools, { codec: batch.codec })
  let next = -1
  const endRun = (): void => {
    const baseOffset = next - builder.recordsCount
    if (builder.recordsCount > 0) runs.push(describe(batch, builder.build(), baseOffset, next))
  }
  const cursor = openRecords(batch, tools.compression)
  while (cursor.next()) {
    const { offset, key, value, headers, exactTimestamp: timestamp } = cursor
    if (offset < from || offset >= to) continue
    if (offset !== next) endRun()
    builder.append({ key, value, headers, timestamp })
    next = offset + 1
  }
  endRun()
  return runs
}

function describe(
  original: BatchView,
  bytes: Uint8Array,
  baseOffset: number,
  nextOffset: number,
): RecordsToRestore {
  const logAppendTimeMs = original.isLogAppendTime ? original.maxTimestamp : -1
  return { bytes, baseOffset, nextOffset, gapOffsets: 0, logAppendTimeMs }
}
