import type { Clock, Timer } from '@samsa/base'

interface Pending {
  readonly timer: Timer
  /** Wakes the code that is sleeping on this timer when the client is closed. */
  readonly end: (() => void) | undefined
}

/** The timers of one client. They keep the process alive, so closing the client cancels them all. */
export class ClientTimers {
  readonly #clock: Clock
  readonly #pending = new Set<Pending>()
  #isClosed = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs `callback` after `delayMs`, unless the client is closed first. */
  after(delayMs: number, callback: () => void): Timer {
    const pending = this.#add(delayMs, callback, undefined)
    return { cancel: () => this.#cancel(pending) }
  }

  /** Returns the time at which a backoff of `waitMs` ends, and runs `callback` once that time has passed. */
  scheduleRetry(waitMs: number, callback: () => void): number {
    // The clock is read first. Otherwise a process that is preempted between the two steps would run the callback
    // before the returned time, find nothing to retry, and never wake again.
    const retryAtMs = this.#clock.monotonicMs() + waitMs
    this.after(waitMs + 1, callback)
    return retryAtMs
  }

  /** Resolves after `delayMs`, or earlier if the client is closed. */
  pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#add(delayMs, resolve, resolve))
  }

  close(): void {
    this.#isClosed = true
    for (const { timer, end } of this.#pending) {
      timer.cancel()
      end?.()
    }
    this.#pending.clear()
  }

  #add(delayMs: number, callback: () => void, end: (() => void) | undefined): Pending | undefined {
    if (this.#isClosed) {
      end?.()
      return undefined
    }
    const timer = this.#clock.setTimer(delayMs, () => {
      this.#pending.delete(pending)
      callback()
    })
    const pending: Pending = { timer, end }
    this.#pending.add(pending)
    return pending
  }

  #cancel(pending: Pending | undefined): void {
    if (pending === undefined) return
    pending.timer.cancel()
    this.#pending.delete(pending)
  }
}
