import { shareClass } from './shared-class.ts'

export type SchemaType =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'boolean'
  | 'string'
  | 'bytes'
  | 'array'
  | 'map'
  | 'struct'

interface SchemaBase {
  readonly isOptional: boolean
  /** A logical type such as `org.apache.kafka.connect.data.Decimal`, or the name of a struct. */
  readonly name?: string | undefined
  readonly version?: number | undefined
  readonly doc?: string | undefined
  readonly parameters?: Readonly<Record<string, string>> | undefined
  readonly defaultValue?: Value | undefined
}

export interface PrimitiveSchema extends SchemaBase {
  readonly type: Exclude<SchemaType, 'array' | 'map' | 'struct'>
}

export interface ArraySchema extends SchemaBase {
  readonly type: 'array'
  readonly items: Schema
}

export interface MapSchema extends SchemaBase {
  readonly type: 'map'
  readonly keys: Schema
  readonly values: Schema
}

export interface StructSchema extends SchemaBase {
  readonly type: 'struct'
  readonly fields: readonly Field[]
}

export interface Field {
  readonly name: string
  readonly schema: Schema
}

/**
 * A schema of Kafka Connect's data model. Schemas are immutable. Converters, transforms and sinks cache their work
 * by a schema's identity, so create a schema once and use it for many records.
 */
export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema

/**
 * A value of Kafka Connect's data model.
 *
 * - `int64` is a number, or a bigint where a number would lose digits. Code that reads values must accept both.
 * - `struct` is a plain object, and so is a JSON object without a schema. A `map` is a `Map`.
 * - The logical type Decimal is a `Decimal`. Date, Time and Timestamp are numbers: days since 1970, milliseconds
 *   since midnight, and milliseconds since 1970. Only a time without a schema is a `Date`.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Decimal
  | Date
  | readonly Value[]
  | ReadonlyMap<Value, Value>
  | Struct

/** A struct's values by field name. A missing field has its schema's default or null; an explicit null stays null. */
export interface Struct {
  readonly [field: string]: Value | undefined
}

/** An exact decimal number: `unscaled` × 10^−`scale`. */
export class Decimal {
  static {
    shareClass(this, 'Decimal')
  }

  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Parses text such as `-12.50` or `1e-3`. Throws `RangeError` if it is not a decimal number. */
  static parse(text: string): Decimal {
    const [, sign, whole = '', fraction = '', exponent = '0'] = DECIMAL_TEXT.exec(text) ?? []
    if (whole + fraction === '')
      throw new RangeError(`'${text.slice(0, 40)}' is not a decimal number.`)
    return new Decimal(BigInt(sign + whole + fraction), fraction.length - Number(exponent))
  }

  /** Reads an unscaled value in big-endian two's complement, as Connect and Avro store it. */
  static fromBytes(bytes: Uint8Array, scale: number): Decimal {
    const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex')
    return new Decimal(BigInt.asIntN(bytes.length * 8, BigInt(`0x0${hex}`)), scale)
  }

  /** Returns the unscaled value in big-endian two's complement, in as few bytes as possible. */
  toBytes(): Uint8Array {
    const magnitude = this.unscaled < 0n ? ~this.unscaled : this.unscaled
    const length = (magnitude.toString(2).length >> 3) + 1
    const hex = BigInt.asUintN(length * 8, this.unscaled).toString(16)
    return Buffer.from(hex.padStart(length * 2, '0'), 'hex')
  }

  /** Returns the same number with another scale. Throws `RangeError` if that would drop digits. */
  withScale(scale: number): Decimal {
    if (scale === this.scale) return this
    const factor = 10n ** BigInt(Math.abs(scale - this.scale))
    if (scale > this.scale) return new Decimal(this.unscaled * factor, scale)
    if (this.unscaled % factor === 0n) return new Decimal(this.unscaled / factor, scale)
    throw new RangeError(`${this.toString()} does not fit a scale of ${scale}.`)
  }

  /** Formats the decimal in plain notation, without an exponent. */
  toString(): string {
    if (this.scale <= 0) return this.withScale(0).unscaled.toString()
    const isNegative = this.unscaled < 0n
    const digits = (isNegative ? -this.unscaled : this.unscaled)
      .toString()
      .padStart(this.scale + 1, '0')
    return `${isNegative ? '-' : ''}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`
  }
}

/** The exponent has at most four digits, so that a short text cannot stand for a huge number. */
const DECIMAL_TEXT = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,4}))?$/

/** The schema names of Connect's logical types. */
export const logicalTypes = {
  decimal: 'org.apache.kafka.connect.data.Decimal',
  date: 'org.apache.kafka.connect.data.Date',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const

/** Whether a value is a struct, or a JSON object without a schema. */
export function isStruct(value: Value | undefined): value is Struct {
  if (typeof value !== 'object' || value === null) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

/** Reads a field whose name comes from outside, and so may be `constructor` or `__proto__`. */
export function getField(struct: Struct, name: string): Value | undefined {
  return Object.hasOwn(struct, name) ? struct[name] : undefined
}

/** Sets a field whose name comes from outside, and so may be `__proto__`. */
export function setField(
  struct: Record<string, Value | undefined>,
  name: string,
  value: Value,
): void {
  if (name !== '__proto__') struct[name] = value
  else
    Object.defineProperty(struct, name, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    })
}
