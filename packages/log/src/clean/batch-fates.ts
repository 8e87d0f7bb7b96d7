import type { Offset, ProducerId } from '@samsa/base'
import { type BatchView, BatchWalker, MAGIC_V2 } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { Chunk } from './segment-chunks.ts'

/** What a batch's header decides: bits of a byte, as cleaner tasks are told. */
export const fate = {
  /** Goes, whatever is in it. */
  gone: 0,
  /** Its records stay where they are the newest of their keys. */
  judged: 1,
  /** All of its records stay. */
  keeps: 2,
  /** None of its records stays. */
  loses: 4,
  /** Stays without records rather than going. */
  staysEmpty: 8,
  /** A marker of a transaction that has no batches any more. */
  isMarkerOfNothing: 16,
} as const

/** What the fate of batches hangs on beside themselves. */
export interface FateRules {
  readonly nowMs: number
  /** The batch that ends here stays, if only empty: a log must not seem to end earlier. */
  readonly endOffset: Offset
  /** Their last batches stay, if only empty: they hold the last sequences. */
  readonly producers: ReadonlyMap<ProducerId, ProducerEntry>
  readonly transactions: CleanedTransactions
  /** Is told of the aborted transactions that remain. */
  readonly onAborted: (transaction: AbortedTransaction) => void
}

/** Last offset of a batch of any format. */
export function lastOffsetOf(batch: BatchView): Offset {
  return batch.magic === MAGIC_V2 ? batch.lastOffset : batch.baseOffset
}

/** For the first pass: keys of control batches and of what was aborted do not count. */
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

/** For the second pass. Throws `InvalidRecordError` for a broken marker. */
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

/** A producer whose state has no data batch left is known by its epoch, which its marker has. */
function isLastOfProducer(batch: BatchView, { producers }: FateRules): boolean {
  if (!batch.hasProducerId) return false
  const entry = producers.get(batch.producerId)
  if (entry === undefined) return false
  return entry.lastOffset >= 0
    ? entry.lastOffset === batch.lastOffset
    : batch.isControl && entry.producerEpoch === batch.producerEpoch
}
