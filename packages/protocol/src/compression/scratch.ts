/** Buffers larger than this are not kept for reuse. */
const KEPT_BYTES_MAX = 262_144
/**
 * The minimum buffer size. It fits the usual blocks: 32 KiB of snappy, or 64 KiB of lz4 plus the previous 64 KiB
 * for back-references.
 */
const BYTES_MIN = 131_072

/** Buffer pool that keeps one idle buffer, so that most batches need no allocation. */
export class ScratchBufferPool {
  #idle: Uint8Array | undefined = undefined

  /** Returns a buffer of at least `bytes` bytes, with arbitrary content. */
  take(bytes: number): Uint8Array {
    const idle = this.#idle
    if (idle !== undefined && idle.length >= bytes) {
      this.#idle = undefined
      return idle
    }
    return new Uint8Array(Math.max(bytes, BYTES_MIN))
  }

  giveBack(buffer: Uint8Array): void {
    if (buffer.length >= BYTES_MIN && buffer.length <= KEPT_BYTES_MAX) this.#idle = buffer
  }
}
