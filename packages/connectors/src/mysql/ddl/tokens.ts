/** A statement that the DDL parser does not understand, or that does not fit the known definition of its table. */
export class DdlError extends Error {
  override readonly name: string = 'DdlError'
}

export interface Token {
  /** The kind of SQL token. A `name` is in backticks. With ANSI_QUOTES, a double-quoted `string` is a name too. */
  readonly kind: 'word' | 'name' | 'string' | 'symbol' | 'group'
  readonly text: string
  /** The token's text for matching SQL keywords: a word in upper case, or a symbol. Empty for quoted text. */
  readonly keyword: string
  /** If the token is a group in parentheses, the SQL tokens inside it. */
  readonly items?: readonly Token[]
}

/** Matches white space and SQL comments. MySQL executes a comment that starts with `/*!`, so its text is kept. */
const SKIPPED = /\s+|(?:#|--(?=\s|$))[^\n]*|\/\*M?!\d*|\/\*[^]*?\*\//y
const MARIADB_COMMENT = /\/\*M![^]*?\*\//y
/** Matches an SQL number or unquoted word. In a name such as `sales.2024`, the `.2024` is not a number. */
const WORD =
  /(?:\d+\.\d*|(?<![\w$\u0080-\uffff])\.\d+|\d+)(?:e[+-]?\d+)?(?![\w$\u0080-\uffff])|[\w$\u0080-\uffff]+/iy
const ESCAPES = new Map(
  Object.entries({ 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\x1a', '%': '\\%', _: '\\_' }),
)

export interface Dialect {
  /** Whether the server is MySQL, which ignores the `/*M!` comments that MariaDB executes. */
  readonly isMySql?: boolean
  /** Whether backslashes escape in SQL strings. False in the SQL mode NO_BACKSLASH_ESCAPES. */
  readonly hasEscapes?: boolean
}

/** Splits a statement into tokens. A schema history may not say whether backslashes escape, so both are tried. */
export function tokenize(sql: string, dialect: Dialect = {}): Tokens {
  const tokens =
    scan(sql, dialect) ?? scan(sql, { ...dialect, hasEscapes: dialect.hasEscapes === false })
  if (tokens === undefined) throw new DdlError('a quote or parenthesis is not closed')
  while (tokens.at(-1)?.keyword === ';') tokens.pop()
  return new Tokens(tokens)
}

/** Tokenizes enough of a DML statement to find its tables. It stops early in a large INSERT, or at a syntax error. */
export function tokenizeStart(sql: string, dialect: Dialect): Tokens {
  const tokens: Token[] = []
  scan(/^(INSERT|REPLACE)\b/i.test(sql) ? sql.slice(0, 65_536) : sql, dialect, tokens)
  return new Tokens(tokens)
}

function scan(
  sql: string,
  { isMySql, hasEscapes = true }: Dialect,
  out: Token[] = [],
): Token[] | undefined {
  const outer: Token[][] = []
  let tokens = out
  let at = 0
  const match = (pattern: RegExp) => {
    pattern.lastIndex = at
    const text = pattern.exec(sql)?.[0]
    at += text?.length ?? 0
    return text
  }
  while (at < sql.length) {
    if ((isMySql && match(MARIADB_COMMENT)) || match(SKIPPED)) continue
    const word = match(WORD)
    const char = word === undefined ? sql[at++]! : ''
    if (word !== undefined) tokens.push({ kind: 'word', text: word, keyword: word.toUpperCase() })
    else if (char === '*' && sql[at] === '/') at++
    else if (char === '(') {
      const items: Token[] = []
      tokens.push({ kind: 'group', text: '(', keyword: '(', items })
      outer.push(tokens)
      tokens = items
    } else if (char === ')') {
      if (outer.length === 0) return undefined
      tokens = outer.pop()!
    } else if ('`\'"'.includes(char)) {
      const quoted = scanQuoted(sql, at, char, hasEscapes && char !== '`')
      if (quoted === undefined) return undefined
      tokens.push({ kind: char === '`' ? 'name' : 'string', text: quoted.text, keyword: '' })
      at = quoted.end
    } else tokens.push({ kind: 'symbol', text: char, keyword: char })
  }
  return outer.length === 0 ? tokens : undefined
}

function scanQuoted(sql: string, start: number, quote: string, hasEscapes: boolean) {
  let text = ''
  for (let at = start; at < sql.length; at++) {
    const char = sql[at]!
    if (char === '\\' && hasEscapes) text += ESCAPES.get(sql[++at] ?? '') ?? sql[at]
    else if (char !== quote) text += char
    else if (sql[at + 1] === quote) text += sql[++at]
    else return { text, end: at + 1 }
  }
  return undefined
}

/** A cursor over the tokens of an SQL statement. */
export class Tokens {
  readonly all: readonly Token[]
  #at = 0

  constructor(tokens: readonly Token[]) {
    this.all = tokens
  }

  hasMore(): boolean {
    return this.#at < this.all.length
  }

  peek(ahead = 0): Token | undefined {
    return this.all[this.#at + ahead]
  }

  next(): Token {
    if (!this.hasMore()) throw this.unexpected()
    return this.all[this.#at++]!
  }

  /** Whether the SQL continues with one of the phrases, such as `IF NOT EXISTS`. Consumes no token. */
  isAt(...phrases: readonly string[]): boolean {
    return phrases.some((phrase) =>
      phrase.split(' ').every((word, index) => this.peek(index)?.keyword === word),
    )
  }

  /** If the SQL continues with one of the keyword phrases, consumes it and returns true. */
  accept(...phrases: readonly string[]): boolean {
    const phrase = phrases.find((each) => this.isAt(each))
    if (phrase !== undefined) this.#at += phrase.split(' ').length
    return phrase !== undefined
  }

  /** Skips SQL tokens up to one of the keyword phrases, or to the end. */
  skipTo(...phrases: readonly string[]): void {
    while (this.hasMore() && !this.isAt(...phrases)) this.#at++
  }

  /** Consumes and returns the SQL tokens up to one of the keyword phrases, or to the end. */
  takeUntil(...phrases: readonly string[]): Tokens {
    const start = this.#at
    this.skipTo(...phrases)
    return new Tokens(this.all.slice(start, this.#at))
  }

  name(): string {
    const kind = this.peek()?.kind
    if (kind === 'symbol' || kind === 'group') throw this.unexpected()
    return this.next().text
  }

  /** Reads the value of a DDL option such as `ENGINE = InnoDB`, whose equals sign is optional. */
  optionValue(): string {
    this.accept('=')
    return this.next().text
  }

  /** Reads a comma-separated SQL list in parentheses, and returns the tokens of each item. */
  list(): Tokens[] {
    if (!this.isAt('(')) throw this.unexpected()
    return new Tokens(this.next().items!).splitRest()
  }

  /** Consumes the remaining SQL tokens, and returns a cursor for each comma-separated part. */
  splitRest(): Tokens[] {
    const parts: Token[][] = [[]]
    while (this.hasMore()) {
      const token = this.next()
      if (token.keyword === ',') parts.push([])
      else parts.at(-1)!.push(token)
    }
    return parts.filter((part) => part.length > 0).map((part) => new Tokens(part))
  }

  unexpected(): DdlError {
    const token = this.peek()
    return new DdlError(token === undefined ? 'it ends early' : `unexpected "${token.text}"`)
  }
}
