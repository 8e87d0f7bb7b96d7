// Databases round a number to fit its column without an error, even in strict mode, so this file checks the digits.
import { Decimal, type Schema } from '@samsa/connect/api'
import { shortenFloat } from '@samsa/serde'
import type { Parameter } from '../database/session.ts'
import type { Binder, BoundColumn } from './bound-column.ts'

const INTEGER_TYPE = /^((tiny|small|medium|big)?int([248]|eger)?|year|boolean)$/
const DECIMAL_TYPE = /^(numeric|decimal)$/
const SINGLE_TYPE = /^(float4?|real)$/
const DOUBLE_TYPE = /^(float8|double)$/
/** The strings that Debezium writes for NaN and infinity with `decimal.handling.mode=string`. */
const SPECIAL_TEXTS: ReadonlyMap<unknown, number> = new Map([
  ['NAN', NaN],
  ['POSITIVE_INFINITY', Infinity],
  ['NEGATIVE_INFINITY', -Infinity],
])

type Numeric = number | bigint | Decimal

export function isNumberType(type: string): boolean {
  return [INTEGER_TYPE, DECIMAL_TYPE, SINGLE_TYPE, DOUBLE_TYPE].some((each) => each.test(type))
}

/** Whether `float`, the result of converting `exact` to floating point, still prints as the same decimal number. */
export function keepsDigits(float: number, exact: Numeric): boolean {
  if (typeof exact === 'number' || !Number.isFinite(float)) return float === exact
  const [a, b] = [toDecimal(float), toDecimal(exact)]
  const scale = Math.max(a.scale, b.scale)
  return a.withScale(scale).unscaled === b.withScale(scale).unscaled
}

function toDecimal(value: Numeric): Decimal {
  return value instanceof Decimal ? value : Decimal.parse(String(value))
}

/** Converts values for a numeric column. A key must not be sent as text, which MySQL compares as floating point. */
export function bindNumber(column: BoundColumn, schema: Schema): Binder {
  const { dialect, type } = column
  const fit =
    SINGLE_TYPE.test(type) || DOUBLE_TYPE.test(type) ? fitFloat(column) : fitDigits(column)
  return (given) => {
    if (given instanceof Uint8Array) return given
    if (typeof given === 'boolean') return Number(given)
    let value = SPECIAL_TEXTS.get(given) ?? (given as Numeric | string)
    // Text such as `inf` or `0x1F` is passed on unchanged, because PostgreSQL can parse it as a number.
    if (typeof value === 'string' && dialect === 'postgres' && /[^\s\d.e+-]/i.test(value))
      return value
    if (typeof value === 'string') value = Decimal.parse(value.trim())
    if (typeof value !== 'number') return fit(value)
    if (Number.isFinite(value)) return fit(schema.type === 'float32' ? shortenFloat(value) : value)
    if (dialect === 'postgres') return value
    throw new RangeError(`MySQL and MariaDB cannot store ${value} as a number`)
  }
}

function fitFloat(column: BoundColumn): (value: Numeric) => Parameter {
  const isSingle = SINGLE_TYPE.test(column.type)
  // MySQL's FLOAT(M,D) and DOUBLE(M,D) round to D decimal places, so their values are also checked like decimals.
  const checkPlaces = column.scale === undefined ? undefined : fitDigits(column)
  return (value) => {
    const double = typeof value === 'number' ? value : Number(value.toString())
    const stored = isSingle ? Math.fround(double) : double
    if (!Number.isFinite(stored)) throw new RangeError('the number is out of range')
    checkPlaces?.(value)
    if (!keepsDigits(stored, value) && !(isSingle && keepsDigits(shortenFloat(stored), value)))
      column.reportChange(`the type ${column.type} has too few digits`)
    return stored
  }
}

function fitDigits(column: BoundColumn): (value: Numeric) => Parameter {
  const isInteger = column.type === 'bit' || INTEGER_TYPE.test(column.type)
  const scale = isInteger ? 0 : column.scale
  if (scale === undefined) return (value) => value
  const limit = isInteger ? undefined : 10n ** BigInt(column.size!)
  return (value) => {
    if (isInteger && (typeof value === 'bigint' || Number.isSafeInteger(value))) return value
    const decimal = toDecimal(value)
    const factor = 10n ** BigInt(Math.abs(decimal.scale - scale))
    const unscaled = decimal.scale > scale ? decimal.unscaled / factor : decimal.unscaled * factor
    if (limit !== undefined && (unscaled >= limit || unscaled <= -limit))
      throw new RangeError(`the number is out of range for ${column.type}(${column.size},${scale})`)
    if (decimal.scale <= scale || unscaled * factor === decimal.unscaled)
      return new Decimal(unscaled, scale)
    column.reportChange(`the column rounds to ${scale} decimal places`)
    return value
  }
}
