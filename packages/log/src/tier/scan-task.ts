import type { ComputeTask } from '@samsa/base'
import {
  ATTRIBUTES_OFFSET,
  type BatchTools,
  BatchView,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
} from '@samsa/protocol'

/** How far the check of a segment has come. The current batch is the first that is not known to be valid. */
export interface ScanState {
  readonly batchPosition: number
  /** The lowest base offset that the current batch may have. A batch's CRC does not cover its base offset. */
  readonly offsetMin: number
  /** The current batch's header and CRC, as far as the batch has been seen. */
  readonly header: readonly number[]
  readonly crc: number
  readonly isCorrupt: boolean
}

export interface ScanInput {
  /** The segment's bytes from `position`, where those of the previous input ended. */
  readonly bytes: Uint8Array
  readonly position: number
  readonly segmentBytes: number
  /** The base offset of the next segment. */
  readonly nextOffset: number
  readonly state: ScanState
}

export function startScan(baseOffset: number): ScanState {
  return { batchPosition: 0, offsetMin: baseOffset, header: [], crc: 0, isCorrupt: false }
}

/** Creates the compute task that checks a segment's batches in pieces, which may begin and end within a batch. */
export function createScanTask({ checksum }: BatchTools): ComputeTask<ScanInput, ScanState> {
  return {
    name: 'log/scan-segment',

    run({ bytes, position, segmentBytes, nextOffset, state }) {
      let { offsetMin, crc } = state
      // The current batch's position in `bytes`. It is negative if the batch began in an earlier piece.
      let at = state.batchPosition - position
      const restOfHeader = bytes.subarray(0, RECORD_BATCH_OVERHEAD - state.header.length)
      const batch = new BatchView(Uint8Array.of(...state.header, ...restOfHeader))
      const stop = (isCorrupt: boolean): ScanState => {
        const header = batch.bytes.subarray(batch.position, batch.position + RECORD_BATCH_OVERHEAD)
        return { batchPosition: position + at, offsetMin, header: [...header], crc, isCorrupt }
      }
      while (at < bytes.length) {
        const hasHeader = at + RECORD_BATCH_OVERHEAD <= bytes.length
        const end = at + (hasHeader ? batch.sizeBytes : RECORD_BATCH_OVERHEAD)
        if (position + end > segmentBytes) return stop(true)
        if (hasHeader && !isHeaderValid(batch, offsetMin, nextOffset)) return stop(true)
        const from = Math.max(at + ATTRIBUTES_OFFSET, 0)
        const to = Math.min(end, bytes.length)
        if (from < to) crc = checksum.crc32c(bytes, from, to, crc)
        if (to < end) break
        if (crc !== batch.crc) return stop(true)
        offsetMin = batch.nextOffset
        crc = 0
        at = end
        batch.reset(bytes, at)
      }
      return stop(false)
    },
  }
}

function isHeaderValid(batch: BatchView, offsetMin: number, nextOffset: number): boolean {
  const isBatch = batch.magic === MAGIC_V2 && batch.sizeBytes >= RECORD_BATCH_OVERHEAD
  return isBatch && batch.baseOffset >= offsetMin && batch.nextOffset <= nextOffset
}
