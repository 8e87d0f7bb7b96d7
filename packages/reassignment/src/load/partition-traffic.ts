/** A partition's offsets and size at one point in time. */
export interface PartitionSample {
  readonly atMs: number
  readonly startOffset: number
  readonly endOffset: number
  readonly sizeBytes: number
}

/** A partition's first record within the time window over which traffic is averaged, as found by its timestamp. */
export interface RecentRecord {
  readonly offset: number
  readonly timestamp: number
}

/**
 * The first estimate of a produce rate divides the number of recent records by at least this time, so that a burst just
 * before the sample is not mistaken for a sustained high rate.
 */
const AVERAGE_MS_MIN = 10_000

/**
 * The record size is estimated from the log's growth in this many sampling intervals, and the largest estimate is used.
 * One interval is not enough, because the log seems to grow less if a segment is deleted during it.
 */
const RECORD_SIZES_MAX = 3
/**
 * The factor by which a record size that is estimated from a log's growth may be wrong, because the log's size and its
 * end offset are not read at the same moment.
 */
const RECORD_SIZE_ERROR_MAX = 4

/** Estimates one partition's traffic from samples of its offsets and size, and of its groups' committed offsets. */
export class PartitionTraffic {
  readonly #windowMs: number
  #last: PartitionSample
  #recordsPerSecond = 0
  /** The length of time over which the current records-per-second rate was averaged. */
  #averagedMs = 0
  /** The bytes per appended record in the last intervals in which the log grew. */
  #recordSizes: readonly number[] = []
  /** Each consumer group's committed offset and when it last changed, by group ID. */
  readonly #commits = new Map<string, { offset: number; advancedAtMs: number }>()

  /** Estimates the first produce rate from record timestamps. If they are unusable, later samples measure it. */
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
    // Skip the interval if the end offset fell, as after an unclean election, or if the clock was set back.
    if (elapsedMs <= 0 || records < 0) return
    const keptMs = Math.min(this.#averagedMs, this.#windowMs)
    this.#averagedMs = keptMs + elapsedMs
    this.#recordsPerSecond = (this.#recordsPerSecond * keptMs + records * 1000) / this.#averagedMs
    if (records > 0 && bytes > 0)
      this.#recordSizes = [...this.#recordSizes, bytes / records].slice(-RECORD_SIZES_MAX)
  }

  bytesPerSecond(isCompacted: boolean): number {
    return this.#recordsPerSecond * this.#bytesPerRecord(isCompacted)
  }

  #bytesPerRecord(isCompacted: boolean): number {
    const { startOffset, endOffset, sizeBytes } = this.#last
    const stored = endOffset > startOffset ? sizeBytes / (endOffset - startOffset) : 0
    const appended = Math.max(0, ...this.#recordSizes)
    // Compaction leaves offsets without records, so log size divided by offset range underestimates the record size.
    if (isCompacted) return Math.max(stored, appended)
    // DeleteRecords advances the log start offset, but frees disk space only by whole segments. Log size divided by
    // offset range then overestimates the record size, as is usual in Kafka Streams' repartition topics.
    const isPurged = startOffset > 0 && (stored === 0 || stored > appended * RECORD_SIZE_ERROR_MAX)
    return isPurged && appended > 0 ? appended : stored
  }

  /**
   * Records a group's committed offset, to track whether the group is consuming the partition. A change of the offset
   * counts as activity. So does the first offset seen, if the group has members.
   */
  addCommit(groupId: string, offset: number, hasMembers: boolean): void {
    const known = this.#commits.get(groupId)
    if (known?.offset === offset) return
    const isReading = known !== undefined || hasMembers
    this.#commits.set(groupId, { offset, advancedAtMs: isReading ? this.#last.atMs : -Infinity })
  }

  retainGroups(groupIds: ReadonlySet<string>): void {
    for (const id of this.#commits.keys()) if (!groupIds.has(id)) this.#commits.delete(id)
  }

  /** The number of consumer groups that read the partition within the time over which traffic is averaged. */
  get readers(): number {
    const sinceMs = this.#last.atMs - this.#windowMs
    return [...this.#commits.values()].filter((it) => it.advancedAtMs >= sinceMs).length
  }
}
