import type { Clock, Timer } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'

/** The real clock, except that its wall time can be set, which freezes it. */
export class SettableClock implements Clock {
  readonly #clock: NodeClock
  #wallMs: number | undefined
  #skippedMs: number
  #stoppedMs: number | undefined

  constructor() {
    this.#clock = new NodeClock()
    this.#wallMs = undefined
    this.#skippedMs = 0
    this.#stoppedMs = undefined
  }

  /** Freezes monotonic time, so that operations appear to take no time. */
  stop(): void {
    this.#stoppedMs = this.#clock.monotonicMs()
  }

  setWallMs(wallMs: number): void {
    this.#wallMs = wallMs
  }

  /** Advances this test clock's monotonic time without affecting its timers. */
  skip(ms: number): void {
    this.#skippedMs += ms
  }

  wallMs(): number {
    return this.#wallMs ?? this.#clock.wallMs()
  }

  monotonicMs(): number {
    return (this.#stoppedMs ?? this.#clock.monotonicMs()) + this.#skippedMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    return this.#clock.setTimer(delayMs, callback)
  }

  endOfTurn(callback: () => void): void {
    this.#clock.endOfTurn(callback)
  }

  afterIo(callback: () => void): void {
    this.#clock.afterIo(callback)
  }
}
