import type { ComputeTask } from '@samsa/base'
import { type BatchTools, BatchView, MAGIC_V2, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'

export interface CheckInput {
  /** Segment bytes that start at a batch boundary. The last batch may be incomplete. */
  readonly bytes: Uint8Array
}

export interface CheckOutput {
  /** Total size of the complete, valid batches before the first incomplete or corrupt one. */
  readonly validBytes: number
  /** Offset after the last valid batch; −1 if there is no valid batch. */
  readonly nextOffset: number
  /**
   * Size of the batch that follows the last valid one, according to its header; 0 if that header is invalid or
   * incomplete.
   */
  readonly nextBytes: number
  readonly isCorrupt: boolean
}

/** Creates the compute task that verifies batch CRCs for the background checks. */
export function createCheckTask({ checksum }: BatchTools): ComputeTask<CheckInput, CheckOutput> {
  return {
    name: 'log/check-batches',

    run({ bytes }) {
      const batch = new BatchView(bytes)
      let nextOffset = -1
      while (bytes.length - batch.position >= RECORD_BATCH_OVERHEAD) {
        const { position, sizeBytes } = batch
        const isBatch = batch.magic === MAGIC_V2 && sizeBytes >= RECORD_BATCH_OVERHEAD
        const isWhole = isBatch && position + sizeBytes <= bytes.length
        if (!isWhole || !batch.isValid(checksum)) {
          const nextBytes = isBatch ? sizeBytes : 0
          const isCorrupt = !isBatch || isWhole
          return { validBytes: position, nextOffset, nextBytes, isCorrupt }
        }
        ;({ nextOffset } = batch)
        batch.position = batch.endPosition
      }
      return { validBytes: batch.position, nextOffset, nextBytes: 0, isCorrupt: false }
    },
  }
}
