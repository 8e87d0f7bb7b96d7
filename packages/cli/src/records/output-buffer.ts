const FIRST_BYTES = 65_536
/** Byte arrays longer than this are copied with a native call, which is then faster than a loop. */
const SHORT_BYTES = 24

/** Buffers output, to avoid one system call per record. */
export class OutputBuffer {
  #bytes: Buffer
  #length = 0

  constructor() {
    this.#bytes = Buffer.allocUnsafeSlow(FIRST_BYTES)
  }

  get sizeBytes(): number {
    return this.#length
  }

  bytes(piece: Uint8Array): void {
    const { length } = piece
    this.#reserve(length)
    const bytes = this.#bytes
    const at = this.#length
    if (length > SHORT_BYTES) bytes.set(piece, at)
    else for (let index = 0; index < length; index++) bytes[at + index] = piece[index]!
    this.#length = at + length
  }

  /** Appends text as UTF-8. */
  text(text: string): void {
    this.#reserve(text.length * 3)
    this.#length += this.#bytes.write(text, this.#length)
  }

  /** Appends a big-endian 32-bit integer. */
  int32(value: number): void {
    this.#reserve(4)
    this.#length = this.#bytes.writeInt32BE(value, this.#length)
  }

  /** Returns the buffered bytes and starts a new buffer, so that the result is never overwritten. */
  take(): Uint8Array {
    const taken = this.#bytes.subarray(0, this.#length)
    this.#bytes = Buffer.allocUnsafeSlow(FIRST_BYTES)
    this.#length = 0
    return taken
  }

  /** Like `take`, but keeps the buffer, so the result is valid only until the next append. */
  lend(): Uint8Array {
    const lent = this.#bytes.subarray(0, this.#length)
    this.#length = 0
    return lent
  }

  #reserve(count: number): void {
    const needed = this.#length + count
    if (needed <= this.#bytes.length) return
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.#bytes.length * 2))
    grown.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = grown
  }
}
