import type { Clock, Timer } from '../../src/index.ts'

interface Waiting {
  readonly atMs: number
  readonly callback: () => void
}

/** A clock that the test advances manually. */
export class ManualClock implements Clock {
  nowMs: number
  /** The total number of timers set so far. */
  setCount: number
  #timers: Waiting[]
  #afterIo: (() => void)[]

  constructor(nowMs = 0) {
    this.nowMs = nowMs
    this.setCount = 0
    this.#timers = []
    this.#afterIo = []
  }

  get pendingCount(): number {
    return this.#timers.length
  }

  wallMs(): number {
    return Math.floor(this.nowMs)
  }

  monotonicMs(): number {
    return this.nowMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    this.setCount++
    const waiting: Waiting = { atMs: this.nowMs + delayMs, callback }
    this.#timers.push(waiting)
    return {
      cancel: () => {
        this.#timers = this.#timers.filter((other) => other !== waiting)
      },
    }
  }

  endOfTurn(callback: () => void): void {
    this.#afterIo.push(callback)
  }

  afterIo(callback: () => void): void {
    this.#afterIo.push(callback)
  }

  /** Advances the clock to the given time, running each timer at its deadline along the way. */
  advanceTo(ms: number): void {
    for (;;) {
      const next = this.#earliest()
      if (next === undefined || next.atMs > ms) break
      this.nowMs = Math.max(this.nowMs, next.atMs)
      this.#run(next)
    }
    this.nowMs = Math.max(this.nowMs, ms)
  }

  /** Simulates an event loop stall: jumps to `ms`, then runs the overdue timers. */
  stallTo(ms: number): void {
    this.nowMs = ms
    for (
      let next = this.#earliest();
      next !== undefined && next.atMs <= ms;
      next = this.#earliest()
    ) {
      this.#run(next)
    }
  }

  /** Simulates the end of an I/O poll by running the `afterIo` callbacks. */
  passIo(): void {
    for (const callback of this.#afterIo.splice(0)) callback()
  }

  #earliest(): Waiting | undefined {
    return this.#timers.reduce<Waiting | undefined>(
      (first, timer) => (first === undefined || timer.atMs < first.atMs ? timer : first),
      undefined,
    )
  }

  #run(timer: Waiting): void {
    this.#timers = this.#timers.filter((other) => other !== timer)
    timer.callback()
  }
}
