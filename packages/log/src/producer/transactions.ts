import { NO_OFFSET, type Offset, type ProducerId } from '@samsa/base'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { ProducerEntry } from './producer-entry.ts'

interface OpenTransaction {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
}

interface EndedTransaction {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
}

/**
 * The transactions that hold back a partition's last stable offset: open ones, and those whose marker is not yet
 * below the high watermark, because a new leader may not have that marker.
 */
export class Transactions {
  /** Open transactions by ascending first offset, at most one per producer. */
  readonly #open: OpenTransaction[] = []
  /**
   * Ended transactions, ordered by last offset, for computing the last stable offset. A transaction that lies
   * entirely within another is left out, because the outer one already holds back the last stable offset.
   */
  readonly #ended: EndedTransaction[] = []

  get openCount(): number {
    return this.#open.length
  }

  /** The producer of the open transaction with the lowest first offset. */
  get oldestProducerId(): ProducerId | undefined {
    return this.#open[0]?.producerId
  }

  /** Restores the transactions that were open when a producer snapshot was taken. */
  load(producers: readonly ProducerEntry[]): void {
    for (const { producerId, currentTransactionFirstOffset: firstOffset } of producers) {
      if (firstOffset !== NO_OFFSET) this.begin(producerId, firstOffset)
    }
  }

  /** Removes all open transactions, and those that ended at or after `endOffset`. */
  truncateTo(endOffset: Offset): void {
    this.#open.length = 0
    const kept = this.#ended.findIndex(({ lastOffset }) => lastOffset >= endOffset)
    if (kept >= 0) this.#ended.length = kept
  }

  /**
   * Returns the last stable offset for the given high watermark. Also forgets the transactions that ended below the
   * high watermark, which is safe because it never decreases.
   */
  lastStableOffset(highWatermark: Offset, logStartOffset: Offset): Offset {
    if (this.#ended.length > 0) this.#forgetBelow(highWatermark)
    else if (this.#open.length === 0) return highWatermark
    const undecided = this.#open[0]?.firstOffset ?? highWatermark
    const uncommitted = this.#ended[0]?.firstOffset ?? highWatermark
    const first = Math.max(Math.min(undecided, uncommitted), logStartOffset)
    return Math.min(first, highWatermark) as Offset
  }

  /**
   * Inserts an open transaction in order of first offset. It nearly always goes last, except when a snapshot is
   * loaded.
   */
  begin(producerId: ProducerId, firstOffset: Offset): void {
    const open = this.#open
    let at = open.length
    while (at > 0 && open[at - 1]!.firstOffset > firstOffset) at -= 1
    open.splice(at, 0, { producerId, firstOffset })
  }

  /** Ends a transaction at its marker's offset. Returns the transaction index entry if it is aborted. */
  end(
    producerId: ProducerId,
    firstOffset: Offset,
    lastOffset: Offset,
    isAborted: boolean,
  ): AbortedTransaction | undefined {
    const open = this.#open
    this.#remove(producerId)
    const ended = this.#ended
    while (ended.length > 0 && ended.at(-1)!.firstOffset >= firstOffset) ended.pop()
    ended.push({ firstOffset, lastOffset })
    if (!isAborted) return undefined
    const lastStableOffset = open[0]?.firstOffset ?? ((lastOffset + 1) as Offset)
    return { producerId, firstOffset, lastOffset, lastStableOffset }
  }

  #remove(producerId: ProducerId): void {
    const at = this.#open.findIndex((one) => one.producerId === producerId)
    if (at >= 0) this.#open.splice(at, 1)
  }

  #forgetBelow(highWatermark: Offset): void {
    const ended = this.#ended
    let count = 0
    while (count < ended.length && ended[count]!.lastOffset < highWatermark) count += 1
    ended.splice(0, count)
  }
}
