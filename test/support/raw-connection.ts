import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { Address } from '@samsa/base'

const RESPONSE_MS_MAX = 15_000

/** A TCP connection that gives a test full control of the bytes sent and access to the bytes received. */
export class RawConnection {
  readonly socket: Socket
  #received: Buffer
  #hasEnded: boolean
  /** Wakes the caller that is waiting for data to arrive or the connection to close. */
  #wake: (() => void) | undefined

  private constructor(socket: Socket) {
    this.socket = socket
    this.#received = Buffer.alloc(0)
    this.#hasEnded = false
    this.#wake = undefined
    socket.on('data', (chunk: Buffer) => {
      this.#received = Buffer.concat([this.#received, chunk])
      this.#wake?.()
    })
    // Node.js emits `close` after `error`, and the `close` handler wakes the waiter.
    socket.on('error', () => (this.#hasEnded = true))
    socket.on('close', () => {
      this.#hasEnded = true
      this.#wake?.()
    })
  }

  /** Connects from the source address `localAddress`. On Linux, any address in 127.0.0.0/8 works. */
  static async open(
    { host, port }: Address,
    localAddress: string = '127.0.0.1',
  ): Promise<RawConnection> {
    const socket = connect({ host, port, localAddress })
    socket.setNoDelay(true)
    await once(socket, 'connect')
    return new RawConnection(socket)
  }

  get received(): Buffer {
    return this.#received
  }

  send(bytes: Uint8Array): void {
    this.socket.write(bytes)
  }

  /** Returns the next frame without its size prefix. Rejects if the connection closes or the wait times out. */
  async frame(): Promise<Buffer> {
    await this.#until(() => this.#hasFrame(), 'a frame')
    const end = 4 + this.#received.readInt32BE(0)
    const frame = this.#received.subarray(4, end)
    this.#received = this.#received.subarray(end)
    return frame
  }

  /** Returns the next frame, or undefined if the connection closes first. */
  async frameOrEnd(): Promise<Buffer | undefined> {
    while (!this.#hasFrame() && !this.#hasEnded)
      await this.#change('a frame or the connection to close')
    return this.#hasFrame() ? this.frame() : undefined
  }

  /** Resolves once the broker closes the connection. Bytes sent before that remain in `received`. */
  async closed(): Promise<void> {
    while (!this.#hasEnded) await this.#change('the connection to close')
  }

  close(): void {
    this.socket.destroy()
  }

  #hasFrame(): boolean {
    const { length } = this.#received
    return length >= 4 && length >= 4 + this.#received.readInt32BE(0)
  }

  async #until(holds: () => boolean, what: string): Promise<void> {
    while (!holds()) {
      if (this.#hasEnded) throw new Error(`the connection was closed while waiting for ${what}`)
      await this.#change(what)
    }
  }

  /**
   * Waits until data arrives or the connection closes. Reuses the event listeners that the constructor added,
   * because adding one per wait would leak them.
   */
  #change(what: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const error = new Error(`timed out after ${RESPONSE_MS_MAX} ms waiting for ${what}`)
      const timer = setTimeout(() => reject(error), RESPONSE_MS_MAX)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }
}

/** Concatenates the parts and prefixes them with their size. */
export function framed(...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length)
  return Buffer.concat([size, body])
}

/** Encodes request header v1, or v2 if `tags` is given. */
export function header(
  apiKey: number,
  version: number,
  correlationId: number,
  tags: Uint8Array | null = null,
): Buffer {
  const bytes = Buffer.alloc(10)
  bytes.writeInt16BE(apiKey, 0)
  bytes.writeInt16BE(version, 2)
  bytes.writeInt32BE(correlationId, 4)
  bytes.writeInt16BE(4, 8)
  return Buffer.concat([bytes, Buffer.from('test'), tags ?? Buffer.alloc(0)])
}
