import type { Clock, Timer } from '@samsa/base'

/** Handshakes may take this long before their share holds; requests are slow meanwhile. */
const BURST_MS = 250
/** The same for a listener that has just opened: all clients of a restarted broker come at once. */
const OPENING_BURST_MS = 3000
const OPENING_MS = 20_000
/** A hello should be answered within this time: after a longer one its client may have given up. */
const WAIT_MS = 2000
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
  readonly #openedAtMs: number
  #creditMs: number
  #creditedAtMs: number
  /** Moving average of one handshake. */
  #costMs: number
  #isDue: boolean
  #timer: Timer | undefined

  constructor(options: HandshakePaceOptions) {
    this.#options = options
    this.#openedAtMs = options.clock.monotonicMs()
    this.#creditMs = OPENING_BURST_MS
    this.#creditedAtMs = this.#openedAtMs
    this.#costMs = UNTIMED_MS
    this.#isDue = false
    this.#timer = undefined
  }

  /** How many hellos could be answered in time. */
  capacity(): number {
    const share = this.#isServing(this.#earn()) ? this.#options.share : 1
    return (Math.max(0, this.#creditMs) + share * WAIT_MS) / this.#costMs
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
    const { answerNext } = this.#options
    this.#isDue = false
    let nowMs = this.#earn()
    const untilMs = nowMs + sliceMs
    do {
      const beganMs = nowMs
      if (!answerNext()) return
      nowMs = this.#earn()
      const costMs = nowMs - beganMs + UNTIMED_MS
      this.#costMs += (costMs - this.#costMs) / 16
      if (this.#isServing(nowMs)) this.#creditMs -= costMs
    } while (nowMs < untilMs && this.#creditMs >= 0)
    this.wake()
  }

  #isServing(nowMs: number): boolean {
    return nowMs - this.#options.lastRequestMs() < SERVING_MS
  }

  /** Returns the time. */
  #earn(): number {
    const nowMs = this.#options.clock.monotonicMs()
    const earnedMs = (nowMs - this.#creditedAtMs) * this.#options.share
    const burstMs = nowMs - this.#openedAtMs < OPENING_MS ? OPENING_BURST_MS : BURST_MS
    this.#creditMs = Math.min(burstMs, this.#creditMs + earnedMs)
    this.#creditedAtMs = nowMs
    return nowMs
  }
}
