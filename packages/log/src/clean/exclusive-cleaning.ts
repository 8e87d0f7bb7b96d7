import { assert, type Clock } from '@samsa/base'
import { StopSignal } from './stop-signal.ts'

/** The one cleaning that a log has at a time, and how to be rid of it. */
export class ExclusiveCleaning {
  #signal: StopSignal | undefined
  #ended: Promise<unknown>
  #pauses: number

  constructor() {
    this.#signal = undefined
    this.#ended = Promise.resolve()
    this.#pauses = 0
  }

  get isUnderWay(): boolean {
    return this.#signal !== undefined
  }

  get mayBegin(): boolean {
    return !this.isUnderWay && this.#pauses === 0
  }

  run<Result>(clock: Clock, work: (signal: StopSignal) => Promise<Result>): Promise<Result> {
    assert(this.mayBegin, 'a log is cleaned by one cleaner at a time, and not during a pause')
    const signal = new StopSignal(clock)
    this.#signal = signal
    const result = work(signal).finally(() => {
      this.#signal = undefined
    })
    this.#ended = result.catch(() => undefined)
    return result
  }

  /** Ends the cleaning under way, then runs `work`; no other may begin until that is done. */
  async pausedFor(work: () => Promise<void>): Promise<void> {
    this.#pauses++
    try {
      await this.end()
      await work()
    } finally {
      this.#pauses--
    }
  }

  /** Tells it to stop; resolves once it has, or at once when there is none. */
  async end(): Promise<void> {
    this.#signal?.stop()
    await this.#ended
  }
}
