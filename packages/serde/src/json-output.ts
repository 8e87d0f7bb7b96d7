import { Buffer, isUtf8 } from 'node:buffer'

const SLAB_BYTES = 65_536
/** Up to this length, a loop is faster than a call into Node.js. */
const SHORT_LENGTH_MAX = 32
const QUOTE = 0x22
const BACKSLASH = 0x5c

/** How `JSON.stringify` writes each character up to the backslash. */
const ESCAPES = Array.from({ length: BACKSLASH + 1 }, (_, code) =>
  JSON.stringify(String.fromCharCode(code)).slice(1, -1),
)

/**
 * Collects JSON documents as UTF-8. The strings of a record are UTF-8 already, so they are copied without being
 * decoded. Many documents share one allocation, and none is ever overwritten.
 */
export class JsonOutput {
  #bytes = Buffer.alloc(0)
  #start = 0
  #at = 0

  /** Starts a document, and drops an unfinished one. */
  begin(): this {
    this.#at = this.#start
    return this
  }

  finish(): Buffer {
    const document = this.#bytes.subarray(this.#start, this.#at)
    this.#start = this.#at
    // One large document must not keep its memory allocated.
    if (this.#bytes.length > SLAB_BYTES) this.#use(Buffer.alloc(0), 0)
    return document
  }

  byte(code: number): void {
    this.#reserve(1)[this.#at++] = code
  }

  ascii(text: string): void {
    const bytes = this.#reserve(text.length)
    const at = this.#at
    for (let index = 0; index < text.length; index++) bytes[at + index] = text.charCodeAt(index)
    this.#at = at + text.length
  }

  text(text: string): void {
    const bytes = this.#reserve(3 * text.length)
    this.#at += bytes.write(text, this.#at)
  }

  /** Appends bytes that are JSON already. */
  copy(source: Buffer, start: number = 0, end: number = source.length): void {
    const bytes = this.#reserve(end - start)
    let at = this.#at
    if (end - start > SHORT_LENGTH_MAX) at += source.copy(bytes, at, start, end)
    else for (let index = start; index < end; index++) bytes[at++] = source[index]!
    this.#at = at
  }

  /** Appends UTF-8 as a JSON string. Invalid bytes become replacement characters. */
  string(source: Buffer, start: number, end: number): void {
    let bytes = this.#reserve(end - start + 2)
    let at = this.#at
    let bits = 0
    const before = at - this.#start
    bytes[at++] = QUOTE
    for (let index = start; index < end; index++) {
      const code = source[index]!
      bits |= code
      if (code >= 0x20 && code !== QUOTE && code !== BACKSLASH) bytes[at++] = code
      else {
        this.#at = at
        this.ascii(ESCAPES[code]!)
        bytes = this.#reserve(end - index)
        at = this.#at
      }
    }
    bytes[at++] = QUOTE
    this.#at = at
    if (bits < 0x80 || isUtf8(source.subarray(start, end))) return
    this.#at = this.#start + before
    this.text(JSON.stringify(source.toString('utf8', start, end)))
  }

  #reserve(count: number): Buffer {
    if (this.#at + count <= this.#bytes.length) return this.#bytes
    const length = this.#at - this.#start
    const grown = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, 2 * length + count))
    this.#bytes.copy(grown, 0, this.#start, this.#at)
    this.#use(grown, length)
    return grown
  }

  #use(bytes: Buffer<ArrayBuffer>, length: number): void {
    this.#bytes = bytes
    this.#start = 0
    this.#at = length
  }
}
