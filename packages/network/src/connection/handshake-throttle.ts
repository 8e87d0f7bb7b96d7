import type { Clock, Timer } from '@samsa/base'

/**
 * Time that a burst of TLS handshakes may use before they are limited to their share of the event loop. Requests
 * are slower during the burst.
 */
const BURST_MS = 250
/**
 * Time that a burst of TLS handshakes may use on a newly opened listener before it is throttled. It is higher than
 * usual, because all clients of a restarted broker reconnect at once.
 */
const OPENING_BURST_MS = 3000
const OPENING_MS = 20_000
/** Target time for responding to a ClientHello. If it takes longer, the client may have timed out. */
const WAIT_MS = 2000
/**
 * Estimated CPU time for the part of a TLS handshake that cannot be measured. Only the response to the ClientHello
 * can be timed.
 */
const UNTIMED_MS = 0.5
/**
 * In each event loop iteration, TLS handshakes may take this fraction of the iteration's duration as extra time.
 * Otherwise a busy node with long iterations would do only one handshake per iteration.
 */
const TURN_SHARE = 0.25
/** For throttling TLS handshakes, the node counts as busy for this long after its latest Kafka request. */
const SERVING_MS = 1000

export interface HandshakeThrottleOptions {
  readonly clock: Clock
  /** Fraction of event loop time that handshakes may use, above 0 and up to 1. */
  readonly share: number
  /** Returns the monotonic time at which the node last received a Kafka request. */
  readonly lastRequestMs: () => number
  /** Returns the estimated network thread time for the latest ClientHello, per thread; 0 if no thread handles it. */
  readonly offloadedCostMs?: (() => number) | undefined
  /** Responds to one queued ClientHello. Returns false if there is none. */
  readonly respondToNext: () => boolean
}

/**
 * Throttles a listener's TLS handshakes. Responding to a ClientHello blocks the event loop for up to 1 ms, so Kafka
 * requests are read between handshakes. While requests are arriving, a long burst of handshakes gets only a share
 * of the time.
 */
export class HandshakeThrottle {
  readonly #options: HandshakeThrottleOptions
  readonly #openedAtMs: number
  #creditMs: number
  #creditedAtMs: number
  /** Moving average of the time that one handshake takes. */
  #costMs: number
  /** The last time at which handshakes had used more than their share. */
  #exhaustedAtMs: number
  #isDue: boolean
  #timer: Timer | undefined

  constructor(options: HandshakeThrottleOptions) {
    this.#options = options
    this.#openedAtMs = options.clock.monotonicMs()
    this.#creditMs = OPENING_BURST_MS
    this.#creditedAtMs = this.#openedAtMs
    this.#costMs = UNTIMED_MS
    this.#exhaustedAtMs = -Infinity
    this.#isDue = false
    this.#timer = undefined
  }

  /** How many queued TLS ClientHellos the server can respond to before their clients may time out. */
  capacity(): number {
    const share = this.#isServing(this.#earn()) ? this.#options.share : 1
    return (Math.max(0, this.#creditMs) + share * WAIT_MS) / this.#costMs
  }

  /** Whether handshakes have used up their burst allowance and had to wait, within the last `WAIT_MS`. */
  isThrottling(): boolean {
    return this.#options.clock.monotonicMs() - this.#exhaustedAtMs < WAIT_MS
  }

  /** Schedules the processing of queued handshakes. Call when a ClientHello is queued. */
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
    const { respondToNext } = this.#options
    this.#isDue = false
    let nowMs = this.#earn()
    const untilMs = nowMs + sliceMs
    do {
      const beganMs = nowMs
      if (!respondToNext()) return
      nowMs = this.#earn()
      const costMs = nowMs - beganMs + UNTIMED_MS + (this.#options.offloadedCostMs?.() ?? 0)
      this.#costMs += (costMs - this.#costMs) / 16
      if (this.#isServing(nowMs)) this.#creditMs -= costMs
      if (this.#creditMs < 0) this.#exhaustedAtMs = nowMs
    } while (nowMs < untilMs && this.#creditMs >= 0)
    this.wake()
  }

  #isServing(nowMs: number): boolean {
    return nowMs - this.#options.lastRequestMs() < SERVING_MS
  }

  /** Adds the handshake time budget that has accrued since the last call, and returns the current time. */
  #earn(): number {
    const nowMs = this.#options.clock.monotonicMs()
    const earnedMs = (nowMs - this.#creditedAtMs) * this.#options.share
    const burstMs = nowMs - this.#openedAtMs < OPENING_MS ? OPENING_BURST_MS : BURST_MS
    this.#creditMs = Math.min(burstMs, this.#creditMs + earnedMs)
    this.#creditedAtMs = nowMs
    return nowMs
  }
}
