import type { Clock } from '@samsa/base'

const WINDOW_MS = 1000
const CLIENT_LINES_MAX = 100
const NODE_LINES_MAX = 1000

/**
 * Limits how many authorization denials are logged: one request may name a million resources, and writing each line
 * blocks the event loop. Each client has its own limit, so that one cannot crowd out the denials of others.
 */
export class AuditLimit {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #linesByClient: Map<string, number> = new Map()
  #lines = 0
  #omitted = 0
  #windowEndMs = -Infinity

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /**
   * Decides whether to log an authorization denial. Returns undefined if the rate limit suppresses it, otherwise the
   * number of denials suppressed since the last logged one.
   */
  take(client: string): number | undefined {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS
      this.#linesByClient.clear()
      this.#lines = 0
    }
    const own = this.#linesByClient.get(client) ?? 0
    if (own >= CLIENT_LINES_MAX || this.#lines >= NODE_LINES_MAX) {
      this.#omitted++
      return undefined
    }
    this.#linesByClient.set(client, own + 1)
    this.#lines++
    const omitted = this.#omitted
    this.#omitted = 0
    return omitted
  }
}
