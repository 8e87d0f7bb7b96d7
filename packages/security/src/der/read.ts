/**
 * Reads ASN.1 (X.690): DER, plus the indefinite lengths and constructed strings of BER that some PKCS12 writers
 * use.
 */
import { tags } from './tags.ts'

const DEPTH_MAX = 32
const OID_BYTES_MAX = 64
const CONSTRUCTED = 0x20

/** A view of one ASN.1 value. Every method throws RangeError if the bytes are not of the expected type. */
export class Der {
  readonly tag: number
  readonly content: Buffer
  /** The value's full encoding, including tag and length. */
  readonly encoded: Buffer
  readonly #depth: number

  /** Parses the ASN.1 value at the start of the buffer. */
  constructor(bytes: Buffer, depth: number = 0) {
    if (depth > DEPTH_MAX) throw new RangeError('ASN.1 values are nested too deeply')
    this.#depth = depth
    this.tag = bytes.readUInt8(0)
    const first = bytes.readUInt8(1)
    const isOpen = first === 0x80
    const start = first > 0x80 ? 2 + first - 0x80 : 2
    let end = start
    if (isOpen) {
      while (bytes.readUInt16BE(end) !== 0)
        end += new Der(bytes.subarray(end), depth + 1).encoded.length
    } else end += first < 0x80 ? first : bytes.readUIntBE(2, first - 0x80)
    if (end > bytes.length) throw new RangeError('an ASN.1 value is truncated')
    this.content = bytes.subarray(start, end)
    this.encoded = bytes.subarray(0, isOpen ? end + 2 : end)
  }

  children(): Der[] {
    if ((this.tag & CONSTRUCTED) === 0)
      throw new RangeError('an ASN.1 value is not a constructed type')
    const children: Der[] = []
    for (let at = 0; at < this.content.length;) {
      const child = new Der(this.content.subarray(at), this.#depth + 1)
      children.push(child)
      at += child.encoded.length
    }
    return children
  }

  child(index: number): Der {
    const child = this.children()[index]
    if (child === undefined) throw new RangeError('an ASN.1 value is missing an element')
    return child
  }

  octets(): Buffer {
    if ((this.tag & CONSTRUCTED) === 0) return this.content
    return Buffer.concat(this.children().map((child) => child.octets()))
  }

  /** Reads an unsigned INTEGER of up to six bytes. */
  count(): number {
    if (this.tag !== tags.integer) throw new RangeError('an ASN.1 value is not an integer')
    return this.content.readUIntBE(0, this.content.length)
  }

  /** Reads an object identifier in dotted form, such as `2.5.4.3`. */
  oid(): string {
    const { content, tag } = this
    if (tag !== tags.oid || content.length > OID_BYTES_MAX || (content.at(-1) ?? 0x80) >= 0x80) {
      throw new RangeError('an ASN.1 value is not an object identifier')
    }
    const arcs: bigint[] = []
    let arc = 0n
    for (const byte of content) {
      arc = (arc << 7n) | BigInt(byte & 0x7f)
      if (byte >= 0x80) continue
      if (arcs.length > 0) arcs.push(arc)
      else if (arc < 80n) arcs.push(arc / 40n, arc % 40n)
      else arcs.push(2n, arc - 80n)
      arc = 0n
    }
    return arcs.join('.')
  }
}
