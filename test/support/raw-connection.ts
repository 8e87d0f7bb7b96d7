import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { Address } from '@samsa/base'

const ANSWER_MS_MAX = 15_000

/** A TCP connection that sends exactly what a test says and tells exactly what comes back. */
export class RawConnection {
  readonly socket: Socket
  #received: Buffer
  #hasEnded: boolean
  /** Told when something has come or the connection has ended. */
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
    // An error is followed by a close.
    socket.on('error', () => (this.#hasEnded = true))
    socket.on('close', () => {
      this.#hasEnded = true
      this.#wake?.()
    })
  }

  /** `localAddress` is where it seems to come from: Linux takes all of 127.0.0.0/8. */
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

  /** The next whole frame without its size; rejects when the connection ends or nothing comes. */
  async frame(): Promise<Buffer> {
    await this.#until(() => this.#hasFrame(), 'a frame')
    const end = 4 + this.#received.readInt32BE(0)
    const frame = this.#received.subarray(4, end)
    this.#received = this.#received.subarray(end)
    return frame
  }

  /** The next whole frame, or undefined when the connection ends before it. */
  async frameOrEnd(): Promise<Buffer | undefined> {
    while (!this.#hasFrame() && !this.#hasEnded) await this.#change('a frame or the end')
    return this.#hasFrame() ? this.frame() : undefined
  }

  /** Resolves once the broker has closed; what it sent before is in `received`. */
  async closed(): Promise<void> {
    while (!this.#hasEnded) await this.#change('the end of the connection')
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

  /** Waits with the listeners that are there: one more for each wait would stay behind on the socket. */
  #change(what: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const error = new Error(`not within ${ANSWER_MS_MAX} ms: ${what}`)
      const timer = setTimeout(() => reject(error), ANSWER_MS_MAX)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }
}

/** A frame of these bytes, size in front. */
export function framed(...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length)
  return Buffer.concat([size, body])
}

/** Request header 1, or 2 with `tags` behind it. */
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
