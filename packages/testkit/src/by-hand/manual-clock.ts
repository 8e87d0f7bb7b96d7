import type { Clock, Timer } from '@samsa/base'

interface Pending {
  readonly dueMs: number
  readonly callback: () => void
}

/** A clock that moves only when the test advances it. I/O is real, so `afterIo` uses the real event loop. */
export class ManualClock implements Clock {
  #nowMs = 1000
  readonly #timers: Set<Pending> = new Set()

  wallMs(): number {
    return 1_750_000_000_000 + this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  get timerCount(): number {
    return this.#timers.size
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const pending = { dueMs: this.#nowMs + delayMs, callback }
    this.#timers.add(pending)
    return { cancel: () => void this.#timers.delete(pending) }
  }

  endOfTurn(callback: () => void): void {
    setImmediate(callback)
  }

  afterIo(callback: () => void): void {
    setImmediate(() => setImmediate(callback))
  }

  /** Advances time without running timers, as if the process were paused. */
  advanceWithoutTimers(ms: number): void {
    this.#nowMs += ms
  }

  /** Advances time, running each timer that becomes due at its own time. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms
    for (;;) {
      const [next] = [...this.#timers].sort((one, other) => one.dueMs - other.dueMs)
      if (next === undefined || next.dueMs > untilMs) break
      this.#timers.delete(next)
      this.#nowMs = Math.max(this.#nowMs, next.dueMs)
      next.callback()
      await turn()
    }
    this.#nowMs = untilMs
    await turn()
  }
}

/** Waits for pending microtasks and one event loop turn. */
export function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Waits until `condition` holds; fails after a minute. */
export async function until(condition: () => boolean, what: string): Promise<void> {
  const deadlineMs = Date.now() + 60_000
  while (!condition()) {
    if (Date.now() > deadlineMs) throw new Error(`timed out waiting for: ${what}`)
    await turn()
  }
}
