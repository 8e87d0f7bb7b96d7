import type { Clock } from '@samsa/base'

/** Maximum throttling pause before the rate limit is read again, because the limit may have changed. */
const PAUSE_MS_MAX = 100
/** Minimum throttling pause. A shorter one is skipped and added to a later pause. */
const PAUSE_MS_MIN = 1

/** Background work that can sleep, and can be stopped while it sleeps. */
export interface Pausable {
  readonly isStopped: boolean
  /** Waits for `delayMs`, but returns soon after the work is stopped. */
  pause(delayMs: number): Promise<void>
}

/**
 * Limits one kind of work to a node-wide number of bytes per second. Callers do their I/O first and wait
 * afterwards. Idle time earns no credit.
 */
export class ByteThrottle {
  readonly #clock: Clock
  readonly #bytesPerSecondMax: () => number
  /** Bytes read or written in excess of what the rate limit has allowed so far. */
  #owedBytes = 0
  #settledMs: number

  constructor(clock: Clock, bytesPerSecondMax: () => number) {
    this.#clock = clock
    this.#bytesPerSecondMax = bytesPerSecondMax
    this.#settledMs = clock.monotonicMs()
  }

  /**
   * Counts the given bytes against the rate limit. Resolves when the limit allows more I/O, or when the background
   * task is stopped.
   */
  async spend(bytes: number, work: Pausable): Promise<void> {
    this.#settle()
    this.#owedBytes += bytes
    for (;;) {
      const pauseMs = (this.#owedBytes / Math.max(1, this.#bytesPerSecondMax())) * 1000
      if (pauseMs < PAUSE_MS_MIN || work.isStopped) return
      await work.pause(Math.min(pauseMs, PAUSE_MS_MAX))
      this.#settle()
    }
  }

  #settle(): void {
    const nowMs = this.#clock.monotonicMs()
    const earned = ((nowMs - this.#settledMs) / 1000) * this.#bytesPerSecondMax()
    this.#owedBytes = Math.max(0, this.#owedBytes - earned)
    this.#settledMs = nowMs
  }
}
