import { copyRange, type Lease } from '@samsa/base'
import { FrameSizeError } from '../errors.ts'

const PREFIX_BYTES = 4
/** The maximum initial buffer size for a response, so that a bogus size prefix cannot cause a large allocation. */
const STEP_BYTES = 1024 * 1024
/** A smaller rest of a frame goes through the socket's own buffer, where one read also gets the frames after it. */
const DIRECT_READ_BYTES_MIN = 32 * 1024

/** Returns a buffer of exactly this size for a response, or undefined to have one allocated. */
export type TakeBuffer = (sizeBytes: number) => Buffer | undefined

export interface ResponseFramesOptions {
  readonly frameBytesMax: number
  /** Takes ownership of `lease`, which holds the frame if `takeLease` returned one. */
  readonly onFrame: (frame: Uint8Array, lease: Lease | undefined) => void
  /** Like `takeBuffer`, and tried first. */
  readonly takeLease?: (sizeBytes: number) => Lease | undefined
  readonly takeBuffer?: TakeBuffer | undefined
}

/**
 * Splits a broker's byte stream into response frames. Each frame gets its own buffer, because decoded records point
 * into it. Throws `ClientError` (CLIENT_BAD_RESPONSE) for an invalid frame size.
 */
export class ResponseFrames {
  readonly #options: ResponseFramesOptions
  readonly #prefix: Buffer = Buffer.alloc(PREFIX_BYTES)
  #prefixBytes = 0
  /** The incomplete frame, and its lease if it has one. */
  #frame: Uint8Array | undefined = undefined
  #lease: Lease | undefined = undefined
  #sizeBytes = 0
  #filledBytes = 0
  #isClosed = false

  constructor(options: ResponseFramesOptions) {
    this.#options = options
  }

  /** Returns the place of the next bytes, so that the socket can read them without a copy. */
  nextBuffer(): Uint8Array | undefined {
    const frame = this.#frame
    if (frame === undefined || frame.length - this.#filledBytes < DIRECT_READ_BYTES_MIN)
      return undefined
    return new Uint8Array(
      frame.buffer,
      frame.byteOffset + this.#filledBytes,
      frame.length - this.#filledBytes,
    )
  }

  /** Adds bytes received from the socket. Unless they are in `nextBuffer`, they are copied, and may be reused. */
  push(bytes: Uint8Array): void {
    let at = 0
    while (at < bytes.length && !this.#isClosed) {
      const frame = this.#frame
      if (frame === undefined) {
        this.#prefix[this.#prefixBytes++] = bytes[at++] as number
        if (this.#prefixBytes === PREFIX_BYTES) this.#begin()
        continue
      }
      const count = Math.min(bytes.length - at, frame.length - this.#filledBytes)
      const isInPlace =
        bytes.byteOffset + at === frame.byteOffset + this.#filledBytes &&
        bytes.buffer === frame.buffer
      if (!isInPlace) copyRange(bytes, at, at + count, frame, this.#filledBytes)
      this.#filledBytes += count
      at += count
      if (this.#filledBytes === this.#sizeBytes) this.#complete(frame)
      else if (this.#filledBytes === frame.length) this.#frame = this.#grown(frame)
    }
  }

  /** Drops an incomplete frame and all later bytes. Destroy the socket first, because it may read into that frame. */
  close(): void {
    this.#isClosed = true
    this.#lease?.release()
    this.#frame = this.#lease = undefined
  }

  #begin(): void {
    const { frameBytesMax, takeBuffer, takeLease } = this.#options
    const sizeBytes = this.#prefix.readInt32BE(0)
    if (sizeBytes <= 0 || sizeBytes > frameBytesMax) {
      throw new FrameSizeError(sizeBytes, frameBytesMax)
    }
    this.#sizeBytes = sizeBytes
    this.#filledBytes = 0
    this.#lease = takeLease?.(sizeBytes)
    this.#frame =
      this.#lease?.bytes ??
      takeBuffer?.(sizeBytes) ??
      Buffer.allocUnsafeSlow(Math.min(sizeBytes, STEP_BYTES))
  }

  #grown(frame: Uint8Array): Buffer {
    const grown = Buffer.allocUnsafeSlow(Math.min(this.#sizeBytes, frame.length * 2))
    grown.set(frame)
    return grown
  }

  #complete(frame: Uint8Array): void {
    const lease = this.#lease
    this.#frame = this.#lease = undefined
    this.#prefixBytes = 0
    this.#options.onFrame(frame, lease)
  }
}
