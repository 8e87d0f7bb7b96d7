import type { Clock, Timer } from '@samsa/base'
import type { BrokerSession, BrokerSessions } from '../broker-sessions.ts'

/** Number of checks per session timeout. A check that runs late shows that this process stalled. */
const CHECKS_PER_SESSION = 8

export interface SessionWatchOptions {
  readonly clock: Clock
  readonly sessions: BrokerSessions
  /** How long a broker's session lasts without a heartbeat (`broker.session.timeout.ms`). */
  readonly timeoutMs: number
  /** Called for each expired broker session, oldest first. The event loop processes pending I/O between calls. */
  ended(session: BrokerSession): void
}

/**
 * Expires the sessions of brokers whose heartbeats have timed out. It first lets the event loop process pending
 * I/O, because a heartbeat may be waiting in a socket buffer. Time during which this process was stalled does not
 * count.
 */
export class SessionWatch {
  readonly #options: SessionWatchOptions
  readonly #periodMs: number
  #timer: Timer | undefined
  #nextCheckMs = 0
  #isClosed = false

  constructor(options: SessionWatchOptions) {
    this.#options = options
    this.#periodMs = Math.max(1, Math.ceil(options.timeoutMs / CHECKS_PER_SESSION))
    this.#scheduleCheck()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  /**
   * Schedules the next check after one period, or earlier if a session expires sooner, because partition failover
   * waits for it.
   */
  #scheduleCheck(): void {
    const { clock, sessions, timeoutMs } = this.#options
    const nowMs = clock.monotonicMs()
    const ending = sessions.oldestExpired(timeoutMs, nowMs + this.#periodMs)
    const delayMs =
      ending === undefined
        ? this.#periodMs
        : Math.max(0, ending.lastContactMs + timeoutMs - nowMs) + 1
    this.#nextCheckMs = nowMs + delayMs
    this.#timer = clock.setTimer(delayMs, () => this.#check())
  }

  #check(): void {
    const { clock, sessions } = this.#options
    const nowMs = clock.monotonicMs()
    const lateMs = nowMs - this.#nextCheckMs
    if (lateMs >= this.#periodMs) sessions.extendAfterStall(lateMs, nowMs)
    this.#endAfterIo()
  }

  /** Expires broker sessions one at a time until none is overdue. */
  #endAfterIo(): void {
    const { clock, sessions, timeoutMs } = this.#options
    if (sessions.oldestExpired(timeoutMs, clock.monotonicMs()) === undefined)
      return this.#scheduleCheck()
    clock.afterIo(() => {
      if (this.#isClosed) return
      const session = sessions.oldestExpired(timeoutMs, clock.monotonicMs())
      if (session !== undefined) {
        sessions.end(session)
        this.#options.ended(session)
      }
      if (!this.#isClosed) this.#endAfterIo()
    })
  }
}
