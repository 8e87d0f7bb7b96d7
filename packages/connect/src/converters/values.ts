import { toBuffer } from '@samsa/base'
import {
  DataError,
  Decimal,
  isStruct,
  logicalTypes,
  type Schema,
  type Value,
} from '../api/index.ts'

export const DAY_MS = 86_400_000

/** `replace.null.with.default` defaults to false, because Apache's default of true turns explicit nulls into data. */
export const replaceNullKeys = {
  'replace.null.with.default': {
    type: 'boolean',
    default: false,
    about: "Whether a null in an optional field becomes the field's default value.",
  },
} as const

export function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value)
}

export function isMap(value: Value | undefined): value is ReadonlyMap<Value, Value> {
  return value instanceof Map
}

/** Names the type of a value for an error message, which must not contain the value itself. */
export function describeType(value: unknown): string {
  if (value === null || value === undefined) return 'null'
  if (typeof value === 'number' || typeof value === 'bigint') return 'a number'
  if (typeof value !== 'object') return `a ${typeof value}`
  if (value instanceof Uint8Array) return 'bytes'
  if (value instanceof Decimal) return 'a decimal'
  if (value instanceof Date) return 'a date'
  if (Array.isArray(value)) return 'an array'
  return value instanceof Map ? 'a map' : 'an object'
}

/** Throws `DataError` for a value that does not match its schema. `path` is the field's dotted name, if any. */
export function failMismatch(schema: Schema, path: string, value: unknown): never {
  const where = path === '' ? '' : ` in field ${path}`
  if (value === null || value === undefined)
    throw new DataError(`Invalid null value for required ${schema.type.toUpperCase()}${where}.`)
  const expected = schema.name === logicalTypes.decimal ? 'Decimal' : schema.type.toUpperCase()
  throw new DataError(`Invalid value for ${expected}${where}: found ${describeType(value)}.`)
}

export function joinPath(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`
}

/** Applies a schema's default to a missing value, and to null if the schema is required or `replacesNull` is set. */
export function applyDefault(
  value: Value | undefined,
  schema: Schema,
  replacesNull: boolean,
): Value {
  if (value !== null && value !== undefined) return value
  const keepsNull = value === null && schema.isOptional && !replacesNull
  return keepsNull ? null : (schema.defaultValue ?? null)
}

export const integerBits = { int8: 8, int16: 16, int32: 32, int64: 64 } as const

export function fitsInteger(value: unknown, bits: number): value is number | bigint {
  if (typeof value === 'bigint') return BigInt.asIntN(bits, value) === value
  if (bits === 64) return Number.isSafeInteger(value)
  const shift = 32 - bits
  return typeof value === 'number' && (value << shift) >> shift === value
}

/** Limits a decimal's scale, so that a short record cannot encode a huge number. PostgreSQL's maximum is 16,383. */
const SCALE_MAX = 20_000

export function isValidScale(scale: number): boolean {
  return Number.isInteger(scale) && Math.abs(scale) <= SCALE_MAX
}

export function scaleOf(schema: Schema): number {
  const scale = Number(schema.parameters?.['scale'])
  if (isValidScale(scale)) return scale
  throw new DataError(`A Decimal schema needs a "scale" parameter of at most ${SCALE_MAX}.`)
}

/** Returns a Decimal's bytes at the scale of its schema. */
export function encodeDecimal(value: Decimal, scale: number, path: string): Buffer {
  try {
    return toBuffer(value.withScale(scale).toBytes())
  } catch {
    const where = path === '' ? '' : ` in field ${path}`
    throw new DataError(`The decimal${where} has more than the ${scale} places of its schema.`)
  }
}

/** Returns the milliseconds since 1970 of a Date, Time or Timestamp, and undefined for another value. */
export function timeMsOf(value: Value, schema: Schema | undefined): number | undefined {
  if (value instanceof Date) return value.getTime()
  if (typeof value !== 'number' && typeof value !== 'bigint') return undefined
  if (schema?.name === logicalTypes.date) return Number(value) * DAY_MS
  const isTime = schema?.name === logicalTypes.time || schema?.name === logicalTypes.timestamp
  return isTime ? Number(value) : undefined
}

/** Lists the entries of a map, which a plug-in may also give as a plain object. */
export function entriesOf(value: Value): (readonly [Value, Value])[] | undefined {
  if (isMap(value)) return [...value]
  if (!isStruct(value)) return undefined
  return Object.entries(value).map(([key, member]) => [key, member ?? null])
}

/** Remembers a function's result for each schema, for as long as the schema is in use. */
export function cacheBySchema<Key extends object, Result>(
  compute: (schema: Key) => Result,
): (schema: Key) => Result {
  const results = new WeakMap<Key, Result>()
  return (schema) => {
    let result = results.get(schema)
    if (result === undefined) results.set(schema, (result = compute(schema)))
    return result
  }
}
