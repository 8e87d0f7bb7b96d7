import type { Clock } from '@samsa/base'

/** One reading of both clocks. The monotonic clock stops while the machine is suspended, and the wall clock may jump. */
export interface Instant {
  readonly monotonicMs: number
  readonly wallMs: number
}

/**
 * When the locks of one response end. The leader has started them at some time between the request and the response,
 * which can be far apart if this process was paused.
 */
export interface LockTerm {
  /** Counted from the request. Until then, a record may be processed and its lock renewed. */
  readonly earliestEnd: Instant
  /** Counted from the response, on the monotonic clock. Until then, the leader may still take an acknowledgement. */
  readonly latestEndMs: number
}

export function readClocks(clock: Clock): Instant {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() }
}

export function addMs({ monotonicMs, wallMs }: Instant, ms: number): Instant {
  return { monotonicMs: monotonicMs + ms, wallMs: wallMs + ms }
}

/** The time for which the locks are certain to last, by the clock that has advanced more. */
export function leftMsOf({ earliestEnd }: LockTerm, now: Instant): number {
  const { monotonicMs, wallMs } = earliestEnd
  return Math.max(0, Math.min(monotonicMs - now.monotonicMs, wallMs - now.wallMs))
}
