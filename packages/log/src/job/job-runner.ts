import type { Clock } from '@samsa/base'

/**
 * Long-running work split into bounded steps: between two `yield`s it processes at most 256 KiB or runs for at most
 * 1 ms. The same generator can also be run to completion in a worker.
 */
export type Job<Result> = Generator<void, Result, void>

/** Maximum time spent on background jobs per event loop turn. */
const TURN_MS_MAX = 2
/**
 * Maximum steps of background jobs per event loop turn. The time limit is not enough in simulation, where the clock
 * does not advance while code runs.
 */
const TURN_STEPS_MAX = 64

interface RunningJob {
  /** Runs one step. Returns true if the job has finished. */
  step(): boolean
}

/** Runs a node's jobs round-robin for at most `TURN_MS_MAX` per event loop turn, so that I/O continues in between. */
export class JobRunner {
  readonly #clock: Clock
  readonly #jobs: RunningJob[] = []
  #isScheduled = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Runs a job step by step between I/O. Resolves with its return value, or rejects with the error it throws. */
  run<Result>(job: Job<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const step = (): boolean => {
        try {
          const { done, value } = job.next()
          if (done === true) resolve(value)
          return done === true
        } catch (error) {
          reject(error as Error)
          return true
        }
      }
      this.#jobs.push({ step })
      this.#schedule()
    })
  }

  #schedule(): void {
    if (this.#isScheduled || this.#jobs.length === 0) return
    this.#isScheduled = true
    this.#clock.afterIo(() => {
      this.#isScheduled = false
      this.#turn()
      this.#schedule()
    })
  }

  #turn(): void {
    const startMs = this.#clock.monotonicMs()
    for (let steps = 0; steps < TURN_STEPS_MAX; steps += 1) {
      const job = this.#jobs.shift()
      if (job === undefined) return
      if (!job.step()) this.#jobs.push(job)
      if (this.#clock.monotonicMs() - startMs >= TURN_MS_MAX) return
    }
  }
}
