/** Removes the whitespace from JSON without changing its numbers. */
import { isUtf8 } from 'node:buffer'
import { DEPTH_MAX, type Json, JsonNumber, parseJson, stringifyJson } from './json.ts'
import { SerdeError, translateErrors } from './serde-error.ts'

/**
 * Finds every number in an array or object that `parseJson` keeps as text or that a double would print differently, and
 * some text that only looks like one.
 */
const REWRITTEN_NUMBER =
  /[:,[][ \t\r\n]*(?:[-\d][\d.]{15}|-?\d(?:[\d.]*[eE]|\d*\.(?:\d*0(?!\d)|0{6})))/

/** Returns the value with its compact text, which has each key once and only the escapes that it needs. */
export function parseAndCompact(text: string): { readonly value: Json; readonly compact: string } {
  return translateErrors('record', 'Invalid JSON', () => {
    const value = parseJson(text)
    const compact =
      typeof value !== 'object' || value instanceof JsonNumber || REWRITTEN_NUMBER.test(text)
        ? stringifyJson(parseJson(text, keepText))
        : JSON.stringify(value)
    return { value, compact }
  })
}

/** `parseJson` accepts leading zeros, which other parsers reject. */
function keepText(digits: string): JsonNumber {
  return new JsonNumber(digits.replace(/^(-?)0+(?=\d)/, '$1'))
}

/** Returns a record's JSON as one line. Serializers mostly write it that way, and then it is returned as it is. */
export function compactJson(payload: Buffer): Buffer {
  if (!isUtf8(payload)) throw new SerdeError('record', 'Invalid JSON: it is not UTF-8.')
  if (skipValue(payload, 0, 0) === payload.length) return payload
  return Buffer.from(parseAndCompact(payload.toString()).compact)
}

/** The position that the functions below return for text that is invalid or not compact. No byte is found there. */
const REJECTED = 2 ** 30 - 1
const QUOTE = 0x22
const WORDS = ['true', 'false', 'null'].map((word) => Buffer.from(word))
const KEPT_ESCAPES = new Set<number | undefined>(Buffer.from('"\\bfnrt'))

function skipValue(bytes: Buffer, start: number, depth: number): number {
  if (start >= bytes.length || depth > DEPTH_MAX) return REJECTED
  const first = bytes[start]!
  if (first === QUOTE) return skipString(bytes, start)
  if (first <= 0x39) return skipNumber(bytes, start)
  if (first !== 0x7b && first !== 0x5b) return skipWord(bytes, start)
  // In ASCII, each closing bracket comes two after its opening one.
  const closing = first + 2
  if (bytes[start + 1] === closing) return start + 2
  let at = start
  do {
    if (first === 0x7b) {
      at = bytes[at + 1] === QUOTE ? skipString(bytes, at + 1) : REJECTED
      if (bytes[at] !== 0x3a) return REJECTED
    }
    at = skipValue(bytes, at + 1, depth + 1)
  } while (bytes[at] === 0x2c)
  return bytes[at] === closing ? at + 1 : REJECTED
}

function skipString(bytes: Buffer, start: number): number {
  const { length } = bytes
  for (let at = start + 1; at < length; at++) {
    const code = bytes[at]!
    if (code === QUOTE) return at + 1
    if (code < 0x20 || (code === 0x5c && !KEPT_ESCAPES.has(bytes[++at]))) break
  }
  return REJECTED
}

function skipNumber(bytes: Buffer, start: number): number {
  const whole = bytes[start] === 0x2d ? start + 1 : start
  let at = bytes[whole] === 0x30 ? whole + 1 : skipDigits(bytes, whole)
  if (bytes[at] === 0x2e) at = skipDigits(bytes, at + 1)
  if (bytes[at] !== 0x45 && bytes[at] !== 0x65) return at
  return skipDigits(bytes, bytes[at + 1] === 0x2b || bytes[at + 1] === 0x2d ? at + 2 : at + 1)
}

function skipDigits(bytes: Buffer, start: number): number {
  let at = start
  while (at < bytes.length && bytes[at]! >= 0x30 && bytes[at]! <= 0x39) at++
  return at > start ? at : REJECTED
}

function skipWord(bytes: Buffer, start: number): number {
  for (const word of WORDS) {
    let length = 0
    while (length < word.length && bytes[start + length] === word[length]) length++
    if (length === word.length) return start + length
  }
  return REJECTED
}
