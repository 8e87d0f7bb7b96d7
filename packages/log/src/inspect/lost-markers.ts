import { NO_OFFSET } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'

/*
 * A transaction that loses its marker is ended by its producer's next marker, which may have the opposite outcome. A
 * repair therefore writes the lost markers again. For each transaction that is open when a gap begins, the first
 * matching row applies:
 *
 * | evidence | marker written in the gap |
 * | --- | --- |
 * | a transaction index has its abort in the gap | abort |
 * | a transaction index or a producer snapshot shows it open after the gap | none |
 * | intact transaction indexes cover the gap, and its producer's next marker commits | none |
 * | intact transaction indexes cover everything up to an offset at which it has ended | commit |
 * | otherwise | abort, although it may have been committed |
 */

/** A transaction that has records before a gap and no marker before it. */
export interface InterruptedTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  readonly timestamp: number
  readonly firstOffset: number
  /** The first readable marker of the same producer after the gap. */
  nextMarker: { readonly isCommit: boolean; readonly nextOffset: number } | undefined
}

export interface MarkerEvidence {
  /** The entries of all transaction indexes that can be trusted. */
  readonly aborted: readonly AbortedTransaction[]
  /** `aborted` has every abort from the start of the gap up to this offset. */
  readonly completeUpTo: number
  /** The first producer snapshot that was taken after the gap and before the damage. */
  readonly snapshot:
    | { readonly at: number; readonly producers: readonly ProducerEntry[] }
    | undefined
}

/** `unknown` is written as an abort, because an aborted record must never be read as committed. */
export type MarkerOutcome = 'commit' | 'abort' | 'unknown'

/** Tracks the open transactions while the valid batches of a log are read in order. */
export class OpenTransactions {
  readonly #open = new Map<number, InterruptedTransaction[]>()
  /** Producers whose open transaction may have ended in a gap, so that their next batch may begin another. */
  readonly #interrupted = new Set<number>()

  /** Adds the transactions that are open in a producer snapshot. */
  load(producers: readonly ProducerEntry[]): void {
    for (const producer of producers) {
      const { producerId, producerEpoch, lastTimestamp: timestamp } = producer
      const firstOffset = producer.currentTransactionFirstOffset
      if (firstOffset === NO_OFFSET) continue
      this.#open.set(producerId, [
        { producerId, producerEpoch, timestamp, firstOffset, nextMarker: undefined },
      ])
    }
  }

  take(batch: BatchView): void {
    if (!batch.isTransactional) return
    const { baseOffset: firstOffset, maxTimestamp: timestamp, producerEpoch, producerId } = batch
    const open = this.#open.get(producerId) ?? []
    const wasInterrupted = this.#interrupted.delete(producerId)
    if (batch.isControl) {
      const isCommit = endTransactionMarkerOf(batch)?.isCommit === true
      for (const transaction of open)
        transaction.nextMarker = { isCommit, nextOffset: batch.nextOffset }
      this.#open.delete(producerId)
    } else if (open.length === 0 || wasInterrupted) {
      const begun = { producerId, producerEpoch, timestamp, firstOffset, nextMarker: undefined }
      this.#open.set(producerId, [...open, begun])
    }
  }

  /** Returns the transactions that may end in a gap at the current position. */
  interrupt(): InterruptedTransaction[] {
    for (const producerId of this.#open.keys()) this.#interrupted.add(producerId)
    return [...this.#open.values()].map((open) => open.at(-1)!)
  }
}

/** Returns the marker to write for a transaction in a gap, if any. */
export function decideMarker(
  { firstOffset, nextMarker, producerId }: InterruptedTransaction,
  gap: OffsetRange,
  { aborted, completeUpTo, snapshot }: MarkerEvidence,
): MarkerOutcome | undefined {
  const abort = aborted.find(
    (it) =>
      it.producerId === producerId && it.firstOffset <= firstOffset && it.lastOffset >= gap.from,
  )
  if (abort !== undefined) return abort.lastOffset < gap.to ? 'abort' : undefined
  const after = snapshot?.producers.find((it) => it.producerId === producerId)
  const openFrom = after?.currentTransactionFirstOffset ?? NO_OFFSET
  if (openFrom !== NO_OFFSET && openFrom <= firstOffset) return undefined
  if (nextMarker?.isCommit === true && gap.to <= completeUpTo) return undefined
  const endedBy = Math.min(nextMarker?.nextOffset ?? Infinity, snapshot?.at ?? Infinity)
  return endedBy <= completeUpTo ? 'commit' : 'unknown'
}
