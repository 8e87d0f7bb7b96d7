import type { Clock, Timer } from '@samsa/base'

const TIMER_MS_MAX = 0x7fffffff

/** The pauses that brokers have asked for (KIP-219), and a time for deadlines that stands still during them. */
export class ThrottleTime {
  readonly #clock: Clock
  /** Monotonic. */
  #untilMs: number
  /** Of all pauses up to `#untilMs`; overlaps count once. */
  #totalMs: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#untilMs = -Infinity
    this.#totalMs = 0
  }

  /** Of the current pause; 0 without one. */
  leftMs(): number {
    return this.#totalMs === 0 ? 0 : Math.max(0, this.#untilMs - this.#clock.monotonicMs())
  }

  /** Since the last pause has ended; negative while it lasts. */
  sinceMs(): number {
    return this.#clock.monotonicMs() - this.#untilMs
  }

  pause(throttleMs: number): void {
    const addedMs = throttleMs - this.leftMs()
    if (addedMs <= 0) return
    this.#untilMs = this.#clock.monotonicMs() + throttleMs
    this.#totalMs += addedMs
  }

  /** Monotonic time without the pauses. */
  unthrottledMs(): number {
    return Math.max(this.#clock.monotonicMs(), this.#untilMs) - this.#totalMs
  }

  /** Runs `callback` after `delayMs` outside pauses. */
  setTimer(delayMs: number, callback: () => void): Timer {
    let totalMs = this.#totalMs
    const onTime = (): void => {
      const addedMs = this.#totalMs - totalMs
      totalMs = this.#totalMs
      if (addedMs === 0) callback()
      else timer = this.#clock.setTimer(Math.min(addedMs, TIMER_MS_MAX), onTime)
    }
    let timer = this.#clock.setTimer(Math.min(delayMs + this.leftMs(), TIMER_MS_MAX), onTime)
    return { cancel: () => timer.cancel() }
  }
}
