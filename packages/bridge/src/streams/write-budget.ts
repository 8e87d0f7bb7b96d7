import type { Clock } from '@samsa/base'

/**
 * All HTTP record streams share a limit on unsent bytes. While streams are blocked by that limit, a client whose socket
 * write has been pending for this long is disconnected to make room.
 */
const WRITE_MS_MAX = 2000

export interface Writer {
  /** Called on a blocked HTTP record stream once the unsent bytes of all streams are below their limit again. */
  resume(): void
  disconnect(): void
}

/** Limits the total bytes that HTTP streams have written but their sockets have not yet accepted. */
export class WriteBudget {
  readonly #clock: Clock
  readonly #bytesMax: number
  /** The in-flight socket write of each HTTP record stream, oldest first. */
  readonly #writes = new Map<Writer, { readonly bytes: number; readonly sinceMs: number }>()
  readonly #waiting = new Set<Writer>()
  #bytes = 0
  #isCheckScheduled = false

  constructor(clock: Clock, bytesMax: number) {
    this.#clock = clock
    this.#bytesMax = bytesMax
  }

  /** Whether the unsent bytes of all HTTP streams are below the limit. If not, `writer` is resumed once they are. */
  hasRoomFor(writer: Writer): boolean {
    if (this.#bytes < this.#bytesMax) return true
    this.#waiting.add(writer)
    if (!this.#isCheckScheduled)
      this.#clock.setTimer(WRITE_MS_MAX / 4, () => this.#disconnectSlowWriters())
    this.#isCheckScheduled = true
    return false
  }

  take(writer: Writer, bytes: number): void {
    this.#writes.set(writer, { bytes, sinceMs: this.#clock.monotonicMs() })
    this.#bytes += bytes
  }

  /**
   * Stops counting an HTTP stream's unsent bytes, because its write has finished or its connection has closed. Then
   * resumes the streams that were blocked by the shared limit on unsent bytes.
   */
  release(writer: Writer): void {
    this.#bytes -= this.#writes.get(writer)?.bytes ?? 0
    this.#writes.delete(writer)
    this.#waiting.delete(writer)
    for (const next of this.#waiting) {
      if (this.#bytes >= this.#bytesMax) return
      this.#waiting.delete(next)
      next.resume()
    }
  }

  #disconnectSlowWriters(): void {
    this.#isCheckScheduled = false
    const slowSinceMs = this.#clock.monotonicMs() - WRITE_MS_MAX
    for (const [writer, { sinceMs }] of this.#writes) {
      if (this.#waiting.size === 0 || sinceMs > slowSinceMs) break
      writer.disconnect()
      this.release(writer)
    }
    const [first] = this.#waiting
    if (first !== undefined) this.hasRoomFor(first)
  }
}
