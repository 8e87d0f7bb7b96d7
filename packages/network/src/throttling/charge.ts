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
  /**
   * Charges a Fetch response's record bytes to the client's fetch quota. Returns false if the quota is exceeded and
   * the records must not be sent.
   */
  takeFetched(sizeBytes: number): boolean
  /**
   * Charges created or deleted partitions to the client's controller mutation quota. Returns false if the quota is
   * exceeded and the operation on the topic must be rejected.
   */
  takeMutations(partitionCount: number): boolean
}
