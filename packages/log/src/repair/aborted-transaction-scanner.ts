import { offset, type Offset, type ProducerId } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'

/**
 * Derives the aborted transactions of a log from its batches alone, which must be supplied in order from the log
 * start.
 */
export class AbortedTransactionScanner {
  /** First offsets of the open transactions, oldest first. */
  readonly #open = new Map<ProducerId, Offset>()

  /**
   * Returns the transaction that `batch` aborts, if any of its batches remain in the log. Throws
   * `InvalidRecordError`.
   */
  scan(batch: BatchView): AbortedTransaction | undefined {
    if (!batch.isTransactional) return undefined
    const { baseOffset, producerId } = batch
    const firstOffset = this.#open.get(producerId)
    if (!batch.isControl) {
      this.#open.set(producerId, firstOffset ?? baseOffset)
      return undefined
    }
    this.#open.delete(producerId)
    if (firstOffset === undefined || endTransactionMarkerOf(batch)?.isCommit !== false) {
      return undefined
    }
    const [lastStableOffset = offset(baseOffset + 1)] = this.#open.values()
    return { producerId, firstOffset, lastOffset: baseOffset, lastStableOffset }
  }
}
