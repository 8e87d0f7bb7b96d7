/**
 * Reads and writes JSON as Avro for Java does with Jackson. Unlike `parseJson`, this allows comments, keeps members with
 * names such as "404" in their order, and tells `1` from `1.0`, all of which show in the stored text.
 */
import { DEPTH_MAX } from '@samsa/serde'
import { InvalidSchemaError, type StepBudget } from '../parsed-schema.ts'

/** An integer is a bigint, and a number with a fraction or an exponent is a number. */
export type JsonNode = null | boolean | string | bigint | number | JsonNode[] | JsonMembers
export type JsonMembers = Map<string, JsonNode>

const NUMBER_LENGTH_MAX = 1000
const WORDS: ReadonlyMap<string, JsonNode> = new Map([
  ['null', null],
  ['true', true],
  ['false', false],
])

export function readJson(text: string, budget: StepBudget): JsonNode {
  budget.spend(text.length >> 5)
  return new JsonReader(text, budget).readDocument()
}

class JsonReader {
  readonly #scalar = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?|null|true|false/y
  readonly #text: string
  readonly #budget: StepBudget
  #at = 0

  constructor(text: string, budget: StepBudget) {
    this.#text = text
    this.#budget = budget
  }

  readDocument(): JsonNode {
    const value = this.#readValue(0)
    return this.#peek() === '' ? value : this.#fail('the end of the schema')
  }

  #fail(expected: string): never {
    const lines = this.#text.slice(0, this.#at).split('\n')
    throw new InvalidSchemaError(
      `invalid JSON at line ${lines.length}, column ${lines.at(-1)!.length + 1}: expected ${expected}`,
    )
  }

  /** Skips white space and comments, and returns the next character, or '' at the end. */
  #peek(): string {
    const text = this.#text
    for (;;) {
      const next = text.charAt(this.#at)
      if (next === ' ' || next === '\n' || next === '\r' || next === '\t') this.#at++
      else if (next !== '/') return next
      else if (text[this.#at + 1] === '/') {
        while (!'\r\n'.includes(text[this.#at] ?? '\n')) this.#at++
      } else {
        const end = text[this.#at + 1] === '*' ? text.indexOf('*/', this.#at + 2) : -1
        if (end < 0) this.#fail('a comment that ends with */')
        this.#at = end + 2
      }
    }
  }

  #skip(character: string): boolean {
    if (this.#peek() !== character) return false
    this.#at++
    return true
  }

  #readValue(depth: number): JsonNode {
    this.#budget.spend()
    if (depth > DEPTH_MAX) this.#fail(`at most ${DEPTH_MAX} levels of nesting`)
    if (this.#skip('{')) return this.#readMembers(depth)
    if (this.#skip('[')) return this.#readItems(depth)
    if (this.#peek() === '"') return this.#readString()
    this.#scalar.lastIndex = this.#at
    const [word, fraction, exponent] = this.#scalar.exec(this.#text) ?? this.#fail('a value')
    if (word.length > NUMBER_LENGTH_MAX) this.#fail(`at most ${NUMBER_LENGTH_MAX} digits`)
    this.#at += word.length
    if (WORDS.has(word)) return WORDS.get(word)!
    return (fraction ?? exponent) === undefined ? BigInt(word) : Number(word)
  }

  #readString(): string {
    const text = this.#text
    let end = this.#at + 1
    while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1
    try {
      const value = JSON.parse(text.slice(this.#at, end + 1)) as string
      this.#at = end + 1
      return value
    } catch {
      return this.#fail('a closed string with valid escapes and no control characters')
    }
  }

  #readItems(depth: number): JsonNode[] {
    const items: JsonNode[] = []
    if (this.#skip(']')) return items
    do items.push(this.#readValue(depth + 1))
    while (this.#skip(','))
    return this.#skip(']') ? items : this.#fail("',' or ']'")
  }

  #readMembers(depth: number): JsonMembers {
    const members: JsonMembers = new Map()
    if (this.#skip('}')) return members
    do {
      if (this.#peek() !== '"') this.#fail('a name in double quotes')
      const name = this.#readString()
      if (!this.#skip(':')) this.#fail("':'")
      members.set(name, this.#readValue(depth + 1))
    } while (this.#skip(','))
    return this.#skip('}') ? members : this.#fail("',' or '}'")
  }
}

export function writeJson(value: JsonNode): string {
  if (typeof value === 'string') return writeString(value)
  if (typeof value === 'number') return writeDouble(value)
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map((item) => writeJson(item)).join(',')}]`
  const members = [...value].map(([name, member]) => `${writeString(name)}:${writeJson(member)}`)
  return `{${members.join(',')}}`
}

/** Jackson writes the hexadecimal digits of an escape in upper case. */
function writeString(value: string): string {
  const text = JSON.stringify(value)
  if (text.length === value.length + 2) return text
  return text.replaceAll(/\\u.{4}|\\./g, (escape) =>
    escape.length === 2 ? escape : `\\u${escape.slice(2).toUpperCase()}`,
  )
}

/** Writes a number as `Double.toString` does since Java 19. Earlier releases add needless digits to a few numbers. */
function writeDouble(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`
  const sign = value < 0 || Object.is(value, -0) ? '-' : ''
  const size = Math.abs(value)
  if (size === 0 || (size >= 1e-3 && size < 1e7))
    return `${sign}${size}${Number.isInteger(size) ? '.0' : ''}`
  const shortest = size.toExponential()
  return sign + (shortest.includes('.') ? shortest : size.toExponential(1)).replace(/e\+?/, 'E')
}
