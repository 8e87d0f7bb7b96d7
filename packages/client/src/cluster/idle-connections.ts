import { type Clock, sleep } from '@samsa/base'
import type { ClientConnection } from '../connection/client-connection.ts'

const IDLE_MS_MAX = 20_000

/**
 * Closes the connections that several clients no longer use. A client reconnects with its next request. Timers keep the
 * process alive, so connections are closed only during `closeUntil`.
 */
export class IdleConnections {
  readonly #clock: Clock
  /** On the monotonic clock. */
  readonly #usedAtMs = new Map<ClientConnection, number>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  add(connection: ClientConnection): void {
    this.#usedAtMs.set(connection, this.#clock.monotonicMs())
  }

  delete(connection: ClientConnection): void {
    this.#usedAtMs.delete(connection)
  }

  onUsed(connection: ClientConnection): void {
    if (this.#usedAtMs.has(connection)) this.add(connection)
  }

  async closeUntil(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let waitMs = IDLE_MS_MAX
      for (const [connection, usedAtMs] of this.#usedAtMs) {
        const leftMs = usedAtMs + IDLE_MS_MAX - this.#clock.monotonicMs()
        if (leftMs > 0) waitMs = Math.min(waitMs, leftMs)
        else if (connection.inFlight === 0) connection.close()
      }
      await sleep(this.#clock, waitMs, signal)
    }
  }
}
