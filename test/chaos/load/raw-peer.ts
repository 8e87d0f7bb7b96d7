import { connect, type Socket } from 'node:net'
import type { LoadTarget } from './target.ts'

export interface PeerOptions {
  readonly target: LoadTarget
  readonly localAddress?: string
  /** Called with each response, without its size prefix. The bytes are valid only during the call. */
  readonly onFrame?: (frame: Buffer) => void
  readonly onClose?: () => void
}

const PREFIX_BYTES = 4

/** A connection that sends arbitrary bytes. Responses are passed to `onFrame` and not retained. */
export class RawPeer {
  readonly socket: Socket
  readonly #onFrame: (frame: Buffer) => void
  /** The bytes received so far of an incomplete short response. Long responses are only counted, not buffered. */
  #partial: Buffer
  #missingBytes: number

  constructor({ target, localAddress, onFrame, onClose }: PeerOptions) {
    this.#onFrame = onFrame ?? (() => {})
    this.#partial = Buffer.alloc(0)
    this.#missingBytes = 0
    this.socket = connect({
      host: target.host,
      port: target.port,
      noDelay: true,
      allowHalfOpen: true,
      ...(localAddress === undefined ? {} : { localAddress }),
    })
    this.socket.on('data', (bytes: Buffer) => this.#take(bytes))
    // Ignore socket errors, because a close event always follows.
    this.socket.on('error', () => {})
    this.socket.on('end', () => this.socket.end())
    this.socket.on('close', () => onClose?.())
  }

  send(bytes: Uint8Array): void {
    this.socket.write(bytes)
  }

  #take(bytes: Buffer): void {
    let rest = bytes
    while (rest.length > 0) {
      const skipped = Math.min(rest.length, this.#missingBytes)
      this.#missingBytes -= skipped
      rest = rest.subarray(skipped)
      // A long response has now fully arrived. Its body was not buffered, because no caller inspects it.
      if (skipped > 0 && this.#missingBytes === 0) this.#onFrame(this.#partial)
      if (rest.length === 0) return
      const all = this.#partial.length > 0 ? Buffer.concat([this.#partial, rest]) : rest
      this.#partial = Buffer.alloc(0)
      if (all.length < PREFIX_BYTES) return void (this.#partial = Buffer.from(all))
      const end = PREFIX_BYTES + all.readInt32BE(0)
      if (all.length < end && end < SHORT_BYTES) return void (this.#partial = Buffer.from(all))
      this.#missingBytes = Math.max(0, end - all.length)
      if (this.#missingBytes === 0) this.#onFrame(all.subarray(PREFIX_BYTES, end))
      rest = all.subarray(Math.min(end, all.length))
    }
  }
}

/** Responses of this size or more are not buffered. */
const SHORT_BYTES = 65_536
