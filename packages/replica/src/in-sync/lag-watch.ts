import type { Clock, Wheel } from '@samsa/base'

/** Number of checks per `replica.lag.time.max.ms`, as in Apache Kafka. */
const LOOKS_PER_LAG = 2
/** If a check is late by this fraction of the maximum lag, this process is assumed to have stalled. */
const STALL_PART = 1 / 10

export interface LagWatchOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly wheel: Wheel
  /** `replica.lag.time.max.ms`. */
  readonly lagMsMax: number
  /**
   * Removes from the ISR the followers that have not caught up since `sinceMs`. Returns false if there are no
   * followers at all, which stops the checks until the next `start`.
   */
  look(sinceMs: number): boolean
}

/**
 * Periodically checks for lagging followers. After a stall of this process, every follower gets the full lag time
 * again, because the silence was not theirs.
 */
export class LagWatch {
  readonly #options: LagWatchOptions
  readonly #periodMs: number
  #isRunning: boolean
  #lookAtMs: number
  #judgesFromMs: number

  constructor(options: LagWatchOptions) {
    this.#options = options
    this.#periodMs = Math.max(1, Math.floor(options.lagMsMax / LOOKS_PER_LAG))
    this.#isRunning = false
    this.#lookAtMs = 0
    this.#judgesFromMs = -Infinity
  }

  /** Starts the checks. Call it when a partition has followers. */
  start(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    this.#lookLater()
  }

  #lookLater(): void {
    const { clock, wheel } = this.#options
    if (wheel.isClosed) return
    this.#lookAtMs = clock.monotonicMs() + this.#periodMs
    wheel.schedule(this.#lookAtMs, () => this.#look())
  }

  /** A late timer lets pending I/O run first, so the followers' latest fetches have been processed by now. */
  #look(): void {
    const { clock, lagMsMax } = this.#options
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#lookAtMs > lagMsMax * STALL_PART) this.#judgesFromMs = nowMs + lagMsMax
    const sinceMs = nowMs < this.#judgesFromMs ? -Infinity : nowMs - lagMsMax
    if (this.#options.look(sinceMs)) this.#lookLater()
    else this.#isRunning = false
  }
}
