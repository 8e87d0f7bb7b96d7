/** A piece of this size is worth a write of its own. */
const UNCOPIED_BYTES_MIN = 65_536

/**
 * Pieces that wait to be encrypted, cut into slices of a good size. Small pieces are joined, since each write
 * costs a record and a turn of the loop; large ones are cut, since a write is encrypted all at once.
 */
export class SliceQueue {
  readonly #scratch: Uint8Array
  readonly #pieces: Uint8Array[]

  /** Slices are joined in `scratch`, and are at most its size. Queues may share it. */
  constructor(scratch: Uint8Array) {
    this.#scratch = scratch
    this.#pieces = []
  }

  get isEmpty(): boolean {
    return this.#pieces.length === 0
  }

  push(piece: Uint8Array): void {
    if (piece.length > 0) this.#pieces.push(piece)
  }

  /** Of a queue that is not empty. Valid until the next `take` of any queue. */
  take(): Uint8Array {
    const scratch = this.#scratch
    if (this.#pieces.length === 1 || this.#pieces[0]!.length >= UNCOPIED_BYTES_MIN) {
      return this.#takeOfFirst(scratch.length)
    }
    let sizeBytes = 0
    while (!this.isEmpty && sizeBytes < scratch.length) {
      const part = this.#takeOfFirst(scratch.length - sizeBytes)
      scratch.set(part, sizeBytes)
      sizeBytes += part.length
    }
    return scratch.subarray(0, sizeBytes)
  }

  clear(): void {
    this.#pieces.length = 0
  }

  #takeOfFirst(sizeBytesMax: number): Uint8Array {
    const first = this.#pieces[0]!
    if (first.length <= sizeBytesMax) return this.#pieces.shift()!
    this.#pieces[0] = first.subarray(sizeBytesMax)
    return first.subarray(0, sizeBytesMax)
  }
}
