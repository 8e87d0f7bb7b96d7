import type { Clock, Wheel } from '@samsa/base'

export const FILE_CHECK_INTERVAL_MS = 1000
/**
 * A check takes three calls on the thread pool, so a round checks only this share of a busy node's logs, within these
 * bounds. A removed log directory still fails the first check.
 */
const ROUND_SHARE = 1 / 5
const ROUND_CHECKS_MIN = 20
const ROUND_CHECKS_MAX = 250

/** Runs a node's checks of recently written files in rounds. It has no timer while nothing is written. */
export class FileCheckQueue {
  readonly #clock: Clock
  readonly #wheel: Wheel
  readonly #checks: (() => Promise<void>)[] = []
  #isScheduled = false

  constructor(clock: Clock, wheel: Wheel) {
    this.#clock = clock
    this.#wheel = wheel
  }

  /** The check must not reject. */
  add(check: () => Promise<void>): void {
    this.#checks.push(check)
    this.#schedule()
  }

  #schedule(): void {
    if (this.#isScheduled || this.#checks.length === 0 || this.#wheel.isClosed) return
    this.#isScheduled = true
    this.#wheel.schedule(this.#clock.monotonicMs() + FILE_CHECK_INTERVAL_MS, () => {
      this.#isScheduled = false
      const count = Math.max(ROUND_CHECKS_MIN, Math.ceil(this.#checks.length * ROUND_SHARE))
      // The next round does not wait for this one, because a check can hang on a failing disk.
      runInOrder(this.#checks.splice(0, Math.min(count, ROUND_CHECKS_MAX))).catch(() => undefined)
      this.#schedule()
    })
  }
}

async function runInOrder(checks: readonly (() => Promise<void>)[]): Promise<void> {
  for (const check of checks) await check()
}
