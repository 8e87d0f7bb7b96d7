import type { ProducerId } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'

/**
 * An aborted transaction that the cleaner is in the middle of: it has read past the first offset, but has not
 * reached the abort marker.
 */
interface OpenAborted {
  readonly transaction: AbortedTransaction
  hasBatches: boolean
}

/**
 * Tracks transactions while the cleaner scans a log from its start, to determine which batches were aborted and
 * which markers are still needed:
 *
 * | batch | decision |
 * | --- | --- |
 * | data of an aborted transaction | its records can be removed |
 * | marker whose transaction still has batches | kept, with its index entry if aborted |
 * | marker whose transaction has no batches left | can be removed after a delay |
 * | marker after a skipped segment | kept, as its batches may be in that segment |
 */
export class CleanedTransactions {
  /** Aborted transactions that the scan has not reached yet, in descending order of first offset. */
  #aborted: AbortedTransaction[] = []
  readonly #openAborted = new Map<ProducerId, OpenAborted>()
  readonly #openCommitted = new Set<ProducerId>()
  #hasSkipped = false

  get hasSkipped(): boolean {
    return this.#hasSkipped
  }

  /**
   * Notes that the cleaner skips the batches up to `nextOffset`. Transactions whose markers are in the skipped range
   * count as ended.
   */
  skipTo(nextOffset: number): void {
    this.#hasSkipped = true
    this.#aborted = this.#aborted.filter(({ lastOffset }) => lastOffset >= nextOffset)
    for (const [producerId, { transaction }] of this.#openAborted) {
      if (transaction.lastOffset < nextOffset) this.#openAborted.delete(producerId)
    }
  }

  /**
   * Registers the aborted transactions that overlap the offset range that the cleaner scans next. Duplicates are
   * harmless.
   */
  add(aborted: readonly AbortedTransaction[]): void {
    if (aborted.length === 0) return
    this.#aborted = [...this.#aborted, ...aborted].sort((a, b) => b.firstOffset - a.firstOffset)
  }

  /** Whether a data batch belongs to an aborted transaction. */
  isAborted(batch: BatchView): boolean {
    this.#reach(batch.lastOffset)
    if (!batch.isTransactional) return false
    const open = this.#openAborted.get(batch.producerId)
    if (open === undefined) {
      this.#openCommitted.add(batch.producerId)
      return false
    }
    open.hasBatches = true
    return true
  }

  /**
   * Whether the cleaner may remove a control batch. If it is an abort marker that must stay, the callback receives
   * its transaction. Throws `InvalidRecordError`.
   */
  isMarkerObsolete(batch: BatchView, keep: (transaction: AbortedTransaction) => void): boolean {
    this.#reach(batch.lastOffset)
    if (batch.recordsCount === 0) return true
    const marker = endTransactionMarkerOf(batch)
    if (marker === undefined) return false
    const { producerId } = batch
    if (marker.isCommit) return !this.#openCommitted.delete(producerId) && !this.#hasSkipped
    const open = this.#openAborted.get(producerId)
    this.#openAborted.delete(producerId)
    if (open === undefined) return !this.#hasSkipped
    if (!open.hasBatches && !this.#hasSkipped) return true
    keep(open.transaction)
    return false
  }

  #reach(offset: number): void {
    for (;;) {
      const next = this.#aborted.at(-1)
      if (next === undefined || next.firstOffset > offset) return
      this.#aborted.pop()
      if (this.#openAborted.has(next.producerId)) continue
      this.#openAborted.set(next.producerId, { transaction: next, hasBatches: false })
    }
  }
}
