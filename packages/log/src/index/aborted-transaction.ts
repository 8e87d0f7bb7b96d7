import type { Offset, ProducerId } from '@samsa/base'

/** An aborted transaction: one entry of a `.txnindex` file. */
export interface AbortedTransaction {
  readonly producerId: ProducerId
  readonly firstOffset: Offset
  /** Offset of the abort marker. */
  readonly lastOffset: Offset
  /** The last stable offset at the time the transaction was aborted. */
  readonly lastStableOffset: Offset
}
