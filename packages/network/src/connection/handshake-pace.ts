import type { Clock, Timer } from '@samsa/base'

/** Handshakes may take this long before their share holds: enough for the clients of a restarted broker. */
const BURST_MS = 3000
/** What a handshake costs besides the answer to its hello, which alone can be timed. */
const UNTIMED_MS = 0.5
/** Where turns of the loop are long, handshakes lengthen each by this part instead of by one handshake. */
const TURN_SHARE = 0.25
/** The node counts as serving for so long after a request. */
const SERVING_MS = 1000

export interface HandshakePaceOptions {
  readonly clock: Clock
  /** Of the event loop's time, above 0 and up to 1. */
  readonly share: number
  /** Monotonic time of the latest request. */
  readonly lastRequestMs: () => number
  /** Answers one hello; false where none waits. */
  readonly answerNext: () => boolean
}

/**
 * Decides when a listener answers hellos. An answer signs on the event loop, for up to a millisecond, so
 * requests are read between any two, and a lasting storm gets only a share of the time while requests come.
 */
export class HandshakePace {
  readonly #options: HandshakePaceOptions
  #creditMs: number
  #creditedAtMs: number
  #isDue: boolean
  #timer: Timer | undefined

  constructor(options: HandshakePaceOptions) {
    this.#options = options
    this.#creditMs = BURST_MS
    this.#creditedAtMs = options.clock.monotonicMs()
    this.#isDue = false
    this.#timer = undefined
  }

  /** A hello waits. */
  wake(): void {
    if (this.#isDue) return
    this.#isDue = true
    const { clock, share } = this.#options
    const sinceMs = this.#earn()
    if (this.#creditMs < 0)
      this.#timer = clock.setTimer(-this.#creditMs / share, () => this.#run(0))
    else clock.afterIo(() => this.#run((clock.monotonicMs() - sinceMs) * TURN_SHARE))
  }

  close(): void {
    this.#timer?.cancel()
  }

  #run(sliceMs: number): void {
    const { answerNext, lastRequestMs } = this.#options
    this.#isDue = false
    let nowMs = this.#earn()
    const untilMs = nowMs + sliceMs
    do {
      const beganMs = nowMs
      if (!answerNext()) return
      nowMs = this.#earn()
      if (nowMs - lastRequestMs() < SERVING_MS) this.#creditMs -= nowMs - beganMs + UNTIMED_MS
    } while (nowMs < untilMs && this.#creditMs >= 0)
    this.wake()
  }

  /** Returns the time. */
  #earn(): number {
    const nowMs = this.#options.clock.monotonicMs()
    const earnedMs = (nowMs - this.#creditedAtMs) * this.#options.share
    this.#creditMs = Math.min(BURST_MS, this.#creditMs + earnedMs)
    this.#creditedAtMs = nowMs
    return nowMs
  }
}
