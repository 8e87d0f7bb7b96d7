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

/** How many intervals' record sizes are kept. An interval in which a segment was deleted shows too small a size. */
const RECORD_SIZES_MAX = 3
/** Sizes and offsets are not read at the same moment, so the growth of a log gives only a rough record size. */
const RECORD_SIZE_ERROR_MAX = 4

/** Estimates one partition's traffic from samples of its offsets and size, and of its groups' committed offsets. */
export class PartitionTraffic {
  readonly #windowMs: number
  #last: PartitionSample
  #recordsPerSecond = 0
  /** The time that `#recordsPerSecond` is an average of. */
  #averagedMs = 0
  /** The bytes per appended record in the last intervals in which the log grew. */
  #recordSizes: readonly number[] = []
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
    // Most offsets of a compacted log have no record, so only its growth shows the size of a record.
    if (isCompacted) return Math.max(stored, appended)
    // Records that DeleteRecords removed count in the size until their whole segment is deleted. Kafka Streams
    // keeps its repartition topics in that state.
    const isPurged = startOffset > 0 && (stored === 0 || stored > appended * RECORD_SIZE_ERROR_MAX)
    return isPurged && appended > 0 ? appended : stored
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
