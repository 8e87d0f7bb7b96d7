import type { Clock } from '@samsa/base'

/** If the streams' shared send buffer is full, a client whose write takes longer than this is disconnected. */
const WRITE_MS_MAX = 2000

export interface Writer {
  /** Called on a waiting stream when the send buffer that all streams share has room again. */
  resume(): void
  disconnect(): void
}

/** Limits the total bytes that HTTP streams have written but their sockets have not yet accepted. */
export class WriteBudget {
  readonly #clock: Clock
  readonly #bytesMax: number
  /** The in-flight socket write of each stream, oldest first. */
  readonly #writes = new Map<Writer, { readonly bytes: number; readonly sinceMs: number }>()
  readonly #waiting = new Set<Writer>()
  #bytes = 0
  #isCheckScheduled = false

  constructor(clock: Clock, bytesMax: number) {
    this.#clock = clock
    this.#bytesMax = bytesMax
  }

  /** Whether the shared send buffer has room for a stream's write. If not, the stream is resumed when it has. */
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

  /** Frees a stream's share of the send buffer, or cancels its wait for one, and resumes the waiting streams. */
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
