/** A running timer. `cancel` is idempotent and, once called, the callback never runs. */
export interface Timer {
  cancel(): void
}

/**
 * A node's access to time, with two clocks: `wallMs` is for record timestamps and may jump; `monotonicMs` is for
 * measuring intervals and never goes back.
 */
export interface Clock {
  /** Milliseconds since the Unix epoch, integer. */
  wallMs(): number
  /** Milliseconds since an arbitrary start, with a fraction; never decreases. */
  monotonicMs(): number
  /** Runs `callback` once after at least `delayMs` (0 … 2^31−1) milliseconds. Never synchronously. */
  setTimer(delayMs: number, callback: () => void): Timer
  /**
   * Runs `callback` once the socket data that had arrived at the start of this event loop turn has been delivered.
   * From a socket's data handler, that is the end of the same turn, so work can be batched without added delay.
   */
  endOfTurn(callback: () => void): void
  /**
   * Runs the callback after one full I/O poll, when all socket data that had arrived before the call has been
   * delivered. An overdue deadline is rechecked this way before it expires, because that data may cancel it.
   */
  afterIo(callback: () => void): void
}
