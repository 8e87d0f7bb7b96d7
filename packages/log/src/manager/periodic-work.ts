import type { Timer } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogOfflineError } from '../errors.ts'

/** Runs the log manager's periodic tasks until `stop` is called. */
export class PeriodicWork {
  readonly #environment: LogEnvironment
  #timers: Timer[] = []
  readonly #working = new Set<Promise<void>>()
  isStopped = false

  constructor(environment: LogEnvironment) {
    this.#environment = environment
  }

  /**
   * Runs a task repeatedly, with the given interval between the end of one run and the start of the next. The first
   * run starts after at most `firstMsMax`.
   */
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

  /** Returns a function that schedules `work` to run after `delayMs`. Calls within that time share one run. */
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
        // Do not log the error again: the log directory's failure was logged when it happened.
        if (error instanceof LogOfflineError) return
        this.#environment.logger.log('warn', 'periodic log task failed', { error })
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

  /** Resolves once the periodic tasks that are running have ended. */
  async idle(): Promise<void> {
    await Promise.all(this.#working)
  }
}
