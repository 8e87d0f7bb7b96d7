/** Compares a partition of the target cluster with its source. */
import { crc32 } from 'node:zlib'
import type { BatchRestorer, RestoreTarget } from '@samsa/client'
import { type BatchTools, type BatchView, openRecords } from '@samsa/protocol'
import type { OffsetRange } from '../format/record-objects.ts'
import { cutBatch, intersect } from './convert.ts'
import type { PartitionToRestore, Piece } from './plan.ts'

export interface Comparison {
  readonly restorer: BatchRestorer
  readonly tools: BatchTools
  readonly memory: Uint8Array
  readonly target: RestoreTarget
  readonly plan: PartitionToRestore
}

type AddToChecksum = (crc: number, batch: BatchView, tools: BatchTools) => number

/** Covers the offsets and records, but not the header fields that a restore or a broker sets. */
const addBatch: AddToChecksum = (crc, batch) => {
  const header = `${batch.baseOffset} ${batch.recordsCount} ${batch.baseTimestampWide}`
  return crc32(batch.payload, crc32(header, crc))
}

/** Slower, but the same however the records are divided into batches. An earlier run may have split them. */
const addRecords: AddToChecksum = (initial, batch, { compression }) => {
  let crc = initial
  const cursor = openRecords(batch, compression)
  while (cursor.next()) {
    const { offset, exactTimestamp, key, value, headers } = cursor
    const fields = [key, value, ...headers.flatMap((header) => [header.key, header.value])]
    crc = crc32(`${offset} ${exactTimestamp} ${fields.map((it) => it?.length).join()}`, crc)
    for (const field of fields) if (field?.length) crc = crc32(field, crc)
  }
  return crc
}

/** Compares a range of the log with the piece's records in it. Without a piece, the range must have no records. */
export async function compareRange(
  { restorer, tools, memory, target, plan }: Comparison,
  range: OffsetRange,
  piece: Piece | undefined,
): Promise<'empty' | 'equal' | 'different'> {
  for (const add of [addBatch, addRecords]) {
    const digest = async (chunks: AsyncIterable<Iterable<BatchView>>, within: OffsetRange) => {
      let crc: number | undefined
      for await (const batches of chunks) {
        for (const whole of batches) {
          const batch = cutBatch(whole, within, tools)
          if (batch !== undefined) crc = add(crc ?? 0, batch, tools)
        }
      }
      return crc
    }
    const expected =
      piece && (await digest(piece.read(memory), intersect(range, intersect(piece, plan))))
    const found = await digest(restorer.read(target, range.startOffset, range.endOffset), range)
    if (found === expected) return found === undefined ? 'empty' : 'equal'
    if (found === undefined || expected === undefined) break
  }
  return 'different'
}

/**
 * Compares the first record that the log still has of the plan's range. Retention and compaction may have removed any
 * record of a topic that is in use.
 */
export async function compareFirstRecord(
  comparison: Comparison,
  log: OffsetRange,
): Promise<'empty' | 'equal' | 'different'> {
  const { restorer, tools, target, plan } = comparison
  const range = intersect(log, plan)
  for await (const batches of restorer.read(target, range.startOffset, range.endOffset)) {
    for (const whole of batches) {
      const batch = cutBatch(whole, range, tools)
      if (batch === undefined) continue
      if (whole.hasProducerId) return 'different'
      const cursor = openRecords(batch, tools.compression)
      cursor.next()
      const { offset } = cursor
      const piece = (await plan.pieces()).find(({ endOffset }) => endOffset > offset)
      return compareRange(comparison, { startOffset: offset, endOffset: offset + 1 }, piece)
    }
  }
  return 'empty'
}
