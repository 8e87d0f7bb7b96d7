/** How compaction treats a batch as a whole, regardless of which records it retains. */
export interface BatchRetention {
  /**
   * Whether to keep the batch header even if compaction removes all records, because it holds a producer's last
   * sequence number.
   */
  readonly keepsEmptyBatch: boolean
  /**
   * Whether the batch is a transaction marker whose transaction has no records left. Like a tombstone, such a
   * marker gets a delete horizon.
   */
  readonly isObsoleteMarker: boolean
  /** Delete horizon for batches with tombstones or obsolete markers that have none yet (KIP-534). */
  readonly deleteHorizonMs: number
}
