/** Everything known about one value: its sender, its outcome and where it was read. */
export class Write {
  readonly value: string
  client: string
  /** Partition from the send or acknowledgement; −1 while unknown. */
  partition: number
  /** Sent with acks=all, so an acknowledged write must not be lost. */
  isDurable: boolean
  isIdempotent: boolean
  outcome: 'unknown' | 'acknowledged' | 'failed'
  /** Acknowledged offset; −1 if unknown. */
  offset: number
  /** History indexes of the send, the outcome and the first read; −1 for none. */
  sentAt: number
  settledAt: number
  readAt: number
  /** Position of the first read; −1 if the value was never read. */
  readPartition: number
  readOffset: number
  readEpoch: number

  constructor(value: string) {
    this.value = value
    this.client = ''
    this.partition = -1
    this.isDurable = false
    this.isIdempotent = false
    this.outcome = 'unknown'
    this.offset = -1
    this.sentAt = -1
    this.settledAt = -1
    this.readAt = -1
    this.readPartition = -1
    this.readOffset = -1
    this.readEpoch = -1
  }

  get isKept(): boolean {
    return this.outcome === 'acknowledged' && this.isDurable
  }
}
