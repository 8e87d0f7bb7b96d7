const POOLED_BYTES_MIN = 128 * 1024
/** The size comes from the wire, so this also limits what a bogus one can allocate. */
const POOLED_BYTES_MAX = 32 * 1024 * 1024
const FREE_BYTES_MAX = 64 * 1024 * 1024
/** Room for a response's headers, because fetch sizes are usually powers of two. */
const HEADROOM_BYTES = 64 * 1024

/**
 * Reuses the buffers of large responses. New ones count as external memory, and every few of them would cost a full
 * garbage collection, which is more work than copying their batches.
 */
export class ResponsePool {
  readonly #lent = new WeakSet<ArrayBufferLike>()
  #free: ArrayBufferLike[] = []

  take(sizeBytes: number): Buffer | undefined {
    if (sizeBytes < POOLED_BYTES_MIN || sizeBytes > POOLED_BYTES_MAX) return undefined
    const capacity = 2 ** Math.ceil(Math.log2(sizeBytes - HEADROOM_BYTES)) + HEADROOM_BYTES
    const at = this.#free.findLastIndex(({ byteLength }) => byteLength === capacity)
    const buffer = at < 0 ? Buffer.allocUnsafeSlow(capacity).buffer : this.#free.splice(at, 1)[0]!
    this.#lent.add(buffer)
    return Buffer.from(buffer, 0, sizeBytes)
  }

  /** Ignores a buffer that is not from this pool, or has already been given back. */
  giveBack(buffer: ArrayBufferLike): void {
    if (!this.#lent.delete(buffer)) return
    let freeBytes = this.#free.reduce((sum, each) => sum + each.byteLength, buffer.byteLength)
    this.#free.push(buffer)
    while (freeBytes > FREE_BYTES_MAX) freeBytes -= this.#free.shift()!.byteLength
  }

  clear(): void {
    this.#free = []
  }
}
