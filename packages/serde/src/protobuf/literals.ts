/** Strings, numbers and default values, as `.proto` text and descriptors spell them. */
import { Buffer, isUtf8 } from 'node:buffer'
import { shortenFloat } from '../json.ts'
import { type Field, isOpen, literalOf, type OptionValue } from './model.ts'

const CONTROL_ESCAPES: ReadonlyMap<string, number> = new Map(
  Object.entries({ a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 }),
)
const ESCAPE =
  /\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|((?:u[\da-fA-F]{4})(?:\\u[\da-fA-F]{4})?)|U(00(?:0[\da-fA-F]|10)[\da-fA-F]{4})|([^]))/g
const WRITTEN_ESCAPES: ReadonlyMap<string, string> = new Map(
  Object.entries({ '\n': '\\n', '\r': '\\r', '\t': '\\t', '"': '\\"', "'": "\\'", '\\': '\\\\' }),
)

const toByteString = (text: string): string => Buffer.from(text).toString('latin1')

/** Returns the bytes of a string literal that is given without its quotes. */
export function unescapeString(body: string): Buffer {
  const replace = (
    _: string,
    octal?: string,
    hex?: string,
    units?: string,
    point?: string,
    other?: string,
  ): string => {
    if (octal !== undefined) return String.fromCharCode(parseInt(octal, 8) & 0xff)
    if (hex !== undefined) return String.fromCharCode(parseInt(hex, 16))
    if (units !== undefined) return toByteString(JSON.parse(`"\\${units}"`) as string)
    if (point !== undefined) return toByteString(String.fromCodePoint(parseInt(point, 16)))
    const control = CONTROL_ESCAPES.get(other!)
    return control === undefined ? other! : String.fromCharCode(control)
  }
  return Buffer.from(toByteString(body).replaceAll(ESCAPE, replace), 'latin1')
}

function escapeCharacter(character: string): string {
  return (
    WRITTEN_ESCAPES.get(character) ?? `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`
  )
}

export function quoteString(content: Buffer | string): string {
  if (typeof content !== 'string' && !isUtf8(content))
    return `"${content.toString('latin1').replaceAll(/[^ -~]|["\\]/g, escapeCharacter)}"`
  return `"${content.toString().replaceAll(/[\0-\x1f\x7f"\\]/g, escapeCharacter)}"`
}

/** Reads a decimal, octal or hexadecimal integer. */
export function readInteger(text: string): bigint | undefined {
  const match = /^(-?)(?:0([0-7]{1,30})|(0x[\da-f]{1,30}|0|[1-9]\d{0,30}))$/i.exec(text)
  if (match === null) return undefined
  const magnitude = BigInt(match[3] ?? `0o${match[2]}`)
  return match[1] === '' ? magnitude : -magnitude
}

/** Truncates an integer to the bits and the sign of a scalar type. */
export function fitInteger(type: string, value: bigint): bigint {
  const bits = type.endsWith('64') ? 64 : 32
  return /^[uf]/.test(type) ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value)
}

/** Reads an integer if it fits the given scalar type. */
export function readIntegerOfType(type: string, text: string): bigint | undefined {
  const value = readInteger(text)
  return value !== undefined && fitInteger(type, value) === value ? value : undefined
}

export function readReal(text: string): number | undefined {
  if (/^-?inf(?:inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity
  if (/^-?nan$/i.test(text)) return NaN
  const integer = readInteger(text)
  if (integer !== undefined && integer !== 0n) return Number(integer)
  return /^-?[\d.]/.test(text) && !Number.isNaN(Number(text)) ? Number(text) : undefined
}

/** Writes the shortest text that gives the same `float` or `double`. */
export function writeReal(type: string, value: number): string {
  const rounded = type === 'float' ? Math.fround(value) : value
  if (Number.isNaN(rounded)) return 'nan'
  if (!Number.isFinite(rounded)) return rounded < 0 ? '-inf' : 'inf'
  if (Object.is(rounded, -0)) return '-0'
  return String(type === 'float' ? shortenFloat(rounded) : rounded)
}

/** Returns a field's default as a descriptor's `default_value`, or undefined if it does not fit the field's type. */
export function writeDefault({ type, target }: Field, value: OptionValue): Buffer | undefined {
  if (value.kind === 'string') {
    if (type === 'string') return isUtf8(value.bytes) ? value.bytes : undefined
    if (type !== 'bytes') return undefined
    return Buffer.from(value.bytes.toString('latin1').replaceAll(/[^ -~]|["'\\]/g, escapeCharacter))
  }
  const text = literalOf(value)
  if (text === undefined || target?.kind === 'message' || type === 'string' || type === 'bytes')
    return undefined
  let written: string | undefined
  if (target !== undefined) written = target.values.find(({ name }) => name === text)?.name
  else if (type === 'bool') written = text === 'true' || text === 'false' ? text : undefined
  else if (type === 'float' || type === 'double') {
    const real = readReal(text)
    written = real === undefined ? undefined : writeReal(type, real)
  } else written = readIntegerOfType(type, text)?.toString()
  return written === undefined ? undefined : Buffer.from(written)
}

/** A 64-bit integer is a bigint, and an enum value is its number. */
export type Scalar = boolean | number | bigint | string | Buffer

/** Returns the value of an unset scalar or enum field that has no `default` option. */
export function zeroOf({ type, target }: Field): Scalar {
  if (target?.kind === 'enum') return isOpen(target) ? 0 : (target.values[0]?.number ?? 0)
  if (type === 'string') return ''
  if (type === 'bytes') return Buffer.alloc(0)
  if (type === 'bool') return false
  return type.endsWith('64') ? 0n : 0
}

/** Reads a descriptor's `default_value`. */
export function readDefault(type: string, bytes: Buffer): OptionValue {
  if (type === 'string') return { kind: 'string', bytes }
  if (type === 'bytes') return { kind: 'string', bytes: unescapeString(bytes.toString()) }
  return { kind: 'literal', text: bytes.toString() }
}
