/**
 * Writes a JSON schema as Confluent's registry stores it, which is how Jackson writes it. This works on the text,
 * because a JavaScript object would move members with names such as "404" to its front.
 */
import { findJsonEnd } from '@samsa/serde'
import { InvalidSchemaError } from '../parsed-schema.ts'

const EXPONENT_MAX = 999_999_999

/** Removes the white space from valid JSON. Of members with equal names, the last value is kept at the first position. */
export function writeStoredText(text: string, order: 'original' | 'sorted'): string {
  let at = 0
  const peek = (): string => {
    while (text.charCodeAt(at) <= 0x20) at++
    return text.charAt(at)
  }
  const readScalar = (): string => {
    peek()
    const start = at
    at = findJsonEnd(text, at)
    return text.slice(start, at)
  }
  const hasNext = (close: string): boolean => {
    if (peek() === ',') at++
    if (peek() !== close) return true
    at++
    return false
  }
  const writeValue = (): string => {
    const first = peek()
    if (first === '"') return writeString(JSON.parse(readScalar()) as string)
    if (first !== '[' && first !== '{')
      return 'tfn'.includes(first) ? readScalar() : writeNumber(readScalar())
    at++
    if (first === '[') {
      const items: string[] = []
      while (hasNext(']')) items.push(writeValue())
      return `[${items.join(',')}]`
    }
    const members = new Map<string, string>()
    while (hasNext('}')) {
      const name = JSON.parse(readScalar()) as string
      at = text.indexOf(':', at) + 1
      members.set(name, writeValue())
    }
    const names = order === 'sorted' ? [...members.keys()].sort() : [...members.keys()]
    return `{${names.map((name) => `${writeString(name)}:${members.get(name)}`).join(',')}}`
  }
  return writeValue()
}

/** Jackson writes the hexadecimal digits of an escape in upper case. */
function writeString(value: string): string {
  return JSON.stringify(value).replaceAll(/\\(?:u(.{4})|.)/g, (escape, digits?: string) =>
    digits === undefined ? escape : `\\u${digits.toUpperCase()}`,
  )
}

/** Writes a number as Java's BigDecimal does: `1.50` keeps its zero, and `1e3` becomes `1E+3`. */
function writeNumber(text: string): string {
  const match = /^(-?)(0|[1-9]\d*)(?:\.(\d+))?(?:e([+-]?\d+))?$/i.exec(text)
  const [, minus, whole, fraction = '', power = '0'] = match ?? []
  const digits = `${whole}${fraction}`.replace(/^0+(?=\d)/, '')
  const scale = fraction.length - Number(power)
  const exponent = digits.length - 1 - scale
  if (match === null || Math.abs(exponent) > EXPONENT_MAX) {
    const problem = match === null ? 'begins with a zero' : 'has too large an exponent'
    throw new InvalidSchemaError(`invalid JSON: the number ${text.slice(0, 40)} ${problem}`)
  }
  const sign = digits === '0' ? '' : minus
  if (scale === 0) return `${sign}${digits}`
  if (scale > 0 && exponent >= -6) {
    const padded = digits.padStart(scale + 1, '0')
    return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`
  }
  const rest = digits.length > 1 ? `.${digits.slice(1)}` : ''
  return `${sign}${digits[0]}${rest}E${exponent < 0 ? '' : '+'}${exponent}`
}
