/**
 * Reads and writes a schema's JSON as Avro for Java does with Jackson. Unlike `parseJson`, this allows comments, keeps members with
 * names such as "404" in their order, and tells `1` from `1.0`, all of which show in the stored text.
 */
import { type Json, JsonParser, narrowInteger } from '../json.ts'
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'

/** An integer is a bigint, and a number with a fraction or an exponent is a number. */
export type JsonNode = null | boolean | string | bigint | number | JsonNode[] | JsonMembers
export type JsonMembers = Map<string, JsonNode>

const SLASH = 0x2f

/** Unless `isStrict` is set, a number may have leading zeros, and the last comment need not be closed. */
export function readJson(text: string, budget: StepBudget, isStrict: boolean): JsonNode {
  budget.spend(text.length >> 5)
  return new SchemaJsonParser(text, budget, isStrict).readDocument() as JsonNode
}

class SchemaJsonParser extends JsonParser {
  readonly #budget: StepBudget
  readonly #isStrict: boolean

  constructor(text: string, budget: StepBudget, isStrict: boolean) {
    super(text, 0, Number)
    this.#budget = budget
    this.#isStrict = isStrict
  }

  override readValue(depth: number): unknown {
    this.#budget.spend()
    return super.readValue(depth)
  }

  protected override fail(expected: string): never {
    const lines = this.text.slice(0, this.at).split('\n')
    throw new InvalidSchemaError(
      `invalid JSON at line ${lines.length}, column ${lines.at(-1)!.length + 1}: expected ${expected}`,
    )
  }

  protected override peek(): number {
    while (super.peek() === SLASH) this.#skipComment()
    return super.peek()
  }

  #skipComment(): void {
    const { text } = this
    if (text.startsWith('//', this.at)) {
      while (!'\r\n'.includes(text[this.at] ?? '\n')) this.at++
      return
    }
    const end = text.indexOf('*/', this.at + 2)
    if (!text.startsWith('/*', this.at) || (end < 0 && this.#isStrict))
      this.fail('a comment that ends with */')
    this.at = end < 0 ? text.length : end + 2
  }

  protected override readNumber(): JsonNode {
    const start = this.at
    const value = super.readNumber() as number | bigint
    const written = this.text.slice(start, this.at)
    if (this.#isStrict && /^-?0\d/.test(written)) this.fail('a number without leading zeros')
    return /[.e]/i.test(written) ? value : BigInt(value)
  }

  protected override createObject(): JsonMembers {
    return new Map()
  }

  protected override addMember(members: JsonMembers, key: string, value: JsonNode): void {
    members.set(key, value)
  }
}

/** Converts a default or a property to the JSON of values, in which NaN and infinity are strings. */
export function toPlainJson(node: JsonNode): Json {
  if (typeof node === 'bigint') return narrowInteger(node)
  if (typeof node === 'number') return Number.isFinite(node) ? node : String(node)
  if (Array.isArray(node)) return node.map((item) => toPlainJson(item))
  if (!(node instanceof Map)) return node
  return Object.fromEntries([...node].map(([key, member]) => [key, toPlainJson(member)]))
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
