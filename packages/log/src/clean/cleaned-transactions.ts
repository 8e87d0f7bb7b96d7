import type { ProducerId } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'

/** An aborted transaction that the pass is in the middle of. */
interface OpenAborted {
  readonly transaction: AbortedTransaction
  hasBatches: boolean
}

/**
 * Follows the transactions of a log from its beginning on, and knows which batches were aborted and
 * which markers are still needed:
 *
 * | seen | answer |
 * | --- | --- |
 * | data of an aborted transaction | its records may go |
 * | marker, batches of its transaction before it | stays; of an aborted one the index entry too |
 * | marker, no batches left | may go, after a while |
 * | marker behind a segment that was left out | stays: its batches may be in there |
 */
export class CleanedTransactions {
  /** Not reached yet; the next one last. */
  #aborted: AbortedTransaction[]
  readonly #openAborted: Map<ProducerId, OpenAborted>
  readonly #openCommitted: Set<ProducerId>
  #hasSkipped: boolean

  constructor() {
    this.#aborted = []
    this.#openAborted = new Map()
    this.#openCommitted = new Set()
    this.#hasSkipped = false
  }

  get hasSkipped(): boolean {
    return this.#hasSkipped
  }

  /** The batches up to `nextOffset` are not shown; markers among them have ended their transactions. */
  skipTo(nextOffset: number): void {
    this.#hasSkipped = true
    this.#aborted = this.#aborted.filter(({ lastOffset }) => lastOffset >= nextOffset)
    for (const [producerId, { transaction }] of this.#openAborted) {
      if (transaction.lastOffset < nextOffset) this.#openAborted.delete(producerId)
    }
  }

  /** Those that have records in the stretch that comes next; it does no harm to name one twice. */
  add(aborted: readonly AbortedTransaction[]): void {
    if (aborted.length === 0) return
    this.#aborted = [...this.#aborted, ...aborted].sort((a, b) => b.firstOffset - a.firstOffset)
  }

  /** Whether a data batch was aborted. */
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
   * Whether a control batch is needed no longer. `keep` is given the aborted transaction that ends with
   * one that is. Throws `InvalidRecordError`.
   */
  isSpent(batch: BatchView, keep: (transaction: AbortedTransaction) => void): boolean {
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
