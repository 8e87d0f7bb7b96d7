import type { NodeId } from '@samsa/base'

/** What a follower does with fetched batches from a range that its leader has compacted. */
export type GapDecision =
  | 'append'
  /** The leader may have removed tombstones for values in this log: drop the log and copy it again. */
  | 'recopy'
  /** The second copy in a row is too slow as well. It goes on, or it would never end. Returned once. */
  | 'append and warn'

/** Times are wall clock, like delete horizons: a monotonic clock stops while the machine is suspended. */
export interface Gap {
  readonly nowMs: number
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number
  /** Of the last batch in the follower's log; −1 if it is not known. */
  readonly lastTimestampMs: number
}

/** A log that started empty and has not caught up yet. */
interface Copy {
  readonly leader: NodeId
  readonly sinceMs: number
  readonly isRetry: boolean
  hasWarned: boolean
}

/**
 * Knows whether a follower of a compacted partition can have missed a tombstone or a transaction marker. The leader
 * keeps both for `delete.retention.ms` after it has removed the records that they apply to. So none is missed
 * within that time from any of these:
 *
 * | since | because |
 * | --- | --- |
 * | the follower last had all committed records, in this leader epoch | the leader compacts only committed records |
 * | the timestamp of the follower's last batch | later batches were written after it; this survives a restart |
 * | the start of a copy into an empty log, from one leader | that leader still had each copied value after the start |
 *
 * Only half of the time is used. The rest allows for clocks that differ, for timestamps ahead of the clock, and for
 * a cleaning that sets its delete horizon long before it ends.
 */
export class TombstoneWindow {
  /** The next response was requested after this. Its own arrival proves nothing: the process may have been paused. */
  #requestedMs: number
  #caughtUpMs: number
  #copy: Copy | undefined
  #isRetryNext: boolean

  constructor() {
    this.#requestedMs = -Infinity
    this.#caughtUpMs = -Infinity
    this.#copy = undefined
    this.#isRetryNext = false
  }

  /** Call before the first fetch in a leader epoch. The previous leader may have responded long after it was deposed. */
  onStart(nowMs: number): void {
    this.#caughtUpMs = -Infinity
    this.#requestedMs = nowMs
  }

  /** Call before each append. Another leader may have compacted long before the one that a copy started with. */
  onRecords(leader: NodeId, isLogEmpty: boolean): void {
    if (isLogEmpty) {
      const isRetry = this.#isRetryNext
      this.#copy = { leader, sinceMs: this.#requestedMs, isRetry, hasWarned: false }
    } else if (this.#copy?.leader !== leader) this.#copy = undefined
  }

  /** Call after a response is applied. `isCaughtUp`: the log has all that the leader can have compacted. */
  onResponse(nowMs: number, isCaughtUp: boolean): void {
    if (isCaughtUp) {
      this.#caughtUpMs = this.#requestedMs
      this.#copy = undefined
      this.#isRetryNext = false
    }
    this.#requestedMs = nowMs
  }

  /** The log has lost its end. */
  onTruncated(): void {
    this.#caughtUpMs = -Infinity
  }

  /** For a log that is not empty, after `onRecords`. */
  decide({ deleteRetentionMs, lastTimestampMs, nowMs }: Gap): GapDecision {
    const copy = this.#copy
    const isRecent = (sinceMs: number): boolean =>
      sinceMs > 0 && Math.abs(nowMs - sinceMs) < deleteRetentionMs / 2
    if ([this.#caughtUpMs, lastTimestampMs, copy?.sinceMs ?? -1].some(isRecent)) return 'append'
    if (copy?.isRetry !== true) {
      this.#isRetryNext = copy !== undefined
      return 'recopy'
    }
    if (copy.hasWarned) return 'append'
    copy.hasWarned = true
    return 'append and warn'
  }
}
