import type { Socket } from 'node:net'
import { explainError, type Connection } from './connection.ts'

/** Reading from PostgreSQL's socket pauses at this many buffered bytes, unless a single message needs more. */
const QUEUED_BYTES_MAX = 1 << 20
const HEADER_BYTES = 5
const ERROR_RESPONSE = 0x45

/**
 * Reads PostgreSQL's messages from a socket, only as fast as the caller takes them. Their formats are described in
 * https://www.postgresql.org/docs/current/protocol-message-formats.html.
 */
export class MessageStream {
  /** The type of the current message, whose body is `bytes` from `at` to `end`. The read methods advance `at`. */
  type = 0
  bytes: Buffer = Buffer.alloc(0)
  at = 0
  end = 0
  readonly #connection: Connection
  readonly #socket: Socket
  #queue: Buffer[] = []
  #queuedBytes = 0
  #missingBytes = 0
  #failure: Error | undefined
  #wake: (() => void) | undefined

  constructor(connection: Connection) {
    this.#connection = connection
    this.#socket = connection.detach()
    const fail = (error: Error) => {
      this.#failure ??= error
      this.#wake?.()
    }
    if (this.#socket.destroyed) fail(new Error('the connection was closed'))
    this.#socket.on('error', fail).on('close', () => fail(new Error('the connection was closed')))
    this.#socket.on('data', (chunk: Buffer) => {
      this.#queue.push(chunk)
      this.#queuedBytes += chunk.length
      if (this.#queuedBytes >= Math.max(QUEUED_BYTES_MAX, this.#missingBytes)) this.#socket.pause()
      this.#wake?.()
    })
  }

  send(type: string, body: Buffer): void {
    const header = Buffer.from(`${type}\0\0\0\0`, 'latin1')
    header.writeInt32BE(body.length + 4, 1)
    if (this.#socket.writable) this.#socket.write(Buffer.concat([header, body]))
  }

  sendQuery(text: string): void {
    this.send('Q', Buffer.from(`${text}\0`))
  }

  /** Advances to PostgreSQL's next message. Returns false if it has not arrived yet, and throws if it is an error. */
  next(): boolean {
    for (;;) {
      const left = this.bytes.length - this.end
      const size = left < HEADER_BYTES ? HEADER_BYTES : this.bytes.readInt32BE(this.end + 1) + 1
      if (size < HEADER_BYTES) throw new Error(`PostgreSQL sent a message of ${size} bytes.`)
      if (left >= size) {
        this.type = this.bytes[this.end]!
        this.at = this.end + HEADER_BYTES
        this.end += size
        if (this.type === ERROR_RESPONSE)
          throw explainError(this.#connection.config, this.readNotice())
        return true
      }
      if (!this.#refill(size - left)) return false
    }
  }

  #refill(missingBytes: number): boolean {
    const hasArrived = this.#queuedBytes >= missingBytes
    this.#missingBytes = hasArrived ? 0 : missingBytes
    if (hasArrived) {
      this.bytes = Buffer.concat([this.bytes.subarray(this.end), ...this.#queue])
      this.#queue = []
      this.end = this.#queuedBytes = 0
    }
    this.#socket.resume()
    return hasArrived
  }

  /** Waits for more bytes from PostgreSQL. Returns false after the timeout, and throws if the connection is lost. */
  async wait(timeoutMs: number): Promise<boolean> {
    if (this.#queuedBytes >= this.#missingBytes) return true
    if (this.#failure !== undefined) throw explainError(this.#connection.config, this.#failure)
    let timer: NodeJS.Timeout | undefined
    const hasWoken = await new Promise<boolean>((resolve) => {
      this.#wake = () => resolve(true)
      timer = setTimeout(resolve, timeoutMs, false)
    })
    clearTimeout(timer)
    return hasWoken
  }

  readByte(): number {
    return this.bytes[this.at++]!
  }

  readInt16(): number {
    return this.bytes.readInt16BE((this.at += 2) - 2)
  }

  readInt32(): number {
    return this.bytes.readInt32BE((this.at += 4) - 4)
  }

  readUint32(): number {
    return this.readInt32() >>> 0
  }

  /** Reads a 64-bit integer as a number, which is exact for LSNs and timestamps because they stay below 2^53. */
  readInt64(): number {
    return this.readInt32() * 2 ** 32 + this.readUint32()
  }

  readString(): string {
    const start = this.at
    this.at = this.bytes.indexOf(0, start) + 1
    return this.bytes.toString('utf8', start, this.at - 1)
  }

  /** Reads the body of an ErrorResponse or NoticeResponse. */
  readNotice(): Readonly<Record<'severity' | 'code' | 'message' | 'detail', string | undefined>> {
    const fields = new Map<string, string>()
    while (this.at < this.end - 1)
      fields.set(String.fromCharCode(this.readByte()), this.readString())
    return {
      severity: fields.get('S'),
      code: fields.get('C'),
      message: fields.get('M'),
      detail: fields.get('D'),
    }
  }
}
