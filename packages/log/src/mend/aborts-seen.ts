import { offset, type Offset, type ProducerId } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'

/** Finds the aborted transactions of a log that is shown from its beginning, by its batches alone. */
export class AbortsSeen {
  /** Their first offsets, oldest first. */
  readonly #open: Map<ProducerId, Offset>

  constructor() {
    this.#open = new Map()
  }

  /** The transaction that `batch` aborts, if any of its batches are left. Throws `InvalidRecordError`. */
  see(batch: BatchView): AbortedTransaction | undefined {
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
