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
   * The delete horizon to set on a batch that has none yet and holds tombstones or an obsolete transaction marker
   * (KIP-534).
   */
  readonly deleteHorizonMs: number
  /** If true, a batch that already has a delete horizon is treated as if it had none. */
  readonly resetsDeleteHorizon?: boolean
}
