import type { FoundOffset } from '@samsa/client'

/** An offset/time sample of a partition: records below `offset` were written by `timeMs`, and the others later. */
interface Mark {
  readonly offset: number
  timeMs: number
  /**
   * Whether a scrape read this end offset shortly after the previous sample of the partition. If so, the write times of
   * the records between the two samples are interpolated, without ListOffsets requests.
   */
  followsScrape: boolean
}

/** Between two scrapes that are at most this far apart, a record's time is interpolated instead of looked up. */
const SCRAPE_GAP_MS_MAX = 120_000
/** The search for a record's timestamp ends once the error is within this fraction of its age, or one second. */
const PRECISION_SHARE = 0.1
const PRECISION_MS = 1000
/** The maximum number of offset/time samples kept per partition, besides those next to a committed offset. */
const SPARE_MARKS_MAX = 32

/**
 * Estimates when the records of one partition were written, without fetching them. Every scrape reads the end offset
 * anyway, which shows between which two scrapes a record was appended. If that is too imprecise, as for records from
 * before the first scrape, a binary search with ListOffsets by timestamp narrows the time down.
 */
export class Timeline {
  /** The partition's offset/time samples, ascending by both offset and time. */
  #marks: Mark[] = []

  /** Records the end offset that a scrape has read. */
  observe(endOffset: number, nowMs: number): void {
    const marks = this.#marks
    // Drop the samples past the end offset, which falls if an unclean leader election truncates the log.
    while ((marks.at(-1)?.offset ?? -1) > endOffset) marks.pop()
    const last = marks.at(-1)
    const timeMs = Math.max(nowMs, last?.timeMs ?? 0)
    if (last?.offset === endOffset && marks.at(-2)?.offset === endOffset) {
      last.timeMs = timeMs
      return
    }
    const followsScrape = last !== undefined && timeMs - last.timeMs <= SCRAPE_GAP_MS_MAX
    // `concat` saves memory: `push` would reserve room for 16 more array entries for every partition.
    this.#marks = marks.concat({ offset: endOffset, timeMs, followsScrape })
  }

  /**
   * Estimates the age of the record at `offset`, or returns 0 at the log end. The result is only a lower bound until
   * ListOffsets requests have narrowed down the record's timestamp.
   */
  ageMs(offset: number, nowMs: number): number {
    const index = this.#indexAfter(offset)
    const after = this.#marks[index]
    if (after === undefined) return 0
    const before = index > 0 ? this.#marks[index - 1] : undefined
    let { timeMs } = after
    if (before !== undefined && isPrecise(before, after, nowMs)) {
      const share = (offset - before.offset + 0.5) / (after.offset - before.offset)
      timeMs = before.timeMs + share * (after.timeMs - before.timeMs)
    }
    return Math.max(0, nowMs - timeMs)
  }

  /** The timestamp to look up to narrow down the age of the record at `offset`; undefined if it is known well enough. */
  nextLookup(offset: number, nowMs: number): number | undefined {
    const index = this.#indexAfter(offset)
    const [before, after] = [this.#marks[index - 1], this.#marks[index]]
    if (after === undefined) return undefined
    if (before === undefined) return 0
    if (isPrecise(before, after, nowMs)) return undefined
    // The error allowed in a record's age is proportional to that age, so the binary search splits the range of
    // possible ages at its geometric mean instead of its middle. That takes at most nine ListOffsets lookups.
    const ageMsMin = Math.max(0, nowMs - after.timeMs) + PRECISION_MS
    const ageMsMax = ageMsMin + after.timeMs - before.timeMs
    return Math.round(after.timeMs + ageMsMin - Math.sqrt(ageMsMin * ageMsMax))
  }

  /**
   * Stores the result of ListOffsets by timestamp as an offset/time sample. Producers choose timestamps, which can be
   * out of order, so a result that contradicts the neighboring samples is clamped to their range.
   */
  applyLookup(offset: number, lookupMs: number, found: FoundOffset): void {
    const index = this.#indexAfter(offset)
    const [before, after] = [this.#marks[index - 1], this.#marks[index]]
    if (after === undefined) return
    const isFound = found.offset >= 0
    const insert = (timeMs: number, ...offsets: number[]): void => {
      after.followsScrape = false
      this.#marks = this.#marks.toSpliced(
        index,
        0,
        ...offsets.map((at) => ({ offset: at, timeMs, followsScrape: false })),
      )
    }
    const foundMs = isFound
      ? Math.min(Math.max(found.timestamp, lookupMs), after.timeMs)
      : after.timeMs
    if (isFound && found.offset < offset)
      insert(foundMs, Math.max(found.offset, before?.offset ?? 0))
    else if (found.offset === offset || before === undefined) insert(foundMs, offset, offset + 1)
    else insert(lookupMs, isFound ? Math.min(found.offset, after.offset) : after.offset)
  }

  /** Drops the offset/time samples that are older than any group's lag needs, and thins out the rest. */
  compact(offsets: readonly number[], nowMs: number): void {
    const oldest = offsets.reduce((one, other) => Math.min(one, other), Infinity)
    const firstIndex = this.#indexAfter(oldest) - 1
    if (firstIndex > 0) this.#marks = this.#marks.slice(firstIndex)
    if (this.#marks.length <= SPARE_MARKS_MAX) return
    const needed = new Set([this.#marks.at(-1)])
    for (const offset of offsets) {
      const index = this.#indexAfter(offset)
      needed.add(this.#marks[index - 1]).add(this.#marks[index])
    }
    while (this.#marks.length > needed.size + SPARE_MARKS_MAX) this.#dropLeastUseful(needed, nowMs)
  }

  /** Drops the offset/time sample whose removal leaves the smallest time gap relative to its age. */
  #dropLeastUseful(needed: ReadonlySet<Mark | undefined>, nowMs: number): void {
    const marks = this.#marks
    let [best, bestGap] = [0, Infinity]
    for (let index = 1; index < marks.length - 1; index++) {
      const afterMs = marks[index + 1]!.timeMs
      const gap = (afterMs - marks[index - 1]!.timeMs) / Math.max(PRECISION_MS, nowMs - afterMs)
      if (gap < bestGap && !needed.has(marks[index])) [best, bestGap] = [index, gap]
    }
    marks.splice(best, 1)
    marks[best]!.followsScrape = false
  }

  /** Returns the index of the first offset/time sample above `offset`, or the number of samples if there is none. */
  #indexAfter(offset: number): number {
    let low = 0
    let high = this.#marks.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#marks[middle]!.offset > offset) high = middle
      else low = middle + 1
    }
    return low
  }
}

function isPrecise(before: Mark, after: Mark, nowMs: number): boolean {
  const gapMsMax = Math.max(PRECISION_MS, (nowMs - after.timeMs) * PRECISION_SHARE)
  return after.followsScrape || after.timeMs - before.timeMs <= gapMsMax
}
