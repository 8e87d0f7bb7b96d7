/** Charges one request against its client's quotas. */
export interface Charge {
  /** The longest throttle time that the request has caused so far. */
  readonly throttleMs: number
  /**
   * Charges the processing time so far. The dispatcher calls this once the request has been passed to its handler
   * or forwarded.
   */
  admitted(): void
  /** Returns the response with its throttle time set. Responses can be shared, so it modifies a copy. */
  withThrottleTime(response: unknown): unknown
  /**
   * Charges the encoding time and, for a fetch, the response bytes other than records. The dispatcher calls this
   * after encoding the response.
   */
  encoded(sizeBytes: number): void
  /** The most record bytes that a fetch should read. */
  fetchBytesMax(): number
  /** Charges a fetch's record bytes. Returns false if they exceed the quota and must be withheld. */
  takeFetched(sizeBytes: number): boolean
  /** Charges created or deleted partitions. Returns false if the topic must be rejected. */
  takeMutations(partitionCount: number): boolean
}
