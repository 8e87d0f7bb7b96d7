/** A JSON number that is kept as text, because converting it to a double could change its digits. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** A JSON value. An integer that a number cannot hold is a bigint. */
export type Json =
  | null
  | boolean
  | number
  | bigint
  | string
  | JsonNumber
  | readonly Json[]
  | JsonObject

export interface JsonObject {
  readonly [key: string]: Json | undefined
}

/**
 * Parses a JSON number with a fraction or an exponent: to a double, which may round it, or to an exact `JsonNumber`.
 */
export type ReadFraction = (text: string) => number | JsonNumber

/** The limits on JSON nesting and number length match Jackson's, the parser that Java clients use. */
export const DEPTH_MAX = 1000
const NUMBER_LENGTH_MAX = 1000

const NUMBER = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y

/**
 * Parses a JSON number without losing digits. A number of at most 15 characters without an exponent becomes a double,
 * which preserves 15 significant digits. Any other number is kept as text.
 */
function keepDigits(text: string): number | JsonNumber {
  return text.length <= 15 && !/e/i.test(text) ? Number(text) : new JsonNumber(text)
}

/**
 * Finds every number in an array or object that `JSON.parse` could round or would read as a negative zero, and some text that only looks
 * like one.
 */
const INEXACT_NUMBER = /[:,[][ \t\r\n]*(?:[-\d][\d.]{15}|-?\d[\d.]*[eE]|-0(?!\.))/

/** Parses JSON without rounding numbers. Throws `SyntaxError`, whose message never quotes the input. */
export function parseJson(text: string, readFraction: ReadFraction = keepDigits): Json {
  const value = readFraction === keepDigits ? tryParse(text) : undefined
  return value ?? (new JsonParser(text, 0, readFraction).readDocument() as Json)
}

/** `JSON.parse` is faster than `JsonParser`, but its errors quote the input, and it has no limit on nesting. */
function tryParse(text: string): Json | undefined {
  if (INEXACT_NUMBER.test(text)) return undefined
  try {
    const value = JSON.parse(text) as Json
    if (typeof value !== 'object') return undefined
    return text.length > 2 * DEPTH_MAX && isTooDeep(value, 0) ? undefined : value
  } catch {
    return undefined
  }
}

function isTooDeep(value: Json | undefined, depth: number): boolean {
  if (depth > DEPTH_MAX) return true
  if (typeof value !== 'object' || value === null) return false
  return (isJsonArray(value) ? value : Object.values(value)).some((member) =>
    isTooDeep(member, depth + 1),
  )
}

/** Returns the position after the JSON value that begins at `start`. */
export function findJsonEnd(text: string, start: number): number {
  const parser = new JsonParser(text, start, Number)
  parser.readValue(0)
  return parser.at
}

/** Builds `Json` values. A subclass can skip more than whitespace, and build other numbers and objects. */
export class JsonParser {
  protected readonly text: string
  readonly #readFraction: ReadFraction
  at: number

  constructor(text: string, at: number, readFraction: ReadFraction) {
    this.text = text
    this.at = at
    this.#readFraction = readFraction
  }

  readDocument(): unknown {
    const value = this.readValue(0)
    return Number.isNaN(this.peek()) ? value : this.fail('the end of the text')
  }

  protected createObject(): object {
    return {}
  }

  protected addMember(object: object, key: string, value: unknown): void {
    setMember(object as Record<string, unknown>, key, value)
  }

  protected fail(expected: string): never {
    throw new SyntaxError(`expected ${expected} at character ${this.at + 1}`)
  }

  /** Skips whitespace and returns the next character's code, or NaN at the end. */
  protected peek(): number {
    let code = this.text.charCodeAt(this.at)
    while (code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09)
      code = this.text.charCodeAt(++this.at)
    return code
  }

  readValue(depth: number): unknown {
    if (depth > DEPTH_MAX) this.fail(`at most ${DEPTH_MAX} levels of nesting`)
    switch (this.peek()) {
      case 0x22:
        return this.#readString()
      case 0x7b:
        return this.#readObject(depth)
      case 0x5b:
        return this.#readArray(depth)
      case 0x6e:
        return this.#readWord('null', null)
      case 0x74:
        return this.#readWord('true', true)
      case 0x66:
        return this.#readWord('false', false)
      default:
        return this.readNumber()
    }
  }

  #skip(code: number): boolean {
    if (this.peek() !== code) return false
    this.at++
    return true
  }

  #readWord(word: string, value: Json): Json {
    if (!this.text.startsWith(word, this.at)) this.fail('a value')
    this.at += word.length
    return value
  }

  /** Parses a JSON number, with a fast path that creates no string for the common case of an unsigned safe integer. */
  protected readNumber(): unknown {
    const text = this.text
    let end = this.at
    let value = 0
    let code = text.charCodeAt(end)
    for (; code >= 0x30 && code <= 0x39; code = text.charCodeAt(++end))
      value = value * 10 + (code - 0x30)
    const isInteger = end > this.at && code !== 0x2e && code !== 0x45 && code !== 0x65
    if (!isInteger || !Number.isSafeInteger(value) || end - this.at > NUMBER_LENGTH_MAX)
      return this.#readAnyNumber()
    this.at = end
    return value
  }

  #readAnyNumber(): Json {
    NUMBER.lastIndex = this.at
    if (!NUMBER.test(this.text)) this.fail('a value')
    const text = this.text.slice(this.at, NUMBER.lastIndex)
    if (text.length > NUMBER_LENGTH_MAX) this.fail(`at most ${NUMBER_LENGTH_MAX} digits`)
    this.at += text.length
    if (/[.eE]/.test(text)) return this.#readFraction(text)
    const value = Number(text)
    return Number.isSafeInteger(value) ? value + 0 : BigInt(text)
  }

  #readString(): string {
    const text = this.text
    const start = this.at
    let hasEscapes = false
    let end = start + 1
    for (let code = text.charCodeAt(end); code !== 0x22; code = text.charCodeAt(++end)) {
      if (code === 0x5c) {
        hasEscapes = true
        end++
      } else if (!(code >= 0x20)) this.fail('a closed string without control characters')
    }
    try {
      const value = hasEscapes
        ? (JSON.parse(text.slice(start, end + 1)) as string)
        : text.slice(start + 1, end)
      this.at = end + 1
      return value
    } catch {
      return this.fail('a string with valid escapes')
    }
  }

  #readArray(depth: number): unknown {
    const items: unknown[] = []
    this.at++
    if (this.#skip(0x5d)) return items
    do items.push(this.readValue(depth + 1))
    while (this.#skip(0x2c))
    return this.#skip(0x5d) ? items : this.fail("',' or ']'")
  }

  #readObject(depth: number): unknown {
    const object = this.createObject()
    this.at++
    if (this.#skip(0x7d)) return object
    do {
      if (this.peek() !== 0x22) this.fail('a name in double quotes')
      const key = this.#readString()
      if (!this.#skip(0x3a)) this.fail("':'")
      this.addMember(object, key, this.readValue(depth + 1))
    } while (this.#skip(0x2c))
    return this.#skip(0x7d) ? object : this.fail("',' or '}'")
  }
}

export function isJsonObject(value: unknown): value is JsonObject {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof JsonNumber)
  )
}

export function isJsonArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value)
}

/** Reads only an object's own property, because an untrusted name such as `constructor` could be inherited. */
export function getMember(object: JsonObject, key: string): Json | undefined {
  return Object.hasOwn(object, key) ? object[key] : undefined
}

/** Sets an object's own property, so that an untrusted name such as `__proto__` cannot change its prototype. */
export function setMember<T>(object: Record<string, T>, key: string, value: T): void {
  if (key !== '__proto__') object[key] = value
  else
    Object.defineProperty(object, key, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    })
}

/** Returns the digits of a JSON number, or undefined for another value. */
export function numberTextOf(value: Json | undefined): string | undefined {
  if (value instanceof JsonNumber) return value.text
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : undefined
}

/** Reads a number, or Java's text for NaN or infinity. Returns undefined for a number that would overflow to infinity. */
export function readFloat(json: Json, bits: 32 | 64): number | undefined {
  if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json)
  const double = typeof json === 'number' ? json : Number(numberTextOf(json))
  const value = bits === 32 ? Math.fround(double) : double
  return Number.isFinite(value) ? value : undefined
}

/** Writes JSON without whitespace and without rounding numbers. Members that are undefined are left out. */
export function stringifyJson(value: Json): string {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (value instanceof JsonNumber) return value.text
  let text = ''
  if (isJsonArray(value)) {
    for (const item of value) text += (text === '' ? '' : ',') + stringifyJson(item)
    return `[${text}]`
  }
  for (const key of Object.keys(value)) {
    const member = value[key]
    if (member !== undefined)
      text += `${text === '' ? '' : ','}${JSON.stringify(key)}:${stringifyJson(member)}`
  }
  return `{${text}}`
}

/** Returns a 64-bit integer as a number if that loses no digits. */
export function narrowInteger(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

/** Returns the double with the fewest digits that rounds to the same 32-bit float: 0.1, not 0.10000000149. */
export function shortenFloat(value: number): number {
  const float = Math.fround(value)
  if (float === 0 || !Number.isFinite(float)) return float
  // Trying fewer than six digits is needless: a 32-bit float preserves six, so a shorter decimal such as 0.1 is found
  // as 0.100000. Subnormal floats are less precise, so for them the search starts at two digits.
  for (let digits = Math.abs(float) < 2 ** -126 ? 2 : 6; digits < 9; digits++) {
    const candidate = Number(float.toPrecision(digits))
    if (Math.fround(candidate) === float) return candidate
  }
  return Number(float.toPrecision(9))
}
