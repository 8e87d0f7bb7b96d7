// Finds the values at a path in JSON bytes without parsing the document, so that numbers keep their digits and a scan
// allocates nothing. It does not validate: bytes that are not JSON have no values, and a truncated document has those
// before the cut. Every function returns a position that is not before its argument, so each byte is read at most twice.
import { BACKSLASH, compareRange, hasBackslash, unescapeRange } from './bytes.ts'
import type { PathStep } from './syntax.ts'

/** `text` is a string without its quotes and escapes, and `word` is a number, `true` or `false`. */
export type ValueKind = 'text' | 'word' | 'null' | 'container'
export type ValueTest = (kind: ValueKind, bytes: Uint8Array, start: number, end: number) => boolean

const QUOTE = 0x22
const COMMA = 0x2c
const COLON = 0x3a
const OPEN_ARRAY = 0x5b
const CLOSE_ARRAY = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
/** Returned in place of a position. */
const MATCHED = -1
const DEPTH_MAX = 200

function skipSpace(bytes: Uint8Array, start: number): number {
  let at = start
  while (bytes[at]! <= 0x20) at++
  return at
}

/** Returns the position after the closing quote, which is beyond the end if there is none. */
function skipString(bytes: Uint8Array, start: number): number {
  const { length } = bytes
  for (let at = start + 1; at < length; at++) {
    const byte = bytes[at]!
    if (byte > BACKSLASH) continue
    if (byte === QUOTE) return at + 1
    if (byte === BACKSLASH) at++
  }
  return length + 1
}

function skipValue(bytes: Uint8Array, start: number): number {
  const { length } = bytes
  const first = bytes[start]
  if (first === QUOTE) return skipString(bytes, start)
  let at = start
  if (first !== OPEN_OBJECT && first !== OPEN_ARRAY) {
    for (; at < length; at++) {
      const byte = bytes[at]!
      if (byte <= 0x20 || byte === COMMA || byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) break
    }
    // A word that the end of the bytes cuts off could be the start of a longer number.
    return at < length ? at : length + 1
  }
  return skipContainer(bytes, start)
}

function skipContainer(bytes: Uint8Array, start: number): number {
  const { length } = bytes
  for (let at = start, depth = 0; at < length;) {
    const byte = bytes[at]!
    if (byte === QUOTE) at = skipString(bytes, at)
    else {
      at++
      if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) depth++
      else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && --depth === 0) return at
    }
  }
  return length + 1
}

/** Tests the JSON string that begins with the quote at `start` and ends with the quote before `end`. */
function testString(test: ValueTest, bytes: Uint8Array, start: number, end: number): boolean {
  if (!hasBackslash(bytes, start + 1, end - 1)) return test('text', bytes, start + 1, end - 1)
  const text = unescapeRange(bytes, start + 1, end - 1)
  return test('text', text, 0, text.length)
}

/** Tests bytes that are a single JSON string, such as a decoded Avro key, by the text between the quotes. */
export function testWholeString(test: ValueTest, bytes: Uint8Array): boolean {
  const { length } = bytes
  const isString = length > 0 && bytes[0] === QUOTE && skipString(bytes, 0) === length
  return isString && testString(test, bytes, 0, length)
}

/** Tests whether any value at a path passes a test. An array on the path stands for each of its elements. */
export class PathScanner {
  readonly #steps: readonly (Uint8Array | number | null)[]
  readonly #test: ValueTest

  constructor(path: readonly PathStep[], test: ValueTest) {
    this.#steps = path.map((step) => (typeof step === 'string' ? Buffer.from(step) : step))
    this.#test = test
  }

  matches(bytes: Uint8Array): boolean {
    const hasByteOrderMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf
    const start = skipSpace(bytes, hasByteOrderMark ? 3 : 0)
    const first = bytes[start]
    if (first !== OPEN_OBJECT && first !== OPEN_ARRAY) return false
    return this.#scanValue(bytes, start, 0, 0) === MATCHED
  }

  /** Returns `MATCHED`, or the position after the value. `step` is the number of path steps that lead to the value. */
  #scanValue(bytes: Uint8Array, start: number, step: number, depth: number): number {
    const first = bytes[start]
    const isLeaf = step === this.#steps.length
    if (first === OPEN_ARRAY && depth < DEPTH_MAX) {
      // The array itself is passed without content, which only `exists` accepts.
      if (isLeaf && this.#test('container', bytes, start, start)) return MATCHED
      return this.#scanArray(bytes, start, step, depth + 1)
    }
    if (isLeaf) return this.#scanLeaf(bytes, start)
    const name = this.#steps[step]!
    if (first !== OPEN_OBJECT || typeof name === 'number') return skipValue(bytes, start)
    return this.#scanObject(bytes, start, name, step, depth + 1)
  }

  #scanLeaf(bytes: Uint8Array, start: number): number {
    const end = skipValue(bytes, start)
    if (end === start || end > bytes.length) return end
    const first = bytes[start]
    if (first === QUOTE) return testString(this.#test, bytes, start, end) ? MATCHED : end
    const isContainer = first === OPEN_OBJECT || first === OPEN_ARRAY
    const kind = isContainer ? 'container' : first === 0x6e ? 'null' : 'word'
    return this.#test(kind, bytes, start, end) ? MATCHED : end
  }

  #scanArray(bytes: Uint8Array, start: number, step: number, depth: number): number {
    const wanted = step < this.#steps.length ? this.#steps[step] : undefined
    const next = wanted === null || typeof wanted === 'number' ? step + 1 : step
    for (let at = start, index = 0; ; index++) {
      at = skipSpace(bytes, at + 1)
      const isSkipped = typeof wanted === 'number' && wanted !== index
      at = isSkipped ? skipValue(bytes, at) : this.#scanValue(bytes, at, next, depth)
      if (at === MATCHED) return MATCHED
      at = skipSpace(bytes, at)
      if (bytes[at] !== COMMA) return bytes[at] === CLOSE_ARRAY ? at + 1 : bytes.length
    }
  }

  #scanObject(
    bytes: Uint8Array,
    start: number,
    name: Uint8Array | null,
    step: number,
    depth: number,
  ): number {
    let at = start
    do {
      at = skipSpace(bytes, at + 1)
      if (bytes[at] !== QUOTE) break
      const nameEnd = skipString(bytes, at)
      const colon = skipSpace(bytes, nameEnd)
      if (bytes[colon] !== COLON) return bytes.length
      const isWanted = name === null || isName(bytes, at + 1, nameEnd - 1, name)
      at = skipSpace(bytes, colon + 1)
      at = isWanted ? this.#scanValue(bytes, at, step + 1, depth) : skipValue(bytes, at)
      if (at === MATCHED) return MATCHED
      at = skipSpace(bytes, at)
    } while (bytes[at] === COMMA)
    return bytes[at] === CLOSE_OBJECT ? at + 1 : bytes.length
  }
}

function isName(bytes: Uint8Array, start: number, end: number, name: Uint8Array): boolean {
  const { length } = name
  // An escape is longer than its character, so a name that is written shorter cannot be equal.
  if (end - start < length) return false
  for (let index = 0; index < length; index++) {
    const byte = bytes[start + index]
    if (byte === BACKSLASH) {
      const text = unescapeRange(bytes, start, end)
      return compareRange(text, 0, text.length, name) === 0
    }
    if (byte !== name[index]) return false
  }
  return end - start === length
}
