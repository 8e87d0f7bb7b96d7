// Parsers for PostgreSQL's text output, with the session settings of `Connection`.
import type { Value } from '@samsa/connect/api'
import { countDays } from '../cdc/modes.ts'

function readDigits(text: string, start: number, end: number): number {
  let value = 0
  for (let at = start; at < end; at++) value = value * 10 + text.charCodeAt(at) - 48
  return value
}

export function parseInt64(text: string): number | bigint {
  const value = Number(text)
  return Number.isSafeInteger(value) ? value : BigInt(text)
}

/** Returns the days since 1970 of a date or timestamp. */
export function parseDays(text: string): number {
  const dash = text.indexOf('-')
  const year = readDigits(text, 0, dash)
  return countDays(
    text.endsWith('BC') ? 1 - year : year,
    readDigits(text, dash + 1, dash + 3),
    readDigits(text, dash + 4, dash + 6),
  )
}

/** Parses the `hh:mm:ss` at index `start` of a text to seconds since midnight. */
export function parseClock(text: string, start: number): number {
  return (
    readDigits(text, start, start + 2) * 3600 +
    readDigits(text, start + 3, start + 5) * 60 +
    readDigits(text, start + 6, start + 8)
  )
}

/** Returns the whole seconds since 1970 of a timestamp in UTC. */
export function parseSeconds(text: string): number {
  return parseDays(text) * 86_400 + parseClock(text, text.indexOf(' ') + 1)
}

/** Returns the fractional seconds of a time or timestamp, in microseconds. */
export function parseMicros(text: string): number {
  const point = text.indexOf('.')
  let micros = 0
  for (let at = point + 1, unit = 100_000; point >= 0 && at < text.length; at++, unit /= 10) {
    const digit = text.charCodeAt(at) - 48
    if (digit < 0 || digit > 9) break
    micros += digit * unit
  }
  return micros
}

/** Returns the seconds since midnight in UTC of a time with a zone. */
export function parseZonedClock(text: string): number {
  const [, sign, hours, minutes = 0, seconds = 0] = /([+-])(\d\d)(?::(\d\d))?(?::(\d\d))?$/.exec(
    text,
  )!
  const offset =
    (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * (sign === '-' ? -1 : 1)
  return (parseClock(text, 0) - offset + 86_400) % 86_400
}

/** Parses a PostgreSQL interval in ISO 8601 to years, months, days, hours, minutes and seconds. */
export function parseInterval(text: string): number[] {
  const parts =
    /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/.exec(
      text,
    )
  if (parts === null) throw new RangeError('the interval is infinite, and needs a text column')
  return parts.slice(1).map((part: string | undefined) => Number(part ?? 0))
}

/** Returns a bit string as a little-endian number in as few bytes as possible. */
export function parseBits(text: string): Uint8Array {
  const first = text.indexOf('1')
  const bytes = new Uint8Array(first < 0 ? 0 : Math.ceil((text.length - first) / 8))
  for (let index = 0, end = text.length; index < bytes.length; index++, end -= 8)
    bytes[index] = Number.parseInt(text.slice(Math.max(0, end - 8), end), 2)
  return bytes
}

export function parseArray(
  text: string,
  delimiter: string,
  parse: (text: string) => Value,
): Value[] {
  const values: Value[] = []
  // Parsing starts at the brace, because PostgreSQL prints an array's bounds first if they are unusual: `[0:1]={a,b}`.
  for (let at = text.indexOf('{') + 1; at < text.length - 1; at++) {
    if (text[at] === '{')
      throw new RangeError('the array has more than one dimension, and needs a JSON or text column')
    if (text[at] === '"') {
      const end = findClosingQuote(text, at)
      values.push(parse(unescape(text.slice(at + 1, end))))
      at = end + 1
    } else {
      const next = text.indexOf(delimiter, at)
      const word = text.slice(at, next)
      values.push(word === 'NULL' ? null : parse(word))
      at += word.length
    }
  }
  return values
}

export function parseHstore(text: string): Map<string, string | null> {
  const entries = new Map<string, string | null>()
  for (let at = 0; at < text.length;) {
    const keyEnd = findClosingQuote(text, at)
    const start = keyEnd + '"=>'.length
    const end = text[start] === '"' ? findClosingQuote(text, start) : start + 'NUL'.length
    entries.set(
      unescape(text.slice(at + 1, keyEnd)),
      text[start] === '"' ? unescape(text.slice(start + 1, end)) : null,
    )
    at = end + '", '.length
  }
  return entries
}

function findClosingQuote(text: string, opening: number): number {
  let at = opening + 1
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at
}

function unescape(text: string): string {
  return text.includes('\\') ? text.replaceAll(/\\(.)/gs, '$1') : text
}

/** Extracts all numbers from PostgreSQL's text for a geometric value or a vector. */
export function parseNumbers(text: string): number[] {
  return (text.match(/[^()[\]{}<>,:/]+/g) ?? []).map(Number)
}
