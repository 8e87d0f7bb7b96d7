import type { Clock, Timer } from '@samsa/base'
import type { ThrottleTime } from '../connection/throttle-time.ts'
import type { ClientError } from '../errors.ts'

/** An operation that has made no progress for a while and is still being retried. */
export interface Trouble {
  /** The operation's name, such as `Produce to orders-0`. */
  readonly operation: string
  /** The last attempt's error, which includes the broker's address; undefined if no attempt has failed. */
  readonly error: ClientError | undefined
  /** The brokers being tried, as `host:port`. */
  readonly brokers: readonly string[]
  /** Time since the operation started or last made progress. */
  readonly forMs: number
}

/** Tracks one operation's progress, from `StallMonitor.begin` to `end`. */
export interface Effort {
  /** Records that an attempt has started. For an operation that is expected to wait, this clears the previous error. */
  begun(): void
  /** Records that an attempt has failed. */
  failed(error: ClientError): void
  /** Records progress, which restarts the stall timer. */
  succeeded(): void
  end(): void
}

const PATIENCE_MS = 1000

const ignore = (): void => {}
const unwatched: Effort = { begun: ignore, failed: ignore, succeeded: ignore, end: ignore }

/**
 * Reports stalled operations to `onStall`. Uses one timer, only while operations are pending, and does nothing
 * without a callback.
 */
export class Watch {
  readonly #clock: Clock
  readonly #throttle: ThrottleTime
  readonly #onStall: ((trouble: Trouble) => void) | undefined
  readonly #efforts: Set<WatchedEffort>
  #timer: Timer | undefined

  constructor(
    clock: Clock,
    throttle: ThrottleTime,
    onStall: ((trouble: Trouble) => void) | undefined,
  ) {
    this.#clock = clock
    this.#throttle = throttle
    this.#onStall = onStall
    this.#efforts = new Set()
    this.#timer = undefined
  }

  /**
   * Starts tracking an operation. `brokers` is called only to report a stall. `expectedWaitMs` is how long a
   * response may normally take.
   */
  begin(operation: string, brokers: () => readonly string[], patienceMs: number = 0): Effort {
    if (this.#onStall === undefined) return unwatched
    const effort = new WatchedEffort(operation, brokers, patienceMs, this.#clock, (ended) => {
      this.#efforts.delete(ended)
      if (this.#efforts.size === 0) this.#stop()
    })
    this.#efforts.add(effort)
    this.#timer ??= this.#clock.setTimer(PATIENCE_MS, () => this.#look())
    return effort
  }

  #stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** Reports only the worst stall: errors first, then the longest wait. The others usually have the same cause. */
  #look(): void {
    this.#timer = this.#clock.setTimer(PATIENCE_MS, () => this.#look())
    let worst: Trouble | undefined
    for (const effort of this.#efforts) {
      const trouble = effort.trouble(this.#throttle.sinceMs())
      if (trouble !== undefined && isWorse(trouble, worst)) worst = trouble
    }
    if (worst !== undefined) this.#onStall?.(worst)
  }
}

function isWorse(one: Trouble, other: Trouble | undefined): boolean {
  if (other === undefined) return true
  if ((one.error === undefined) !== (other.error === undefined)) return one.error !== undefined
  return one.forMs > other.forMs
}

class WatchedEffort implements Effort {
  readonly #patienceMs: number
  readonly #operation: string
  readonly #brokers: () => readonly string[]
  readonly #clock: Clock
  readonly #onEnd: (effort: WatchedEffort) => void
  #sinceMs: number
  #error: ClientError | undefined

  constructor(
    operation: string,
    brokers: () => readonly string[],
    patienceMs: number,
    clock: Clock,
    onEnd: (effort: WatchedEffort) => void,
  ) {
    this.#patienceMs = patienceMs
    this.#operation = operation
    this.#brokers = brokers
    this.#clock = clock
    this.#onEnd = onEnd
    this.#sinceMs = clock.monotonicMs()
    this.#error = undefined
  }

  begun(): void {
    if (this.#patienceMs > 0) this.#error = undefined
  }

  failed(error: ClientError): void {
    this.#error = error
  }

  succeeded(): void {
    this.#sinceMs = this.#clock.monotonicMs()
    this.#error = undefined
  }

  end(): void {
    this.#onEnd(this)
  }

  /** Returns the operation's stall, or undefined if it has none. Waiting for a throttle time is not a stall. */
  trouble(sinceThrottleMs: number): Trouble | undefined {
    const waitedMs = this.#clock.monotonicMs() - this.#sinceMs
    const forMs = this.#error === undefined ? Math.min(waitedMs, sinceThrottleMs) : waitedMs
    const usualMs = this.#error === undefined ? this.#patienceMs : 0
    if (forMs < PATIENCE_MS + usualMs) return undefined
    return { operation: this.#operation, error: this.#error, brokers: this.#brokers(), forMs }
  }
}
