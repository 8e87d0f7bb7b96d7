/** Converts option values of scalar and enum types between their text and their bytes. */
import { Buffer } from 'node:buffer'
import { fitInteger, readIntegerOfType, readReal, writeReal } from './literals.ts'
import { type Field, literalOf, type OptionValue } from './model.ts'
import { FIXED32, FIXED64, LENGTH_PREFIXED, VARINT, type WireValue } from './wire.ts'

export function wireTypeOf({ type, target }: Field): number {
  if (target !== undefined) return VARINT
  if (type === 'string' || type === 'bytes') return LENGTH_PREFIXED
  if (type === 'double' || type.endsWith('fixed64')) return FIXED64
  return type === 'float' || type.endsWith('fixed32') ? FIXED32 : VARINT
}

/** Returns undefined if the value does not have the field's type. */
export function encodeScalar(field: Field, value: OptionValue): WireValue | undefined {
  const wireType = wireTypeOf(field)
  const text = literalOf(value)
  let data: bigint | Buffer | undefined
  if (wireType === LENGTH_PREFIXED) data = value.kind === 'string' ? value.bytes : undefined
  else if (text !== undefined)
    data =
      wireType === VARINT
        ? encodeVarint(field, text)
        : encodeFixed(field.type, text, wireType === FIXED32 ? 4 : 8)
  return data === undefined ? undefined : { wireType, data }
}

function encodeVarint({ type, target }: Field, text: string): bigint | undefined {
  if (target?.kind === 'enum') {
    const named = target.values.find(({ name }) => name === text)
    return named === undefined ? readIntegerOfType('int32', text) : BigInt(named.number)
  }
  if (type === 'bool') {
    if (/^(?:true|True|t|1)$/.test(text)) return 1n
    return /^(?:false|False|f|0)$/.test(text) ? 0n : undefined
  }
  const integer = readIntegerOfType(type, text)
  return integer !== undefined && type.startsWith('sint')
    ? (integer << 1n) ^ (integer >> 63n)
    : integer
}

function encodeFixed(type: string, text: string, length: number): Buffer | undefined {
  const number =
    type === 'float' || type === 'double' ? readReal(text) : readIntegerOfType(type, text)
  if (number === undefined) return undefined
  const bytes = Buffer.alloc(8)
  if (typeof number === 'bigint') bytes.writeBigUInt64LE(BigInt.asUintN(64, number))
  else if (type === 'float') bytes.writeFloatLE(number)
  else bytes.writeDoubleLE(number)
  return bytes.subarray(0, length)
}

/** Decodes a value that has the field's wire type. */
export function decodeScalar(field: Field, { wireType, data }: WireValue): OptionValue {
  if (typeof data === 'bigint') return { kind: 'literal', text: decodeVarint(field, data) }
  if (wireType === LENGTH_PREFIXED) return { kind: 'string', bytes: data }
  const { type } = field
  let text: string
  if (type === 'float') text = writeReal(type, data.readFloatLE())
  else if (type === 'double') text = writeReal(type, data.readDoubleLE())
  else
    text = String(
      fitInteger(type, wireType === FIXED32 ? BigInt(data.readUInt32LE()) : data.readBigUInt64LE()),
    )
  return { kind: 'literal', text }
}

function decodeVarint({ type, target }: Field, value: bigint): string {
  if (target?.kind === 'enum') {
    const number = Number(fitInteger('int32', value))
    return target.values.find((each) => each.number === number)?.name ?? String(number)
  }
  if (type === 'bool') return String(value !== 0n)
  return String(fitInteger(type, type.startsWith('sint') ? (value >> 1n) ^ -(value & 1n) : value))
}
