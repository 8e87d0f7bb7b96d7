/** How compaction treats a batch as a whole, regardless of which records it retains. */
export interface BatchRetention {
  /** Keep the header even if no record is retained, because it holds a producer's last sequence number. */
  readonly keepsEmptyBatch: boolean
  /** The batch is a marker whose transaction has no records left, so it also gets a delete horizon. */
  readonly isObsoleteMarker: boolean
  /** Delete horizon for batches with tombstones or obsolete markers that have none yet (KIP-534). */
  readonly deleteHorizonMs: number
}
