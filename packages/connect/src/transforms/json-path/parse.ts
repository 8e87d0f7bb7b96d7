/** Parses the JSON paths of Confluent's transforms, whose syntax is that of https://github.com/json-path/JsonPath. */
import { compilePattern, type Pattern } from '@samsa/base/pattern'
import { ConfigError, Decimal, type Value } from '../../api/index.ts'

export type Step =
  | { readonly kind: 'field'; readonly name: string }
  | { readonly kind: 'index'; readonly index: number }
  | { readonly kind: 'wildcard' | 'descendants' }
  | { readonly kind: 'filter'; readonly condition: Condition }

export interface Path {
  readonly kind: 'path'
  /** Whether the path starts at the value that a filter tests (`@`), instead of the whole key or value (`$`). */
  readonly isRelative: boolean
  readonly steps: readonly Step[]
}

export type Operand = Path | { readonly kind: 'literal'; readonly value: Value }

/** An operator comes before any other that it starts with. */
const OPERATORS = [
  '===',
  '!==',
  '==',
  '!=',
  '<=',
  '>=',
  '<',
  '>',
  'in',
  'nin',
  'subsetof',
  'anyof',
  'noneof',
  'contains',
  'size',
  'empty',
] as const

export type Operator = (typeof OPERATORS)[number]

export type Condition =
  | { readonly kind: 'all' | 'any'; readonly conditions: readonly Condition[] }
  | { readonly kind: 'not'; readonly condition: Condition }
  | { readonly kind: 'exists'; readonly path: Path }
  | { readonly kind: 'matches'; readonly left: Operand; readonly pattern: Pattern }
  | {
      readonly kind: 'compare'
      readonly left: Operand
      readonly operator: Operator
      readonly right: Operand
    }

const DEPTH_MAX = 32
const NAME = /[^\s.[\]()*,=!<>&|'"]+/y
const STRING = /'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"/sy
const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }

/** Throws a `ConfigError` for the config key `key`. The `$` at the path's start may be left out. */
export function parseJsonPath(key: string, text: string): Path {
  return new Parser(key, text).parse()
}

class Parser {
  readonly #key: string
  readonly #text: string
  #at = 0
  #depth = 0

  constructor(key: string, text: string) {
    this.#key = key
    this.#text = text
  }

  parse(): Path {
    const name = this.#match(/[$@]/y) === undefined ? this.#match(NAME) : undefined
    const steps = this.#readSteps(name === undefined ? [] : [{ kind: 'field', name }])
    if (this.#at === 0 || this.#at < this.#text.length)
      this.#fail('. or [. Functions such as length() are not supported')
    return { kind: 'path', isRelative: false, steps }
  }

  #readSteps(steps: Step[] = []): Step[] {
    for (;;) {
      const dots = this.#match(/\.\.?/y)
      if (dots === '..') steps.push({ kind: 'descendants' })
      if (this.#match(/\[/y) !== undefined) steps.push(this.#readBrackets())
      else if (dots === undefined) return steps
      else if (this.#match(/\*/y) !== undefined) steps.push({ kind: 'wildcard' })
      else steps.push({ kind: 'field', name: this.#match(NAME) ?? this.#fail('a field name') })
    }
  }

  #readBrackets(): Step {
    const step = this.#readSelector()
    if (!this.#accept(']')) this.#fail(']. Slices and lists of names or indexes are not supported')
    return step
  }

  #readSelector(): Step {
    if (this.#accept('*')) return { kind: 'wildcard' }
    if (this.#accept('?')) return { kind: 'filter', condition: this.#readGroup() }
    const name = this.#readString()
    if (name !== undefined) return { kind: 'field', name }
    const index = this.#match(/-?\d+/y) ?? this.#fail('a quoted name, an index, * or ?(')
    return { kind: 'index', index: Number(index) }
  }

  #readGroup(): Condition {
    if (!this.#accept('(')) this.#fail('(')
    if (++this.#depth > DEPTH_MAX) this.#fail(`at most ${DEPTH_MAX} levels of parentheses`)
    const alternatives: Condition[] = []
    do {
      const conditions = [this.#readCondition()]
      while (this.#accept('&&')) conditions.push(this.#readCondition())
      alternatives.push({ kind: 'all', conditions })
    } while (this.#accept('||'))
    if (!this.#accept(')')) this.#fail('an operator or ). Functions are not supported')
    this.#depth--
    return { kind: 'any', conditions: alternatives }
  }

  #readCondition(): Condition {
    const isNegated = this.#accept('!')
    this.#match(/\s*/y)
    const condition = this.#text[this.#at] === '(' ? this.#readGroup() : this.#readComparison()
    return isNegated ? { kind: 'not', condition } : condition
  }

  #readComparison(): Condition {
    const left = this.#readOperand()
    if (this.#accept('=~')) return { kind: 'matches', left, pattern: this.#readPattern() }
    const operator = OPERATORS.find((each) => this.#accept(each))
    if (operator !== undefined)
      return { kind: 'compare', left, operator, right: this.#readOperand() }
    return left.kind === 'path' ? { kind: 'exists', path: left } : this.#fail('an operator')
  }

  #readOperand(): Operand {
    this.#match(/\s*/y)
    const start = this.#match(/[$@]/y)
    if (start !== undefined)
      return { kind: 'path', isRelative: start === '@', steps: this.#readSteps() }
    if (!this.#accept('[')) return { kind: 'literal', value: this.#readScalar() }
    const value: Value[] = []
    while (!this.#accept(']')) {
      if (value.length > 0 && !this.#accept(',')) this.#fail(', or ]')
      value.push(this.#readScalar())
    }
    return { kind: 'literal', value }
  }

  #readScalar(): Value {
    if (this.#accept('null')) return null
    if (this.#accept('true')) return true
    if (this.#accept('false')) return false
    const number = this.#match(/-?\d+(\.\d+)?(e[+-]?\d{1,3})?/iy)
    if (number !== undefined) return Decimal.parse(number)
    return this.#readString() ?? this.#fail('@, $, a quoted string, a number, true, false or null')
  }

  #readString(): string | undefined {
    return this.#match(STRING)
      ?.slice(1, -1)
      .replace(/\\(u[\da-fA-F]{4}|.)/gs, (_, code: string) =>
        code.length > 1
          ? String.fromCharCode(parseInt(code.slice(1), 16))
          : (ESCAPES[code] ?? code),
      )
  }

  #readPattern(): Pattern {
    this.#match(/\s*/y)
    const literal = this.#match(/\/[^/\\]*(?:\\.[^/\\]*)*\//y) ?? this.#fail('a /regex/')
    const flags = this.#match(/[ims]+/y)
    const source = (flags === undefined ? '' : `(?${flags})`) + literal.slice(1, -1)
    const compiled = compilePattern(source, { syntax: 'java' })
    if (compiled.ok) return compiled.value
    return this.#fail(`a regex without lookaround or backreferences (${compiled.failure.reason})`)
  }

  /** Skips white space, and then `token` if it follows in any case. */
  #accept(token: string): boolean {
    this.#match(/\s*/y)
    if (this.#text.slice(this.#at, this.#at + token.length).toLowerCase() !== token) return false
    this.#at += token.length
    return true
  }

  #match(sticky: RegExp): string | undefined {
    sticky.lastIndex = this.#at
    const text = sticky.exec(this.#text)?.[0]
    this.#at += text?.length ?? 0
    return text
  }

  #fail(expected: string): never {
    throw new ConfigError(
      this.#key,
      `Invalid JSON path in ${this.#key}: at character ${this.#at + 1}, expected ${expected}.`,
    )
  }
}
