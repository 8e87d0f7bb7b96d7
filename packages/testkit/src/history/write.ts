import type { TransactionHistory } from './transaction-history.ts'

/** Everything known about one produced record: its producer, the outcome of the send, and where it was read. */
export class Write {
  readonly value: string
  client: string
  /** The record's partition, taken from the send or its acknowledgement; −1 while unknown. */
  partition: number
  /** True if the record was sent with acks=all, so it must not be lost once it is acknowledged. */
  isDurable: boolean
  isIdempotent: boolean
  transaction: TransactionHistory | undefined
  outcome: 'unknown' | 'acknowledged' | 'failed'
  /** The offset at which the record was acknowledged; −1 if unknown. */
  offset: number
  /**
   * The positions in the test's operation history at which the record was sent, got its result, and was first read;
   * −1 if that did not happen.
   */
  sentAt: number
  settledAt: number
  readAt: number
  /** The partition, offset and leader epoch at which the record was first read; −1 if it was never read. */
  readPartition: number
  readOffset: number
  readEpoch: number

  constructor(value: string) {
    this.value = value
    this.client = ''
    this.partition = -1
    this.isDurable = false
    this.isIdempotent = false
    this.transaction = undefined
    this.outcome = 'unknown'
    this.offset = -1
    this.sentAt = -1
    this.settledAt = -1
    this.readAt = -1
    this.readPartition = -1
    this.readOffset = -1
    this.readEpoch = -1
  }

  /** Whether consumers must be able to read the record. */
  get isKept(): boolean {
    if (this.transaction !== undefined) return this.transaction.mustHaveCommitted
    return this.outcome === 'acknowledged' && this.isDurable
  }
}
