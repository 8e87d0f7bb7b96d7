import type { Clock, Timer } from '@samsa/base'
import type { BrokerSession, BrokerSessions } from '../broker-sessions.ts'

/** Looks within the length of a session: one that comes late shows that this process stood still. */
const LOOKS_PER_SESSION = 8

export interface SessionWatchOptions {
  readonly clock: Clock
  readonly sessions: BrokerSessions
  /** `broker.session.timeout.ms`. */
  readonly timeoutMs: number
  /** A session has ended: one at a time, the longest silence first, with a turn of I/O between them. */
  ended(session: BrokerSession): void
}

/**
 * Ends the sessions of brokers that have kept silent. Before it does, one turn of I/O passes, since a
 * heartbeat may lie in a socket's buffer; time in which this process itself stood still does not count.
 */
export class SessionWatch {
  readonly #options: SessionWatchOptions
  readonly #periodMs: number
  #timer: Timer | undefined
  #looksAtMs: number
  #isClosed: boolean

  constructor(options: SessionWatchOptions) {
    this.#options = options
    this.#periodMs = Math.max(1, Math.ceil(options.timeoutMs / LOOKS_PER_SESSION))
    this.#looksAtMs = 0
    this.#isClosed = false
    this.#lookLater()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  /** After a period, or as soon as a session ends: its broker's partitions wait for that. */
  #lookLater(): void {
    const { clock, sessions, timeoutMs } = this.#options
    const nowMs = clock.monotonicMs()
    const ending = sessions.silent(timeoutMs, nowMs + this.#periodMs)
    const delayMs =
      ending === undefined ? this.#periodMs : Math.max(0, ending.heardMs + timeoutMs - nowMs) + 1
    this.#looksAtMs = nowMs + delayMs
    this.#timer = clock.setTimer(delayMs, () => this.#look())
  }

  #look(): void {
    const { clock, sessions } = this.#options
    const nowMs = clock.monotonicMs()
    const lateMs = nowMs - this.#looksAtMs
    if (lateMs >= this.#periodMs) sessions.stoodStill(lateMs, nowMs)
    this.#endAfterIo()
  }

  /** Ends one session after another for as long as one is due. */
  #endAfterIo(): void {
    const { clock, sessions, timeoutMs } = this.#options
    if (sessions.silent(timeoutMs, clock.monotonicMs()) === undefined) return this.#lookLater()
    clock.afterIo(() => {
      if (this.#isClosed) return
      const session = sessions.silent(timeoutMs, clock.monotonicMs())
      if (session !== undefined) {
        sessions.end(session)
        this.#options.ended(session)
      }
      if (!this.#isClosed) this.#endAfterIo()
    })
  }
}
