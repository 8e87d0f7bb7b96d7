import { backoffMs, type Clock, messageOf, type Random, sleep } from '@samsa/base'
import { NotYetError, type Report } from './problems.ts'

/** A failure is reported once it has repeated this often or lasted this long, so that a failover raises no alarm. */
const FAILURES_TO_REPORT = 3
const FAILING_MS_TO_REPORT = 10_000

export interface JobSettings {
  readonly clock: Clock
  readonly random: Random
  readonly backoffMs: number
  readonly backoffMsMax: number
  /** Ends the job, and its problem. */
  readonly signal: AbortSignal
}

export interface JobWork {
  run(): Promise<void>
  readonly report: Report
  /** Begins the problem's message. The error's message follows it. */
  readonly failureText: string
}

/** Work that runs on request, never twice at once, and is retried without end. */
export class Job {
  readonly #settings: JobSettings
  readonly #work: JobWork
  #isRunning = false
  #isRequested = false

  constructor(settings: JobSettings, work: JobWork) {
    this.#settings = settings
    this.#work = work
  }

  /** Runs the work, or runs it again after the current run. It does not shorten a backoff. */
  request(): void {
    this.#isRequested = true
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    const { clock, random, signal } = this.#settings
    const { report, failureText } = this.#work
    const endProblem = (): void => report(undefined)
    this.#isRunning = true
    let failures = 0
    let waits = 0
    let sinceMs = 0
    while (this.#isRequested && !signal.aborted) {
      this.#isRequested = false
      if (failures === 0) sinceMs = clock.monotonicMs()
      try {
        await this.#work.run()
        failures = waits = 0
        endProblem()
      } catch (error) {
        if (signal.aborted) break
        if (error instanceof NotYetError) waits += 1
        else if (
          ++failures >= FAILURES_TO_REPORT ||
          clock.monotonicMs() - sinceMs >= FAILING_MS_TO_REPORT
        )
          report(`${failureText}: ${messageOf(error)}`)
        const { backoffMs: firstMs, backoffMsMax } = this.#settings
        await sleep(clock, backoffMs(failures + waits, firstMs, backoffMsMax, random), signal)
        this.#isRequested = true
      }
    }
    endProblem()
    this.#isRunning = false
  }
}
