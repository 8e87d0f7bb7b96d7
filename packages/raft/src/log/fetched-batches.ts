import { BrokerError, type LeaderEpoch, type Offset } from '@samsa/base'
import { type BatchTools, BatchWalker, ensureValid, MAGIC_V2 } from '@samsa/protocol'
import type { EpochStart, VotersChange } from '../core/index.ts'
import { isOfNewerRelease } from '../errors.ts'
import { decodeBatch } from '../record/batch-codec.ts'
import { votersChangesIn } from '../record/voters-record.ts'

/** The fetched batches that are valid and can be appended to the metadata log. */
export interface FetchedBatches {
  /** Whole batches with valid checksums, in order. Empty if the first batch is invalid. */
  readonly bytes: Uint8Array
  readonly endOffset: Offset
  /** The epochs that start in these batches, with their start offsets. */
  readonly epochs: readonly EpochStart[]
  readonly voters: readonly VotersChange[]
}

/**
 * Validates batches fetched from the leader, which are untrusted. Their offsets must continue the local log, and
 * their epochs must lie between the log's last epoch and the leader's epoch. Stops at the first corrupt, incomplete
 * or out-of-order batch. Throws `MetadataBatchError` for a control record from a newer release.
 */
export function checkFetched(
  bytes: Uint8Array,
  start: Offset,
  lastEpoch: LeaderEpoch,
  leaderEpoch: LeaderEpoch,
  tools: BatchTools,
): FetchedBatches {
  const epochs: EpochStart[] = []
  const voters: VotersChange[] = []
  let endOffset = start
  let epoch = lastEpoch
  let sizeBytes = 0
  const walker = new BatchWalker(bytes)
  try {
    while (walker.next()) {
      const { batch } = walker
      if (batch.magic !== MAGIC_V2 || batch.baseOffset !== endOffset) break
      if (batch.lastOffsetDelta < 0) break
      if (batch.leaderEpoch < epoch || batch.leaderEpoch > leaderEpoch) break
      ensureValid(batch, tools.checksum)
      if (batch.isControl) {
        const { controlRecords } = decodeBatch(batch, 'fetched batches', tools)
        voters.push(...votersChangesIn(controlRecords, batch.baseOffset))
      }
      if (batch.leaderEpoch !== epoch) {
        epochs.push({ epoch: batch.leaderEpoch, startOffset: batch.baseOffset })
      }
      epoch = batch.leaderEpoch
      endOffset = batch.nextOffset
      sizeBytes += batch.sizeBytes
    }
  } catch (error) {
    // Drop the invalid batch and everything after it.
    if (!(error instanceof BrokerError) || isOfNewerRelease(error)) throw error
  }
  return { bytes: bytes.subarray(0, sizeBytes), endOffset, epochs, voters }
}
