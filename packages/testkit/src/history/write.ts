import type { TransactionHistory } from './transaction-history.ts'

/** Everything known about one produced record: its producer, the outcome of the send, and where it was read. */
export class Write {
  readonly value: string
  client = ''
  /** The record's partition, taken from the send or its acknowledgement; −1 while unknown. */
  partition = -1
  /** True if the record was sent with acks=all, so it must not be lost once it is acknowledged. */
  isDurable = false
  isIdempotent = false
  transaction: TransactionHistory | undefined = undefined
  outcome: 'unknown' | 'acknowledged' | 'failed' = 'unknown'
  /** The offset at which the record was acknowledged; −1 if unknown. */
  offset = -1
  /**
   * The positions in the test's operation history at which the record was sent, got its result, and was first read;
   * −1 if that did not happen.
   */
  sentAt = -1
  settledAt = -1
  readAt = -1
  /** The partition, offset and leader epoch at which the record was first read; −1 if it was never read. */
  readPartition = -1
  readOffset = -1
  readEpoch = -1

  constructor(value: string) {
    this.value = value
  }

  /** Whether consumers must be able to read the record. */
  get isKept(): boolean {
    if (this.transaction !== undefined) return this.transaction.mustHaveCommitted
    return this.outcome === 'acknowledged' && this.isDurable
  }
}
