import type { Timer } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogOfflineError } from '../errors.ts'

/** What the manager does again and again, until `stop`. */
export class PeriodicWork {
  readonly #environment: LogEnvironment
  #timers: Timer[]
  /** Under way. */
  readonly #working: Set<Promise<void>>
  isStopped: boolean

  constructor(environment: LogEnvironment) {
    this.#environment = environment
    this.#timers = []
    this.#working = new Set()
    this.isStopped = false
  }

  /** Each time counted from the end of the last; the first one may come sooner. */
  every(intervalMs: number, work: () => Promise<void>, firstMsMax: number = intervalMs): void {
    const { clock, wheel } = this.#environment
    const slot = this.#timers.length
    const again = (afterMs: number): void => {
      if (this.isStopped) return
      this.#timers[slot] = wheel.schedule(clock.monotonicMs() + afterMs, () =>
        this.#run(work, () => again(intervalMs)),
      )
    }
    again(Math.min(intervalMs, firstMsMax))
  }

  /** Returns a function that has `work` run `delayMs` later, once for all calls in between. */
  onDemand(delayMs: number, work: () => Promise<void>): () => void {
    const { clock, wheel } = this.#environment
    let isDue = false
    return () => {
      if (isDue || this.isStopped) return
      isDue = true
      wheel.schedule(clock.monotonicMs() + delayMs, () => {
        isDue = false
        if (!this.isStopped) this.#run(work, () => {})
      })
    }
  }

  #run(work: () => Promise<void>, done: () => void): void {
    const working = work()
      .catch((error: unknown) => {
        // The loss of a directory has been logged already.
        if (error instanceof LogOfflineError) return
        this.#environment.logger.log('warn', 'periodic log work failed', { error })
      })
      .then(() => {
        this.#working.delete(working)
        done()
      })
    this.#working.add(working)
  }

  stop(): void {
    this.isStopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers = []
  }

  /** Resolves once what was under way has ended. */
  async idle(): Promise<void> {
    await Promise.all(this.#working)
  }
}
