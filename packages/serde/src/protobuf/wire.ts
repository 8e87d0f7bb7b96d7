/** Protobuf's binary encoding, without a schema. */
import { Buffer } from 'node:buffer'
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'

export const VARINT = 0
export const FIXED64 = 1
export const LENGTH_PREFIXED = 2
export const START_GROUP = 3
export const END_GROUP = 4
export const FIXED32 = 5

export interface WireValue {
  readonly wireType: number
  /** A varint is unsigned. Any other value is its bytes, without the length or the tags of a group. */
  readonly data: bigint | Buffer
}

export function failDescriptor(problem: string): never {
  throw new InvalidSchemaError(
    `the schema looks like base64, but is not a valid FileDescriptorProto: ${problem}`,
  )
}

export class WireReader {
  readonly #bytes: Buffer
  readonly #budget: StepBudget
  #at = 0

  constructor(bytes: Buffer, budget: StepBudget) {
    this.#bytes = bytes
    this.#budget = budget
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length
  }

  readTag(): { readonly number: number; readonly wireType: number } {
    const tag = this.#readVarint()
    if (tag < 8n || tag >= 2n ** 32n) failDescriptor('it has an invalid field number')
    return { number: Number(tag >> 3n), wireType: Number(tag & 7n) }
  }

  readValue(wireType: number): WireValue {
    this.#budget.spend()
    if (wireType === VARINT) return { wireType, data: this.#readVarint() }
    if (wireType === LENGTH_PREFIXED)
      return { wireType, data: this.#take(Number(this.#readVarint())) }
    if (wireType === START_GROUP) return { wireType, data: this.#readGroup() }
    if (wireType !== FIXED32 && wireType !== FIXED64)
      failDescriptor(`it has the wire type ${wireType} where a field should begin`)
    return { wireType, data: this.#take(wireType === FIXED32 ? 4 : 8) }
  }

  #readVarint(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.#bytes[this.#at++] ?? failDescriptor('it ends inside a field')
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asUintN(64, value)
    }
    failDescriptor('a varint has more than 10 bytes')
  }

  #take(length: number): Buffer {
    if (length > this.#bytes.length - this.#at) failDescriptor('it ends inside a field')
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }

  #readGroup(): Buffer {
    const start = this.#at
    for (let depth = 1; ;) {
      const end = this.#at
      const { wireType } = this.readTag()
      this.#budget.spend()
      if (wireType === START_GROUP) depth++
      else if (wireType !== END_GROUP) this.readValue(wireType)
      else if (--depth === 0) return this.#bytes.subarray(start, end)
    }
  }
}

/** Splits a message into the values of each field number. */
export function readFields(bytes: Buffer, budget: StepBudget): Map<number, WireValue[]> {
  const fields = new Map<number, WireValue[]>()
  const reader = new WireReader(bytes, budget)
  while (!reader.isAtEnd) {
    const { number, wireType } = reader.readTag()
    const values = fields.get(number) ?? []
    fields.set(number, values)
    values.push(reader.readValue(wireType))
  }
  return fields
}

function writeVarint(value: bigint): Buffer {
  const bytes: number[] = []
  let rest = BigInt.asUintN(64, value)
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
  return Buffer.from([...bytes, Number(rest)])
}

export function writeField(number: number, { wireType, data }: WireValue): Buffer {
  const writeTag = (type: number): Buffer => writeVarint(BigInt(number * 8 + type))
  const tag = writeTag(wireType)
  if (typeof data === 'bigint') return Buffer.concat([tag, writeVarint(data)])
  if (wireType === LENGTH_PREFIXED)
    return Buffer.concat([tag, writeVarint(BigInt(data.length)), data])
  return Buffer.concat(wireType === START_GROUP ? [tag, data, writeTag(END_GROUP)] : [tag, data])
}
