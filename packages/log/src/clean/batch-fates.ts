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
export const fate = {
  /** Drop the batch, whatever it contains. */
  gone: 0,
  /** Keep each record that is the newest for its key. */
  judged: 1,
  /** Keep all records of the batch. */
  keeps: 2,
  /** Drop all records of the batch. */
  loses: 4,
  /** Keep the batch header even if no records remain. */
  staysEmpty: 8,
  /** The batch is the marker of a transaction that has no data batches left. */
  isMarkerOfNothing: 16,
} as const

/** State outside a batch that determines whether the cleaner keeps it. */
export interface FateRules {
  readonly nowMs: number
  /** The batch that ends at this offset is kept, even if empty, so that the log does not appear to end earlier. */
  readonly endOffset: Offset
  /** Active producers. Each one's last batch is kept, even if empty, because it holds the last sequence number. */
  readonly producers: ReadonlyMap<ProducerId, ProducerEntry>
  readonly transactions: CleanedTransactions
  /** Called for each aborted transaction that stays in the log. */
  readonly onAborted: (transaction: AbortedTransaction) => void
}

/** Returns the last offset of a batch in any message format. */
export function lastOffsetOf(batch: BatchView): Offset {
  return batch.magic === MAGIC_V2 ? batch.lastOffset : batch.baseOffset
}

/**
 * Sets the batch actions for the cleaner's first pass, which ignores the keys of control batches and aborted
 * transactions.
 */
export function decideKeys({ bytes, fates }: Chunk, transactions: CleanedTransactions): void {
  const walker = new BatchWalker(bytes)
  for (let index = 0; walker.next(); index++) {
    const { batch } = walker
    fates[index] = fate.gone
    if (batch.magic !== MAGIC_V2) fates[index] = fate.judged
    else if (batch.isControl) transactions.isSpent(batch, ignore)
    else if (!transactions.isAborted(batch)) fates[index] = fate.judged
  }
}

function ignore(): void {}

/**
 * Sets the batch actions for the cleaner's second pass. Throws `InvalidRecordError` for a malformed transaction
 * marker.
 */
export function decideBatches({ bytes, fates }: Chunk, rules: FateRules): void {
  const walker = new BatchWalker(bytes)
  for (let index = 0; walker.next(); index++) {
    const { batch } = walker
    fates[index] = batch.magic === MAGIC_V2 ? fateOf(batch, rules) : fate.judged
  }
}

function fateOf(batch: BatchView, rules: FateRules): number {
  const { isControl } = batch
  const { transactions } = rules
  const isSpent = isControl
    ? transactions.isSpent(batch, rules.onAborted)
    : transactions.isAborted(batch)
  const loses = isSpent && (!isControl || (batch.deleteHorizonMs ?? Infinity) <= rules.nowMs)
  const staysEmpty = batch.nextOffset === rules.endOffset || isLastOfProducer(batch, rules)
  if (loses) return staysEmpty ? fate.loses | fate.staysEmpty : fate.gone
  const records = isControl ? fate.keeps : fate.judged
  return (
    records |
    (staysEmpty ? fate.staysEmpty : 0) |
    (isControl && isSpent ? fate.isMarkerOfNothing : 0)
  )
}

/** If a producer's state has no data batch, its marker with the current producer epoch counts as its last batch. */
function isLastOfProducer(batch: BatchView, { producers }: FateRules): boolean {
  if (!batch.hasProducerId) return false
  const entry = producers.get(batch.producerId)
  if (entry === undefined) return false
  return entry.lastOffset >= 0
    ? entry.lastOffset === batch.lastOffset
    : batch.isControl && entry.producerEpoch === batch.producerEpoch
}
