import { SecurityConfigError } from '../../security-config-error.ts'

const controls: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}

/** Unescapes like Java's StreamTokenizer: C escapes and octal escapes. Any other escaped character is literal. */
function unescaped(quoted: string): string {
  return quoted.replaceAll(
    /\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/gs,
    (_, octal: string | undefined, character: string) =>
      octal === undefined
        ? (controls[character] ?? character)
        : String.fromCharCode(Number.parseInt(octal, 8)),
  )
}

/** Tokenizes JAAS text. Errors give a position but never quote the text, because any word may be part of a password. */
export class JaasTokens {
  readonly #text: string
  readonly #key: string
  #at = 0

  /** Takes the JAAS text and, for error messages, the name of the config that it came from. */
  constructor(text: string, key: string) {
    this.#text = text
    this.#key = key
    this.#skipBlanks()
  }

  get isAtEnd(): boolean {
    return this.#at === this.#text.length
  }

  /** Consumes the punctuation character if it is next. */
  takes(sign: string): boolean {
    if (this.#text[this.#at] !== sign) return false
    this.#at++
    this.#skipBlanks()
    return true
  }

  expect(sign: string): void {
    if (!this.takes(sign)) throw this.#expected(`'${sign}'`)
  }

  /** Reads the next JAAS token, which must be a bare word or a quoted string. */
  word(what: string, form: RegExp = /[^\s"'=;{}/]+/y): string {
    const quoted = this.#match(/"(?:[^"\\\r\n]|\\.)*"|'(?:[^'\\\r\n]|\\.)*'/sy)
    const word = quoted === undefined ? this.#match(form) : unescaped(quoted.slice(1, -1))
    if (word === undefined) throw this.#expected(what)
    this.#skipBlanks()
    return word
  }

  #expected(what: string): SecurityConfigError {
    const lines = this.#text.slice(0, this.#at).split('\n')
    const position = this.isAtEnd
      ? 'the end of the text'
      : `line ${lines.length}, column ${lines.at(-1)!.length + 1}`
    return new SecurityConfigError(
      this.#key,
      `invalid JAAS syntax: expected ${what} at ${position}; an entry has the form: LoginModule required name="value";`,
    )
  }

  #skipBlanks(): void {
    this.#match(/(?:\s+|\/\/[^\r\n]*|\/\*.*?\*\/)*/sy)
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0]
    this.#at += found?.length ?? 0
    return found
  }
}
