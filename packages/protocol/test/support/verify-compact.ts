import {
  BatchFilter,
  type BatchTools,
  BatchWalker,
  ByteSink,
  type RecordSelector,
} from '../../src/record/index.ts'
import { type Described, describeAll, missing } from './describe-batch.ts'
import { bytesOfHex, hexOf } from './vector-json.ts'

/** A compaction test vector: the input batches, the records to retain, and what Apache Kafka wrote. */
export interface CompactLine {
  readonly input: string
  readonly keepOffsets: readonly number[]
  readonly batchRetention: 'DELETE' | 'DELETE_EMPTY' | 'RETAIN_EMPTY'
  readonly markerForEmptyTxn: boolean
  readonly now: number
  readonly deleteRetentionMs: number
  readonly exact: boolean
  readonly hex: string
  readonly batches: readonly Described[]
}

/**
 * Returns null if compaction gives the test vector's output. The comparison is byte for byte unless the output
 * depends on the compressor.
 */
export function verifyCompact(line: CompactLine, tools: BatchTools): string | null {
  const selector: RecordSelector = {
    select: ({ count, offsets, isRetained }) => {
      for (let index = 0; index < count; index++) {
        isRetained[index] = line.keepOffsets.includes(offsets[index]!) ? 1 : 0
      }
    },
  }
  const retention = {
    keepsEmptyBatch: line.batchRetention === 'RETAIN_EMPTY',
    isObsoleteMarker: line.markerForEmptyTxn,
    deleteHorizonMs: line.now + line.deleteRetentionMs,
  }
  const filter = new BatchFilter(tools)
  const output = new ByteSink()
  const walker = new BatchWalker(bytesOfHex(line.input))
  while (walker.next()) {
    if (line.batchRetention !== 'DELETE') filter.filter(walker.batch, retention, selector, output)
  }
  const bytes = output.take()
  if (line.exact) return hexOf(bytes) === line.hex ? null : `got ${hexOf(bytes)}`
  const { batches } = describeAll(bytes, tools)
  return missing(line.batches.map(withoutSizes), batches, 'batches')
}

/** Removes a batch's size and CRC, which depend on the compressor implementation. */
function withoutSizes(batch: Described): Described {
  const { sizeInBytes: _size, batchLength: _length, crc: _crc, ...rest } = batch
  return rest
}
