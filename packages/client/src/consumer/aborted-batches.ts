import type { BatchView, FetchResponseTopicPartition } from '@samsa/protocol'

type AbortedTransactions = FetchResponseTopicPartition['abortedTransactions']

/**
 * Identifies the batches of aborted transactions in one Fetch response. From an aborted transaction's first offset
 * up to the next marker, all transactional batches of its producer are aborted.
 */
export class AbortedBatches {
  /** Aborted transactions that have not started yet, in descending order of first offset. */
  readonly #waiting: NonNullable<AbortedTransactions>
  readonly #producerIds: Set<number>

  constructor(transactions: AbortedTransactions) {
    this.#waiting = (transactions ?? []).toSorted(
      (one, other) => other.firstOffset - one.firstOffset,
    )
    this.#producerIds = new Set()
  }

  /** Whether the batch is aborted. Must be called for every batch, in order. */
  has(batch: BatchView): boolean {
    while (this.#waiting.length > 0 && this.#waiting.at(-1)!.firstOffset <= batch.lastOffset) {
      this.#producerIds.add(this.#waiting.pop()!.producerId)
    }
    if (this.#producerIds.size === 0 || !batch.isTransactional) return false
    if (batch.isControl) return this.#producerIds.delete(batch.producerId)
    return this.#producerIds.has(batch.producerId)
  }
}
