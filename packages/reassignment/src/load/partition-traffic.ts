/** What one sample saw of a partition. */
export interface PartitionSample {
  readonly atMs: number
  readonly startOffset: number
  readonly endOffset: number
  readonly sizeBytes: number
}

/** The first record within the averaging window, as found by its timestamp. */
export interface RecentRecord {
  readonly offset: number
  readonly timestamp: number
}

/** Records that arrived just now are averaged over at least this time, so that one burst is not taken for a rate. */
const AVERAGE_MS_MIN = 10_000

/** Estimates one partition's traffic from samples of its offsets and size, and of its groups' committed offsets. */
export class PartitionTraffic {
  readonly #windowMs: number
  #last: PartitionSample
  #recordsPerSecond = 0
  /** The time that `#recordsPerSecond` is an average of. */
  #averagedMs = 0
  #appendedBytesPerRecord = 0
  /** By group ID. */
  readonly #commits = new Map<string, { offset: number; advancedAtMs: number }>()

  /** Record timestamps give a rate from the first sample on. Without usable ones, later samples measure it. */
  constructor(windowMs: number, first: PartitionSample, recent: RecentRecord | undefined) {
    this.#windowMs = windowMs
    this.#last = first
    if (recent === undefined || recent.timestamp > first.atMs + AVERAGE_MS_MIN) return
    this.#averagedMs = Math.max(first.atMs - recent.timestamp, AVERAGE_MS_MIN)
    this.#recordsPerSecond =
      (Math.max(first.endOffset - recent.offset, 0) * 1000) / this.#averagedMs
  }

  get recordsPerSecond(): number {
    return this.#recordsPerSecond
  }

  add(sample: PartitionSample): void {
    const elapsedMs = sample.atMs - this.#last.atMs
    const records = sample.endOffset - this.#last.endOffset
    const bytes = sample.sizeBytes - this.#last.sizeBytes
    this.#last = sample
    // The end offset falls after an unclean election, and the time when the clock is set back.
    if (elapsedMs <= 0 || records < 0) return
    const keptMs = Math.min(this.#averagedMs, this.#windowMs)
    this.#averagedMs = keptMs + elapsedMs
    this.#recordsPerSecond = (this.#recordsPerSecond * keptMs + records * 1000) / this.#averagedMs
    if (records > 0 && bytes > 0) this.#appendedBytesPerRecord = bytes / records
  }

  bytesPerSecond(isCompacted: boolean): number {
    const { startOffset, endOffset, sizeBytes } = this.#last
    const stored = endOffset > startOffset ? sizeBytes / (endOffset - startOffset) : 0
    // Most offsets of a compacted log have no record, so only its growth shows the size of a record.
    const bytesPerRecord = isCompacted ? Math.max(stored, this.#appendedBytesPerRecord) : stored
    return this.#recordsPerSecond * bytesPerRecord
  }

  /** A group with members counts as a reader at first sight. After that, only advancing offsets count. */
  addCommit(groupId: string, offset: number, hasMembers: boolean): void {
    const known = this.#commits.get(groupId)
    if (known?.offset === offset) return
    const isReading = known !== undefined || hasMembers
    this.#commits.set(groupId, { offset, advancedAtMs: isReading ? this.#last.atMs : -Infinity })
  }

  retainGroups(groupIds: ReadonlySet<string>): void {
    for (const id of this.#commits.keys()) if (!groupIds.has(id)) this.#commits.delete(id)
  }

  /** The number of groups that read the partition within the window. */
  get readers(): number {
    const sinceMs = this.#last.atMs - this.#windowMs
    return [...this.#commits.values()].filter((it) => it.advancedAtMs >= sinceMs).length
  }
}
