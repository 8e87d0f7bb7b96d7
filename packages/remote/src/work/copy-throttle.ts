import { type Clock, sleep } from '@samsa/base'

const BYTES_PER_SECOND_MIN = 64 * 1024 * 1024
const TIMES_APPEND_RATE = 2
/** No copy is throttled while any has been due for this long. */
const DUE_MS_MAX = 60_000
const SAMPLE_MS = 500
/** The default size of a part. With smaller steps, concurrent copies would fill and send their parts all at once. */
const STEP_BYTES = 8 * 1024 * 1024

interface GrowingLog {
  readonly sizeBytes: number
}

export interface DueCopy {
  readonly sizeBytes: number
  /** Whether the partition has a backlog, which must be copied at full speed. */
  isBehind(): boolean
}

/** Waits until a copy may read this many further bytes. */
export type Throttle = (bytes: number, signal: AbortSignal) => Promise<void>

/**
 * Spreads a node's uploads over time, because partitions with equal loads roll together, and their copies would take
 * every core from the producers. Uploads get twice the rate of the appends, or what ends them within `DUE_MS_MAX` if
 * that is more. They are not throttled at all while a partition is behind, or while nothing is appended.
 */
export class CopyThrottle {
  readonly #clock: Clock
  readonly #listLogs: () => Iterable<GrowingLog>
  readonly #copies = new Set<{ due: DueCopy; sinceMs: number; grantedBytes: number }>()
  readonly #sampledBytes = new WeakMap<GrowingLog, number>()
  #sampledMs = -Infinity
  #bytesPerSecond = Infinity
  #nextStepMs = -Infinity

  /** `listLogs` returns the tiered logs that the node leads. */
  constructor(clock: Clock, listLogs: () => Iterable<GrowingLog>) {
    this.#clock = clock
    this.#listLogs = listLogs
  }

  /** `work` includes the wait for a slot, so that the running copies speed up for those that wait. */
  async run(due: DueCopy, work: (throttle: Throttle) => Promise<void>): Promise<void> {
    const copy = { due, sinceMs: this.#clock.monotonicMs(), grantedBytes: 0 }
    let readBytes = 0
    this.#copies.add(copy)
    if (due.isBehind()) this.#bytesPerSecond = Infinity
    try {
      await work(async (bytes, signal) => {
        readBytes += bytes
        if (readBytes <= copy.grantedBytes) return
        const stepBytes = Math.max(bytes, Math.min(STEP_BYTES, due.sizeBytes - copy.grantedBytes))
        const waitMs = this.#reserve(stepBytes)
        copy.grantedBytes += stepBytes
        if (waitMs >= 1) await sleep(this.#clock, waitMs, signal)
      })
    } finally {
      this.#copies.delete(copy)
    }
  }

  /** Returns the milliseconds until the step may begin. */
  #reserve(stepBytes: number): number {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#sampledMs >= SAMPLE_MS) this.#bytesPerSecond = this.#chooseRate(nowMs)
    const startMs = this.#bytesPerSecond === Infinity ? nowMs : Math.max(nowMs, this.#nextStepMs)
    this.#nextStepMs = startMs + (1000 * stepBytes) / this.#bytesPerSecond
    return startMs - nowMs
  }

  #chooseRate(nowMs: number): number {
    const appendRate = this.#sampleAppendRate(nowMs)
    if (appendRate === undefined) return Infinity
    let rate = Math.max(BYTES_PER_SECOND_MIN, TIMES_APPEND_RATE * appendRate)
    let dueBytes = 0
    for (const { due, sinceMs, grantedBytes } of this.#copies) {
      const leftMs = sinceMs + DUE_MS_MAX - nowMs
      if (leftMs <= 0 || due.isBehind()) return Infinity
      dueBytes += due.sizeBytes - grantedBytes
      rate = Math.max(rate, (1000 * dueBytes) / leftMs)
    }
    return rate
  }

  /** Returns undefined if no log has changed. Retention hides a log's appends from one sample. */
  #sampleAppendRate(nowMs: number): number | undefined {
    const seconds = (nowMs - this.#sampledMs) / 1000
    let appendedBytes = 0
    let hasChanged = false
    for (const log of this.#listLogs()) {
      const { sizeBytes } = log
      const before = this.#sampledBytes.get(log)
      this.#sampledBytes.set(log, sizeBytes)
      hasChanged ||= sizeBytes !== before
      appendedBytes += Math.max(0, sizeBytes - (before ?? sizeBytes))
    }
    this.#sampledMs = nowMs
    return hasChanged ? appendedBytes / seconds : undefined
  }
}
