import type { Clock } from '@samsa/base'

export interface RateLimit {
  readonly max: number
  readonly perMs: number
}

/** Allows at most `max` starts in any period of `perMs`. A token bucket would allow twice as many after a pause. */
export class RateLimiter {
  readonly #clock: Clock
  readonly #limit: RateLimit
  /** When each start stops counting. Those before `#first` are in the past. */
  readonly #endsMs: number[] = []
  #first = 0

  constructor(clock: Clock, limit: RateLimit) {
    this.#clock = clock
    this.#limit = limit
  }

  /** Returns how many jobs may start now. */
  countAvailable(): number {
    const nowMs = this.#clock.monotonicMs()
    while ((this.#endsMs[this.#first] ?? Infinity) <= nowMs) this.#first++
    if (this.#first > this.#endsMs.length / 2) {
      this.#endsMs.splice(0, this.#first)
      this.#first = 0
    }
    return this.#limit.max - (this.#endsMs.length - this.#first)
  }

  /** Returns the time until the limit allows a job again; Infinity if it has not held any back since the last count. */
  findWaitMs(): number {
    if (this.#endsMs.length - this.#first < this.#limit.max) return Infinity
    return this.countAvailable() > 0 ? 0 : this.#endsMs[this.#first]! - this.#clock.monotonicMs()
  }

  recordStart(): void {
    this.#endsMs.push(this.#clock.monotonicMs() + this.#limit.perMs)
  }
}
