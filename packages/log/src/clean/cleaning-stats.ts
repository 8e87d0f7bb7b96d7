/** Statistics for one log cleaner run, counted the same way as in Apache Kafka. */
export interface CleaningStats {
  /** Bytes read in the cleaner's second pass, which rewrites the segments. All reported rates are based on this. */
  bytesRead: number
  bytesWritten: number
  recordsRead: number
  recordsKept: number
  /** Records that were dropped because they have no key. */
  keylessRecords: number
  /** Bytes read in the cleaner's first pass, which builds the offset map. */
  bytesIndexed: number
  /** Duration of the cleaner's first pass, which builds the offset map. */
  indexMs: number
  /** Total duration of the log cleaner run. */
  totalMs: number
  /** Fraction of the offset map that was used. */
  mapUtilization: number
}

export function newCleaningStats(): CleaningStats {
  return {
    bytesRead: 0,
    bytesWritten: 0,
    recordsRead: 0,
    recordsKept: 0,
    keylessRecords: 0,
    bytesIndexed: 0,
    indexMs: 0,
    totalMs: 0,
    mapUtilization: 0,
  }
}
