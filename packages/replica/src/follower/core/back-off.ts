import { backoffMs } from '@samsa/base'

/** Delay before a follower's first fetch retry. It is short because a failover must complete within a second. */
const FIRST_PAUSE_MS = 25
/**
 * Minimum delay regardless of `replica.fetch.backoff.ms`. Without it, a leader that rejects immediately would cause
 * a busy loop.
 */
const PAUSE_MS_MIN = 10

/** Returns the delay before a partition is fetched again after this many consecutive failures. */
export function retryPauseMs(failures: number, backOffMs: number): number {
  return Math.max(PAUSE_MS_MIN, backoffMs(failures, FIRST_PAUSE_MS, backOffMs))
}

/** Timing of a connection attempt to an unreachable leader. */
export interface DialTiming {
  readonly pauseMs: number
  /** Timeout for one connection attempt, because the leader's machine may no longer exist. */
  readonly attemptMsMax: number
}

const DIAL_PAUSE_MS = 50
const DIAL_PAUSE_PART = 1 / 200
export const ATTEMPT_MS_MIN = 250
const ATTEMPT_MS_MAX = 5000

/**
 * Returns the retry delay and connection timeout for a partition leader that has been unreachable for
 * `unreachableMs`. Both grow with that time, so a leader that restarts within ten seconds is found within 50 ms of
 * its port opening, and one that stays down is tried less and less often.
 */
export function dialTiming(unreachableMs: number, backOffMs: number): DialTiming {
  const pauseMs = Math.min(Math.max(DIAL_PAUSE_MS, unreachableMs * DIAL_PAUSE_PART), backOffMs)
  return {
    pauseMs: unreachableMs === 0 ? 0 : Math.max(PAUSE_MS_MIN, pauseMs),
    attemptMsMax: Math.min(Math.max(ATTEMPT_MS_MIN, unreachableMs), ATTEMPT_MS_MAX),
  }
}
