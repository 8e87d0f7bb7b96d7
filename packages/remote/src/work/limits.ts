import { type Clock, sleep } from '@samsa/base'

/** Limits how many tasks run at once. Waiting tasks start in order. */
export class Slots {
  readonly #countMax: () => number
  readonly #waiting = new Set<() => void>()
  #running = 0

  constructor(countMax: () => number) {
    this.#countMax = countMax
  }

  get idleFraction(): number {
    return Math.max(0, 1 - this.#running / this.#countMax())
  }

  async run<Value>(signal: AbortSignal, work: () => Promise<Value>): Promise<Value> {
    await new Promise<void>((resolve) => {
      this.#waiting.add(resolve)
      this.admit()
    })
    try {
      signal.throwIfAborted()
      return await work()
    } finally {
      this.#running -= 1
      this.admit()
    }
  }

  /** Call it when the limit may have risen. */
  admit(): void {
    for (const start of this.#waiting) {
      if (this.#running >= this.#countMax()) return
      this.#waiting.delete(start)
      this.#running += 1
      start()
    }
  }
}

/** A wait is cut into slices, so that a new rate takes effect soon. */
const WAIT_MS_MAX = 1000

/** A token bucket that all uploads of a node share. It throttles the bytes within a segment, too. */
export class ByteQuota {
  readonly #clock: Clock
  readonly #bytesPerSecond: () => number
  readonly #burstSeconds: number
  /** The bytes that were requested and granted so far. */
  #requested = 0
  #granted = 0
  #grantedAtMs = -Infinity

  constructor(clock: Clock, bytesPerSecond: () => number, burstSeconds: number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
    this.#burstSeconds = burstSeconds
  }

  /** The monotonic time at which an upload last took bytes or waited for them. */
  get usedAtMs(): number {
    return this.#grantedAtMs
  }

  async take(bytes: number, signal: AbortSignal): Promise<void> {
    this.#grant()
    this.#requested += bytes
    const needed = this.#requested
    while (this.#granted < needed) {
      const waitMs = ((needed - this.#granted) / this.#bytesPerSecond()) * 1000
      await sleep(this.#clock, Math.min(waitMs, WAIT_MS_MAX), signal)
      signal.throwIfAborted()
      this.#grant()
    }
  }

  #grant(): void {
    const rate = this.#bytesPerSecond()
    const nowMs = this.#clock.monotonicMs()
    const earned = (rate * (nowMs - this.#grantedAtMs)) / 1000
    this.#granted = Math.min(this.#granted + earned, this.#requested + rate * this.#burstSeconds)
    this.#grantedAtMs = nowMs
  }
}
