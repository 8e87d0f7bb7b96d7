import type { Address, Frame, NetError, Socket, SocketHandlers } from '@samsa/base'

/** A socket whose peer is the test: `receive` injects bytes, and writes stay pending until `drain`. */
export class FakeSocket implements Socket {
  readonly local: Address = { host: '127.0.0.1', port: 9092 }
  readonly remote: Address = { host: '127.0.0.1', port: 50_000 }
  readonly writes: Uint8Array[] = []
  isPaused = false
  isEnded = false
  isDestroyed = false
  unsentBytes = 0
  #handlers: SocketHandlers | undefined
  readonly #waiting: (() => void)[] = []
  readonly #drainsItself: boolean

  constructor(options: { drainsItself?: boolean } = {}) {
    this.#drainsItself = options.drainsItself ?? true
  }

  start(handlers: SocketHandlers): void {
    this.#handlers = handlers
  }

  write(pieces: readonly Uint8Array[], done: (error: NetError | null) => void): void {
    const bytes = Buffer.concat(pieces)
    this.writes.push(bytes)
    this.unsentBytes += bytes.length
    this.#waiting.push(() => {
      this.unsentBytes -= bytes.length
      done(null)
    })
    if (this.#drainsItself) this.drain()
  }

  /** Decides how many bytes the fake socket's `sendFile` accepts. Tests replace it. */
  takesOfFile: (position: number, sizeBytes: number) => number = () => 0

  sendFile(_file: number, position: number, sizeBytes: number): number {
    return this.unsentBytes > 0 ? 0 : this.takesOfFile(position, sizeBytes)
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.isPaused = false
  }

  end(): void {
    this.isEnded = true
  }

  destroy(): void {
    this.isDestroyed = true
  }

  /** Completes the oldest `count` pending socket writes, by default all, as if the peer had read them. */
  drain(count: number = Infinity): void {
    for (const done of this.#waiting.splice(0, count)) done()
  }

  receive(bytes: Uint8Array): void {
    this.#handlers?.onData(bytes)
  }

  /** Delivers a frame as a network thread does. Returns whether it was taken. */
  receiveFrame(frame: Frame): boolean {
    return this.#handlers?.onFrame?.(frame) ?? false
  }

  receiveEnd(): void {
    this.#handlers?.onEnd()
  }

  receiveClose(): void {
    this.#handlers?.onClose(null)
  }
}
