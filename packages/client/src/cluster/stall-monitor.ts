import type { Clock, Timer } from '@samsa/base'
import { setResponseTimer } from '../connection/response-timer.ts'
import type { ThrottleTime } from '../connection/throttle-time.ts'
import type { ClientError } from '../errors.ts'

/** An operation that has made no progress for a while and is still being retried. */
export interface Stall {
  /** The operation's name, such as `Produce to orders-0`. */
  readonly operation: string
  /** The last attempt's error, which includes the broker's address; undefined if no attempt has failed. */
  readonly error: ClientError | undefined
  /** The brokers that the stalled operation is trying to reach, as `host:port`. */
  readonly brokers: readonly string[]
  /** Time since the operation started or last made progress. */
  readonly forMs: number
}

/** Tracks one operation's progress, from `StallMonitor.begin` to `end`. */
export interface ProgressTracker {
  /**
   * Notes that a new attempt at the operation has started. If the request is expected to wait at the broker, as a
   * Fetch does, this also clears the previous attempt's error.
   */
  begun(): void
  /** Notes that an attempt at the operation has failed. */
  failed(error: ClientError): void
  /** Notes that the operation has made progress, which restarts the stall timer. */
  succeeded(): void
  end(): void
}

const STALL_MS = 1000

const ignore = (): void => {}
const unmonitored: ProgressTracker = {
  begun: ignore,
  failed: ignore,
  succeeded: ignore,
  end: ignore,
}

/**
 * Reports stalled operations to `onStall`. Uses one timer, only while operations are pending, and does nothing
 * without a callback.
 */
export class StallMonitor {
  readonly #clock: Clock
  readonly #throttle: ThrottleTime
  readonly #onStall: ((stall: Stall) => void) | undefined
  readonly #operations = new Set<MonitoredOperation>()
  #timer: Timer | undefined = undefined

  constructor(clock: Clock, throttle: ThrottleTime, onStall: ((stall: Stall) => void) | undefined) {
    this.#clock = clock
    this.#throttle = throttle
    this.#onStall = onStall
  }

  /**
   * Starts tracking an operation's progress. The callback names the brokers involved and is called only to report a
   * stall. `expectedWaitMs` is how long a response may normally take.
   */
  begin(
    operation: string,
    brokers: () => readonly string[],
    expectedWaitMs: number = 0,
  ): ProgressTracker {
    if (this.#onStall === undefined) return unmonitored
    const progress = new MonitoredOperation(
      operation,
      brokers,
      expectedWaitMs,
      this.#clock,
      (ended) => {
        this.#operations.delete(ended)
        if (this.#operations.size === 0) this.#stop()
      },
    )
    this.#operations.add(progress)
    this.#timer ??= setResponseTimer(this.#clock, this.#clock, STALL_MS, () => this.#check())
    return progress
  }

  #stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /**
   * Reports only the worst stalled operation, preferring one with an error and then the longest wait. The others
   * usually have the same cause.
   */
  #check(): void {
    this.#timer = setResponseTimer(this.#clock, this.#clock, STALL_MS, () => this.#check())
    let worst: Stall | undefined
    for (const progress of this.#operations) {
      const stall = progress.stall(this.#throttle.sinceMs())
      if (stall !== undefined && isWorse(stall, worst)) worst = stall
    }
    if (worst !== undefined) this.#onStall?.(worst)
  }
}

function isWorse(one: Stall, other: Stall | undefined): boolean {
  if (other === undefined) return true
  if ((one.error === undefined) !== (other.error === undefined)) return one.error !== undefined
  return one.forMs > other.forMs
}

class MonitoredOperation implements ProgressTracker {
  readonly #expectedWaitMs: number
  readonly #operation: string
  readonly #brokers: () => readonly string[]
  readonly #clock: Clock
  readonly #onEnd: (progress: MonitoredOperation) => void
  #sinceMs: number
  #error: ClientError | undefined = undefined

  constructor(
    operation: string,
    brokers: () => readonly string[],
    expectedWaitMs: number,
    clock: Clock,
    onEnd: (progress: MonitoredOperation) => void,
  ) {
    this.#expectedWaitMs = expectedWaitMs
    this.#operation = operation
    this.#brokers = brokers
    this.#clock = clock
    this.#onEnd = onEnd
    this.#sinceMs = clock.monotonicMs()
  }

  begun(): void {
    if (this.#expectedWaitMs > 0) this.#error = undefined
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

  /**
   * Describes how the client operation is stalled, or returns undefined if it is not. Time spent throttled does not
   * count.
   */
  stall(sinceThrottleMs: number): Stall | undefined {
    const waitedMs = this.#clock.monotonicMs() - this.#sinceMs
    const forMs = this.#error === undefined ? Math.min(waitedMs, sinceThrottleMs) : waitedMs
    const usualMs = this.#error === undefined ? this.#expectedWaitMs : 0
    if (forMs < STALL_MS + usualMs) return undefined
    return { operation: this.#operation, error: this.#error, brokers: this.#brokers(), forMs }
  }
}
