/** Charges one request against its client's quotas. */
export interface Charge {
  /** The longest throttle time that the request has caused so far. */
  readonly throttleMs: number
  /** Called by the dispatcher once the request has been passed to its handler or forwarded. */
  admitted(): void
  /** Called by the dispatcher to set the throttle time. Responses can be shared, so it modifies a copy. */
  withThrottleTime(response: unknown): unknown
  /** Called by the dispatcher after the response is encoded. */
  encoded(sizeBytes: number): void
  /** The most record bytes that a fetch should read. */
  fetchBytesMax(): number
  /** Charges a fetch's record bytes. Returns false if they exceed the quota and must be withheld. */
  takeFetched(sizeBytes: number): boolean
  /** Charges created or deleted partitions. Returns false if the topic must be rejected. */
  takeMutations(partitionCount: number): boolean
}
