// Avro's binary encoding: https://avro.apache.org/docs/1.12.0/specification/#binary-encoding
// The encoding contains no names, so a schema may use any name.
import { narrowInteger, setMember } from '../json.ts'
import { SerdeError } from '../serde-error.ts'
import { VarintReader } from '../wire.ts'
import type { AvroNode } from './avro-tree.ts'

const DEPTH_MAX = 500
/** A null or an empty record takes no bytes, so the length of the data does not limit their number. */
const EMPTY_VALUES_MAX = 100_000
const VALUES_PER_BYTE_MAX = 8
/** Seven bytes of a varint hold 49 bits, which a number represents exactly. */
const EXACT_VARINT_BYTES_MAX = 7
const VARINT_BYTES_MAX = 10

type Members = Record<string, unknown>

function fail(problem: string): never {
  throw new SerdeError('record', `Invalid Avro data: ${problem}.`)
}

/** Throws `SerdeError`. */
export function decodeAvro(root: AvroNode, payload: Buffer): unknown {
  const decoder = new Decoder(payload)
  const value = decoder.readValue(root, 0)
  // Some producers send a whole buffer with its unused zeros. Any other byte would be data that is dropped.
  if (decoder.remaining > 0 && payload.subarray(decoder.at).some((byte) => byte !== 0))
    fail('it has trailing data, so it was written with another schema')
  return value
}

class Decoder extends VarintReader {
  #valuesLeft = this.bytes.length * VALUES_PER_BYTE_MAX + EMPTY_VALUES_MAX

  readValue(node: AvroNode, depth: number): unknown {
    if (--this.#valuesLeft < 0) fail('it has too many empty values')
    if (depth > DEPTH_MAX) fail(`it is nested more than ${DEPTH_MAX} deep`)
    switch (node.type) {
      case 'null':
        return null
      case 'boolean':
        return this.bytes[this.#take(1)] !== 0
      case 'int': {
        const value = this.read()
        return value === (value | 0) ? value : fail('an int has more than 32 bits')
      }
      case 'long':
        return this.#readLong()
      case 'float':
        return this.bytes.readFloatLE(this.#take(4))
      case 'double':
        return this.bytes.readDoubleLE(this.#take(8))
      case 'string':
        return this.#readString()
      case 'bytes':
      case 'fixed': {
        const start = this.#take(node.type === 'fixed' ? node.size : this.read())
        return Buffer.from(this.bytes.subarray(start, this.at))
      }
      case 'enum':
        return node.symbols[this.read()] ?? fail('an enum has no such symbol')
      case 'union': {
        const branch = node.branches[this.read()] ?? fail('a union has no such branch')
        return branch.type === 'null' ? null : { [branch.name]: this.readValue(branch, depth + 1) }
      }
      case 'record': {
        const members: Members = {}
        for (const field of node.fields)
          setMember(members, field.name, this.readValue(field.node, depth + 1))
        return members
      }
      case 'array': {
        const items: unknown[] = []
        this.#readBlocks(() => items.push(this.readValue(node.items, depth + 1)))
        return items
      }
      case 'map': {
        const members: Members = {}
        this.#readBlocks(() =>
          setMember(members, this.#readString(), this.readValue(node.items, depth + 1)),
        )
        return members
      }
    }
  }

  /** Skips bytes, and returns the position of the first. */
  #take(length: number): number {
    this.skip(length)
    return this.at - length
  }

  #readString(): string {
    return this.bytes.toString('utf8', this.#take(this.read()), this.at)
  }

  #readLong(): number | bigint {
    const start = this.at
    const rounded = this.read()
    if (this.at - start <= EXACT_VARINT_BYTES_MAX) return rounded
    let bits = 0n
    for (let at = this.at - 1; at >= start; at--)
      bits = (bits << 7n) | BigInt(this.bytes[at]! & 0x7f)
    if (bits >> 64n !== 0n) fail('a long has more than 64 bits')
    return narrowInteger((bits >> 1n) ^ -(bits & 1n))
  }

  #readBlocks(readItem: () => unknown): void {
    for (let count = this.read(); count !== 0; count = this.read()) {
      // A negative count is followed by the block's size in bytes.
      if (count < 0) this.read()
      if (Math.abs(count) > this.#valuesLeft)
        fail('an array or map has too many items for its size')
      for (let left = Math.abs(count); left > 0; left--) readItem()
    }
  }
}

/** The caller must have validated the value against the schema, as `avroFromJson` does. */
export function encodeAvro(root: AvroNode, value: unknown): Buffer {
  const encoder = new Encoder()
  encoder.writeValue(root, value)
  return encoder.bytes.subarray(0, encoder.at)
}

class Encoder {
  bytes = Buffer.allocUnsafe(512)
  at = 0

  writeValue(node: AvroNode, value: unknown): void {
    switch (node.type) {
      case 'null':
        return
      case 'boolean':
        this.at = this.#reserve(1).writeUInt8(Number(value), this.at)
        return
      case 'int':
      case 'long':
        return this.#writeLong(value as number | bigint)
      case 'float':
        this.at = this.#reserve(4).writeFloatLE(value as number, this.at)
        return
      case 'double':
        this.at = this.#reserve(8).writeDoubleLE(value as number, this.at)
        return
      case 'string':
        return this.#writeString(value as string)
      case 'bytes':
      case 'fixed': {
        const bytes = value as Buffer
        if (node.type === 'bytes') this.#writeLong(bytes.length)
        this.at += bytes.copy(this.#reserve(bytes.length), this.at)
        return
      }
      case 'enum':
        return this.#writeLong(node.symbols.indexOf(value as string))
      case 'union': {
        const index = node.branches.findIndex(({ type, name }) =>
          value === null ? type === 'null' : Object.hasOwn(value as Members, name),
        )
        const branch = node.branches[index] ?? fail('a union has no such branch')
        this.#writeLong(index)
        return this.writeValue(branch, (value as Members | null)?.[branch.name])
      }
      case 'record':
        for (const field of node.fields) this.writeValue(field.node, (value as Members)[field.name])
        return
      case 'array':
        return this.#writeBlock(value as unknown[], (item) => this.writeValue(node.items, item))
      case 'map':
        return this.#writeBlock(Object.entries(value as Members), ([key, item]) => {
          this.#writeString(key)
          this.writeValue(node.items, item)
        })
    }
  }

  #reserve(length: number): Buffer {
    if (this.at + length > this.bytes.length)
      this.bytes = Buffer.concat([this.bytes], this.at * 2 + length)
    return this.bytes
  }

  #writeBlock<Item>(items: readonly Item[], writeItem: (item: Item) => void): void {
    if (items.length > 0) this.#writeLong(items.length)
    for (const item of items) writeItem(item)
    this.#writeLong(0)
  }

  #writeString(text: string): void {
    const length = Buffer.byteLength(text)
    this.#writeLong(length)
    this.at += this.#reserve(length).write(text, this.at)
  }

  #writeLong(value: number | bigint): void {
    const bytes = this.#reserve(VARINT_BYTES_MAX)
    if (typeof value === 'number' && Math.abs(value) < 2 ** 52) {
      let rest = value < 0 ? -2 * value - 1 : 2 * value
      for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes[this.at++] = (rest & 0x7f) | 0x80
      bytes[this.at++] = rest
      return
    }
    let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n)
    for (; rest >= 0x80n; rest >>= 7n) bytes[this.at++] = Number(rest & 0x7fn) | 0x80
    bytes[this.at++] = Number(rest)
  }
}
