import type { Clock, Timer } from '@samsa/base'
import type { RaftEvent } from '../core/index.ts'

/** A timer that fires later than this indicates that the process was stalled. */
const STALL_MS_MIN = 250
/** While a deadline is set, the timer fires at least this often to detect process stalls. */
const STALL_CHECK_MS = 500

type TimeEvent = Extract<RaftEvent, { readonly kind: 'stalled' | 'tick' }>

/**
 * A single timer for the earliest of many deadlines that change often. It is rescheduled only if a deadline moves
 * earlier, and rechecks the deadline when it fires. It lets the event loop poll for I/O once before it reports an
 * expiry, because the awaited message may already be in a socket buffer.
 */
export class DeadlineTimer {
  readonly #clock: Clock
  readonly #onDue: (event: TimeEvent) => void
  #timer: Timer | undefined = undefined
  #firesMs = Infinity
  #deadlineMs = Infinity

  constructor(clock: Clock, onDue: (event: TimeEvent) => void) {
    this.#clock = clock
    this.#onDue = onDue
  }

  /** Sets the deadline, as a monotonic time; infinite for none. */
  set(deadlineMs: number): void {
    this.#deadlineMs = deadlineMs
    if (deadlineMs >= this.#firesMs) return
    this.#timer?.cancel()
    const nowMs = this.#clock.monotonicMs()
    const waitMs = Math.min(Math.max(Math.ceil(deadlineMs - nowMs), 0), STALL_CHECK_MS)
    this.#firesMs = nowMs + waitMs
    this.#timer = this.#clock.setTimer(waitMs, () => this.#fired())
  }

  /**
   * Returns how long the process was stalled, judging by how overdue this timer is; 0 if it was not. After a stall,
   * other events may run before the timer fires, so their handlers must check for the stall themselves.
   */
  stallMs(nowMs: number): number {
    const lateMs = nowMs - this.#firesMs
    return lateMs > STALL_MS_MIN ? lateMs : 0
  }

  cancel(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#firesMs = Infinity
    this.#deadlineMs = Infinity
  }

  #fired(): void {
    const nowMs = this.#clock.monotonicMs()
    const stallMs = this.stallMs(nowMs)
    this.#timer = undefined
    this.#firesMs = Infinity
    // Report a process stall before checking the deadline, so that the Raft core can extend its timeouts by the
    // lost time.
    if (stallMs > 0) return this.#onDue({ kind: 'stalled', forMs: stallMs })
    if (this.#deadlineMs > nowMs) return this.set(this.#deadlineMs)
    this.#clock.afterIo(() => {
      if (this.#deadlineMs < Infinity) this.#onDue({ kind: 'tick' })
    })
  }
}
