/** Exact arithmetic on JSON numbers, because doubles cannot tell the limits of 64-bit integers from their neighbors. */
import { type Json, numberTextOf } from '../json.ts'

/** The number `sign * digits * 10 ** exponent`. The digits neither begin nor end with 0, so zero has none. */
export interface Decimal {
  readonly sign: -1 | 0 | 1
  readonly digits: string
  readonly exponent: number
  /** The number as it was written. */
  readonly text: string
  /** The nearest double. */
  readonly double: number
}

/** Returns undefined if the value is not a number. */
export function toDecimal(value: Json | undefined): Decimal | undefined {
  const text = numberTextOf(value)
  const match = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text ?? '')
  if (text === undefined || match === null) return undefined
  const [, minus, whole, fraction = '', power = '0'] = match
  const padded = `${whole}${fraction}`.replace(/^0+/, '')
  let end = padded.length
  while (padded[end - 1] === '0') end--
  if (end === 0) return { sign: 0, digits: '', exponent: 0, text, double: 0 }
  const exponent = Number(power) - fraction.length + padded.length - end
  return {
    sign: minus === '' ? 1 : -1,
    digits: padded.slice(0, end),
    exponent,
    text,
    double: Number(text),
  }
}

/** Returns a negative number if `a` is less than `b`, a positive one if it is greater, and otherwise zero. */
export function compareDecimals(a: Decimal, b: Decimal): number {
  if (a.sign !== b.sign) return a.sign - b.sign
  const magnitude = a.digits.length + a.exponent - (b.digits.length + b.exponent)
  if (magnitude !== 0) return a.sign * magnitude
  if (a.digits === b.digits) return 0
  return a.digits > b.digits ? a.sign : -a.sign
}

export function isMultipleOf(value: Decimal, divisor: Decimal): boolean {
  if (value.sign === 0) return true
  if (divisor.sign === 0 || value.exponent < divisor.exponent) return false
  // A divisor has fewer than four factors of 2 or 5 per digit, so further powers of ten cannot change the result.
  const shift = Math.min(value.exponent - divisor.exponent, 4 * divisor.digits.length)
  return (BigInt(value.digits) * 10n ** BigInt(shift)) % BigInt(divisor.digits) === 0n
}
