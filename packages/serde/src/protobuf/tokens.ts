import { Buffer } from 'node:buffer'
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'
import { readInteger, unescapeString } from './literals.ts'

const TOKEN_LENGTH_MAX = 1024
const SPACE = /\s+|\/\/[^\n]*/y
const WORD = /[A-Za-z_]\w*/y
const NUMBER = /0[xX][\da-fA-F]+|0[0-7]+|(?:(?:0|[1-9]\d*)(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?/y

type TokenKind = 'word' | 'number' | 'string' | 'symbol' | 'end'

/** Reads `.proto` text one token at a time, and skips comments. */
export class Tokens {
  kind: TokenKind = 'end'
  /** The current token. A string includes its quotes. */
  text = ''
  readonly budget: StepBudget
  /** Whether to accept text that protoc rejects, but that other parsers and registries accept. */
  readonly isLenient: boolean
  readonly #source: string
  #start = 0

  constructor(source: string, budget: StepBudget, isLenient: boolean) {
    this.isLenient = isLenient
    this.#source = source
    this.budget = budget
    this.next()
  }

  /** The number of characters before the current token. */
  get position(): number {
    return this.#start
  }

  /** Throws an error with the position of the current token. */
  fail(problem: string): never {
    const lines = this.#source.slice(0, this.#start).split('\n')
    throw new InvalidSchemaError(
      `line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${problem}`,
    )
  }

  failExpecting(expected: string): never {
    const found = this.kind === 'end' ? 'the end of the schema' : `'${this.text.slice(0, 40)}'`
    this.fail(`expected ${expected}, but found ${found}`)
  }

  /** Returns the current token and moves to the next. */
  next(): string {
    const { text } = this
    this.budget.spend()
    this.#start += text.length
    this.#skipSpace()
    this.#scan()
    return text
  }

  /** Whether the token after the current one begins with `prefix`. */
  isFollowedBy(prefix: string): boolean {
    const start = this.#start
    this.#start += this.text.length
    this.#skipSpace()
    const isFound = this.#source.startsWith(prefix, this.#start)
    this.#start = start
    return isFound
  }

  /** Moves past the current token if it is `text`. */
  skip(text: string): boolean {
    if (this.text !== text) return false
    this.next()
    return true
  }

  /** Moves past the current token and returns it, if it is one of `texts`. */
  skipOneOf<const T extends string>(...texts: T[]): T | undefined {
    return texts.find((text) => this.skip(text))
  }

  expect(text: string): void {
    if (!this.skip(text)) this.failExpecting(`'${text}'`)
  }

  readWord(expected: string): string {
    return this.kind === 'word' ? this.next() : this.failExpecting(expected)
  }

  /** Reads a name such as `Order`, `shop.Order` or `.shop.Order`. */
  readDottedName(expected: string): string {
    let name = (this.skip('.') ? '.' : '') + this.readWord(expected)
    while (this.skip('.')) name += `.${this.readWord(expected)}`
    return name
  }

  /** Reads adjacent string literals as one. */
  readString(): Buffer {
    const parts: Buffer[] = []
    while (this.kind === 'string') parts.push(unescapeString(this.next().slice(1, -1)))
    return parts.length > 0 ? Buffer.concat(parts) : this.failExpecting('a string')
  }

  readInteger(): number {
    const sign = this.skip('-') ? -1n : 1n
    const value = readInteger(this.text) ?? this.failExpecting('an integer')
    this.next()
    return Number(sign * value)
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#start
    return pattern.exec(this.#source)?.[0]
  }

  #skipSpace(): void {
    for (;;) {
      const space = this.#match(SPACE)
      if (space !== undefined) this.#start += space.length
      else if (this.#source.startsWith('/*', this.#start)) {
        const end = this.#source.indexOf('*/', this.#start + 2)
        if (end < 0) this.fail("a comment is not closed. Add '*/'.")
        this.#start = end + 2
      } else return
    }
  }

  #scan(): void {
    const first = this.#source.charAt(this.#start)
    if (first === '"' || first === "'") {
      this.kind = 'string'
      this.text = this.#source.slice(this.#start, this.#findClosingQuote(first) + 1)
      return
    }
    const word = this.#match(WORD)
    const number = word === undefined ? this.#match(NUMBER) : undefined
    this.text = word ?? number ?? first
    if (word !== undefined) this.kind = 'word'
    else if (number !== undefined) this.kind = 'number'
    else this.kind = first === '' ? 'end' : 'symbol'
    if (this.text.length > TOKEN_LENGTH_MAX)
      this.fail(`a name or number has more than ${TOKEN_LENGTH_MAX} characters`)
    if (number !== undefined && /\w/.test(this.#source.charAt(this.#start + number.length)))
      this.fail('invalid number')
  }

  #findClosingQuote(quote: string): number {
    for (let at = this.#start + 1; at < this.#source.length; at++) {
      if (this.#source[at] === '\n' && !this.isLenient) break
      if (this.#source[at] === quote) return at
      if (this.#source[at] === '\\') at++
    }
    this.fail('a string is not closed on its line')
  }
}
