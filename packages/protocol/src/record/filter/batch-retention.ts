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
  /**
   * The delete horizon (KIP-534) for a batch that has none yet. It is set only if the batch holds tombstones or an
   * obsolete transaction marker.
   */
  readonly deleteHorizonMs: number
  /** If true, a batch's existing delete horizon is discarded, and the batch gets a new one if it needs one. */
  readonly resetsDeleteHorizon?: boolean
}
