import type { Offset, ProducerId } from '@samsa/base'
import { type BatchView, BatchWalker, MAGIC_V2 } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { Chunk } from './segment-chunks.ts'

/**
 * What the cleaner does with a batch, decided from its header. These flags are passed to the cleaner tasks as one
 * byte per batch.
 */
export const batchAction = {
  /** The cleaner drops the whole batch, including its header. */
  drop: 0,
  /** The cleaner keeps only the batch's records that are the newest for their key. */
  filterRecords: 1,
  /** The cleaner keeps all records of the batch. */
  keepRecords: 2,
  /** The cleaner drops all records of the batch. */
  dropRecords: 4,
  /** The cleaner keeps the batch header even if no records remain. */
  keepIfEmpty: 8,
  /** Flag for a transaction marker whose transaction has no data batches left in the log. */
  isOrphanMarker: 16,
  /** Flag for a batch whose delete horizon has passed, so that the cleaner drops its tombstones. */
  isExpired: 32,
  /** Flag for a batch whose delete horizon is discarded. The cleaner sets a new horizon if the batch needs one. */
  resetHorizon: 64,
} as const

/** State outside a batch that determines whether the cleaner keeps it. */
export interface BatchRetentionRules {
  readonly nowMs: number
  readonly firstDirtyOffset: Offset
  /**
   * Compaction keeps the batch that ends at this offset, even if it is empty, because consumers and followers advance
   * only by the batches that they receive. Kafka uses the high watermark, which is the same unless a transaction is
   * open. In that case, this is the offset that a `read_committed` consumer must be able to reach.
   */
  readonly lastStableOffset: Offset
  /** Active producers. Each one's last batch is kept, even if empty, because it holds the last sequence number. */
  readonly producers: ReadonlyMap<ProducerId, ProducerEntry>
  readonly transactions: CleanedTransactions
  /** Callback for each aborted transaction that stays in the log. */
  readonly onAborted: (transaction: AbortedTransaction) => void
}

/** Returns the last offset of a batch in any message format. */
export function lastOffsetOf(batch: BatchView): Offset {
  return batch.magic === MAGIC_V2 ? batch.lastOffset : batch.baseOffset
}

/**
 * Marks the batches whose keys the cleaner adds to its offset map. Control batches and aborted transactions are
 * left out.
 */
export function decideKeys({ bytes, actions }: Chunk, transactions: CleanedTransactions): void {
  const walker = new BatchWalker(bytes)
  for (let index = 0; walker.next(); index++) {
    const { batch } = walker
    actions[index] = batchAction.drop
    if (batch.magic !== MAGIC_V2) actions[index] = batchAction.filterRecords
    else if (batch.isControl) transactions.isMarkerObsolete(batch, ignore)
    else if (!transactions.isAborted(batch)) actions[index] = batchAction.filterRecords
  }
}

function ignore(): void {}

/**
 * Decides for each batch in a chunk whether the cleaner keeps, filters or drops it. Throws `InvalidRecordError` for
 * a malformed transaction marker.
 */
export function decideBatches({ bytes, actions }: Chunk, rules: BatchRetentionRules): void {
  const walker = new BatchWalker(bytes)
  for (let index = 0; walker.next(); index++) {
    const { batch } = walker
    actions[index] =
      batch.magic === MAGIC_V2 ? decideBatch(batch, rules) : batchAction.filterRecords
  }
}

function decideBatch(batch: BatchView, rules: BatchRetentionRules): number {
  const { isControl } = batch
  const { transactions } = rules
  const isSpent = isControl
    ? transactions.isMarkerObsolete(batch, rules.onAborted)
    : transactions.isAborted(batch)
  const horizon = decideHorizon(batch, rules)
  const dropRecords = isSpent && (!isControl || horizon === batchAction.isExpired)
  const isLastStable = batch.nextOffset === rules.lastStableOffset
  const keepIfEmpty = isLastStable || isLastOfProducer(batch, rules)
  if (dropRecords)
    return keepIfEmpty ? batchAction.dropRecords | batchAction.keepIfEmpty : batchAction.drop
  const records = isControl ? batchAction.keepRecords : batchAction.filterRecords
  return (
    records |
    horizon |
    (keepIfEmpty ? batchAction.keepIfEmpty : 0) |
    (isControl && isSpent ? batchAction.isOrphanMarker : 0)
  )
}

/**
 * Decides whether a batch's delete horizon has expired. A horizon in the uncompacted part of the log is reset
 * instead: it was usually copied from the leader, and this replica still has the records that the tombstone or
 * marker applies to. If it removed both at once, a consumer or follower that had just read those records would
 * never see the deletion.
 */
function decideHorizon(batch: BatchView, { firstDirtyOffset, nowMs }: BatchRetentionRules): number {
  const { deleteHorizonMs } = batch
  if (deleteHorizonMs === undefined) return 0
  if (batch.lastOffset >= firstDirtyOffset) return batchAction.resetHorizon
  return deleteHorizonMs <= nowMs ? batchAction.isExpired : 0
}

/**
 * Whether this is an active producer's last batch. If the producer's state has no data batch, a transaction marker
 * with its current epoch counts as the last batch.
 */
function isLastOfProducer(batch: BatchView, { producers }: BatchRetentionRules): boolean {
  if (!batch.hasProducerId) return false
  const entry = producers.get(batch.producerId)
  if (entry === undefined) return false
  return entry.lastOffset >= 0
    ? entry.lastOffset === batch.lastOffset
    : batch.isControl && entry.producerEpoch === batch.producerEpoch
}
