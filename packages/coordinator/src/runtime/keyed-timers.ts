import type { Clock, Timer, Wheel } from '@samsa/base'

/** The timers of one coordinator partition, at most one per key. Closing the partition cancels them all. */
export class KeyedTimers {
  readonly #clock: Clock
  readonly #wheel: Wheel
  readonly #timers = new Map<string, Timer>()
  #isClosed = false

  constructor(clock: Clock, wheel: Wheel) {
    this.#clock = clock
    this.#wheel = wheel
  }

  has(key: string): boolean {
    return this.#timers.has(key)
  }

  /** Starts the key's timer, replacing a pending one. Does nothing once the partition is closed. */
  set(key: string, delayMs: number, callback: () => void): void {
    this.#start('schedule', key, delayMs, callback)
  }

  /**
   * Starts a timer that detects a silent client, such as a session timeout. Unlike other timers, it is extended by
   * the length of an event loop stall.
   */
  setLiveness(key: string, delayMs: number, callback: () => void): void {
    this.#start('scheduleLiveness', key, delayMs, callback)
  }

  cancel(key: string): void {
    this.#timers.get(key)?.cancel()
    this.#timers.delete(key)
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }

  #start(
    method: 'schedule' | 'scheduleLiveness',
    key: string,
    delayMs: number,
    callback: () => void,
  ): void {
    if (this.#isClosed) return
    this.#timers.get(key)?.cancel()
    const timer = this.#wheel[method](this.#clock.monotonicMs() + delayMs, () => {
      this.#timers.delete(key)
      callback()
    })
    this.#timers.set(key, timer)
  }
}
