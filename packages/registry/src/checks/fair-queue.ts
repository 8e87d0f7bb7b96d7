import type { Clock } from '@samsa/base'
import { RegistryError } from '../registry-error.ts'

/** Each waiting task holds its request's schema in memory. */
const WAITING_MAX = 256
const ACCOUNTED_CALLERS_MAX = 10_000

interface Job {
  readonly caller: unknown
  run(): Promise<void>
  reject(error: Error): void
}

/** Runs one task at a time, first those of the caller that has used the least time since the queue was last empty. */
export class FairQueue {
  readonly #clock: Clock
  readonly #jobs: Job[] = []
  readonly #usedMs = new Map<unknown, number>()
  #isRunning = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Rejects with `RegistryError` if the queue overflows while this is the newest task of the caller with the most. */
  run<Value>(caller: unknown, task: () => Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.#jobs.push({ caller, run: () => task().then(resolve, reject), reject })
      if (this.#jobs.length > WAITING_MAX) this.#evict()
      if (!this.#isRunning) void this.#drain()
    })
  }

  #evict(): void {
    const byCaller = Map.groupBy(this.#jobs, ({ caller }) => caller).values()
    const most = byCaller.reduce((one, other) => (other.length >= one.length ? other : one))
    this.#take(most.at(-1)!).reject(
      new RegistryError('overloaded', 'Too many schemas are being checked. Retry later.'),
    )
  }

  async #drain(): Promise<void> {
    const clock = this.#clock
    const usedMsOf = ({ caller }: Job): number => this.#usedMs.get(caller) ?? 0
    this.#isRunning = true
    for (;;) {
      // The request that has just got a result adds its next task, which would otherwise wait for a slow one.
      await new Promise<void>((resolve) => clock.afterIo(resolve))
      if (this.#jobs.length === 0) break
      const job = this.#take(
        this.#jobs.reduce((one, other) => (usedMsOf(other) < usedMsOf(one) ? other : one)),
      )
      const startMs = clock.monotonicMs()
      await job.run()
      if (this.#usedMs.size >= ACCOUNTED_CALLERS_MAX) this.#usedMs.clear()
      this.#usedMs.set(job.caller, usedMsOf(job) + clock.monotonicMs() - startMs)
    }
    this.#usedMs.clear()
    this.#isRunning = false
  }

  #take(job: Job): Job {
    this.#jobs.splice(this.#jobs.indexOf(job), 1)
    return job
  }
}
