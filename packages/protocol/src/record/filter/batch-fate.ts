/** How compaction treats a batch as a whole, regardless of which records it retains. */
export interface BatchFate {
  /** Keep the header even if no record is retained, because it holds a producer's last sequence number. */
  readonly staysEmpty: boolean
  /** The batch is a marker whose transaction has no records left, so it also gets a delete horizon. */
  readonly isMarkerOfNothing: boolean
  /** Delete horizon for batches with tombstones or obsolete markers that have none yet (KIP-534). */
  readonly deleteHorizonMs: number
}
