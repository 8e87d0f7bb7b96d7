import { ClientError } from '../errors.ts'

const PREFIX_BYTES = 4
/** What grows first; a claimed size alone allocates no more. */
const STEP_BYTES = 1024 * 1024
/** Recycled memory is given up when so many frames in a row needed less than a quarter of it. */
const SMALL_FRAMES_MAX = 64
/** Smaller frames mostly hold no records, so their memory would not come back. */
const RECYCLED_BYTES_MIN = 4096

/**
 * Cuts what a broker sends into frames. Each frame gets memory of its own, since decoded records are
 * views of it, unless an earlier one was recycled. Throws `ClientError` (CLIENT_BAD_RESPONSE) for a
 * size that cannot be.
 */
export class ResponseFrames {
  readonly #frameBytesMax: number
  readonly #onFrame: (frame: Buffer) => void
  readonly #prefix: Buffer
  #prefixBytes: number
  #frame: Buffer | undefined
  #sizeBytes: number
  #filledBytes: number
  /** Free for the next frame. */
  #spare: Buffer | undefined
  #smallFrames: number

  constructor(frameBytesMax: number, onFrame: (frame: Buffer) => void) {
    this.#frameBytesMax = frameBytesMax
    this.#onFrame = onFrame
    this.#prefix = Buffer.alloc(PREFIX_BYTES)
    this.#prefixBytes = 0
    this.#frame = undefined
    this.#sizeBytes = 0
    this.#filledBytes = 0
    this.#spare = undefined
    this.#smallFrames = 0
  }

  /** Nothing reads the frame that `view` is a part of any more: its memory takes the next one that fits. */
  recycle(view: Uint8Array): void {
    if (view.buffer.byteLength >= RECYCLED_BYTES_MIN) this.#spare = Buffer.from(view.buffer)
  }

  /** Copies what it needs: the bytes may be reused after the call. */
  push(bytes: Uint8Array): void {
    let at = 0
    while (at < bytes.length) {
      const frame = this.#frame
      if (frame === undefined) {
        this.#prefix[this.#prefixBytes++] = bytes[at++] as number
        if (this.#prefixBytes === PREFIX_BYTES) this.#begin()
        continue
      }
      const count = Math.min(bytes.length - at, frame.length - this.#filledBytes)
      frame.set(bytes.subarray(at, at + count), this.#filledBytes)
      this.#filledBytes += count
      at += count
      if (this.#filledBytes === this.#sizeBytes) this.#complete(frame)
      else if (this.#filledBytes === frame.length) this.#frame = this.#grown(frame)
    }
  }

  #begin(): void {
    const sizeBytes = this.#prefix.readInt32BE(0)
    if (sizeBytes <= 0 || sizeBytes > this.#frameBytesMax) {
      throw new ClientError(
        'CLIENT_BAD_RESPONSE',
        `a response of ${sizeBytes} bytes, allowed are 1 to ${this.#frameBytesMax}.`,
      )
    }
    this.#sizeBytes = sizeBytes
    this.#filledBytes = 0
    this.#frame =
      this.#takeSpare(sizeBytes) ?? Buffer.allocUnsafeSlow(Math.min(sizeBytes, STEP_BYTES))
  }

  /** A small frame leaves it for the large ones around it. */
  #takeSpare(sizeBytes: number): Buffer | undefined {
    const spare = this.#spare
    if (spare === undefined) return undefined
    this.#smallFrames = sizeBytes * 4 < spare.length ? this.#smallFrames + 1 : 0
    const isUseless = sizeBytes > spare.length || this.#smallFrames > SMALL_FRAMES_MAX
    if (!isUseless && sizeBytes < RECYCLED_BYTES_MIN) return undefined
    this.#spare = undefined
    return isUseless ? undefined : spare.subarray(0, sizeBytes)
  }

  #grown(frame: Buffer): Buffer {
    const grown = Buffer.allocUnsafeSlow(Math.min(this.#sizeBytes, frame.length * 2))
    grown.set(frame)
    return grown
  }

  #complete(frame: Buffer): void {
    this.#frame = undefined
    this.#prefixBytes = 0
    this.#onFrame(frame)
  }
}
