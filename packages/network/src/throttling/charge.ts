/** What one request uses of its client's quotas. */
export interface Charge {
  /** The longest pause that the request has caused so far. */
  readonly throttleMs: number
  /** For the dispatcher: the handler has the request, or it is on its way to the controller. */
  admitted(): void
  /** For the dispatcher: the answer with its throttle time. Answers may be shared, so it changes a copy. */
  withThrottleTime(answer: unknown): unknown
  /** For the dispatcher: the answer is encoded. */
  encoded(sizeBytes: number): void
  /** Bytes of records that a fetch should read at most. */
  fetchBytesMax(): number
  /** Charges the records of a fetch; false where they are over the quota and must be withheld. */
  takeFetched(sizeBytes: number): boolean
  /** Charges partitions that are created or deleted; false where their topic must be refused. */
  takeMutations(partitionCount: number): boolean
}
