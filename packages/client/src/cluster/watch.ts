import type { Clock, Timer } from '@samsa/base'
import type { ThrottleTime } from '../connection/throttle-time.ts'
import type { ClientError } from '../errors.ts'

/** What has got nowhere for a while, and is still being tried. */
export interface Trouble {
  /** What is to be done: `Produce to orders-0`. */
  readonly operation: string
  /** Why the last try failed, with the broker's address; undefined where none has ended yet. */
  readonly error: ClientError | undefined
  /** Brokers that are being tried, `host:port`. */
  readonly brokers: readonly string[]
  /** Since it was begun, or last got on. */
  readonly forMs: number
}

/** Something that is to get on; from `Watch.begin` to `end`. */
export interface Effort {
  /** A try begins. Where waiting is a part of it, earlier errors count no more. */
  begun(): void
  /** A try failed. */
  failed(error: ClientError): void
  /** It got on. */
  succeeded(): void
  end(): void
}

const PATIENCE_MS = 1000

const ignore = (): void => {}
const unwatched: Effort = { begun: ignore, failed: ignore, succeeded: ignore, end: ignore }

/**
 * Tells whoever asked for it what a client tries in vain. One timer, and only while something is under
 * way; nothing at all where nobody listens.
 */
export class Watch {
  readonly #clock: Clock
  readonly #throttle: ThrottleTime
  readonly #onTrouble: ((trouble: Trouble) => void) | undefined
  readonly #efforts: Set<WatchedEffort>
  #timer: Timer | undefined

  constructor(
    clock: Clock,
    throttle: ThrottleTime,
    onTrouble: ((trouble: Trouble) => void) | undefined,
  ) {
    this.#clock = clock
    this.#throttle = throttle
    this.#onTrouble = onTrouble
    this.#efforts = new Set()
    this.#timer = undefined
  }

  /**
   * `brokers`: asked when there is something to tell. `patienceMs`: how long an answer may take although
   * nothing is wrong.
   */
  begin(operation: string, brokers: () => readonly string[], patienceMs: number = 0): Effort {
    if (this.#onTrouble === undefined) return unwatched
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

  /** One thing is told at a time: what has waited longest, errors first. Others mostly wait for the same. */
  #look(): void {
    this.#timer = this.#clock.setTimer(PATIENCE_MS, () => this.#look())
    let worst: Trouble | undefined
    for (const effort of this.#efforts) {
      const trouble = effort.trouble(this.#throttle.sinceMs())
      if (trouble !== undefined && isWorse(trouble, worst)) worst = trouble
    }
    if (worst !== undefined) this.#onTrouble?.(worst)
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

  /** Undefined while there is none. Waiting out a throttle time is none. */
  trouble(sinceThrottleMs: number): Trouble | undefined {
    const waitedMs = this.#clock.monotonicMs() - this.#sinceMs
    const forMs = this.#error === undefined ? Math.min(waitedMs, sinceThrottleMs) : waitedMs
    const usualMs = this.#error === undefined ? this.#patienceMs : 0
    if (forMs < PATIENCE_MS + usualMs) return undefined
    return { operation: this.#operation, error: this.#error, brokers: this.#brokers(), forMs }
  }
}
