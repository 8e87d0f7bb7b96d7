import { DdlError, type Tokens } from './tokens.ts'
import { type SqlType, sqlTypes } from './types.table.ts'

export type ColumnDefault =
  | { readonly kind: 'text'; readonly text: string }
  /** A column default such as `x'ff'` or `b'101'`. `text` holds its digits. */
  | { readonly kind: 'hex' | 'bits'; readonly text: string }
  | { readonly kind: 'now' }

export interface ColumnDefinition {
  readonly name: string
  readonly type: SqlType
  /** The column's type as the DDL spells it, in upper case, with UNSIGNED and ZEROFILL. */
  readonly typeName: string
  readonly isUnsigned: boolean
  readonly length: number | undefined
  readonly scale: number | undefined
  readonly charset: string | undefined
  readonly isOptional: boolean
  readonly isAutoIncremented: boolean
  readonly isGenerated: boolean
  readonly isInvisible: boolean
  /** The column's default. Undefined if it has none, or if that is NULL or an expression. */
  readonly default: ColumnDefault | undefined
  /** The members of an ENUM or SET. */
  readonly members: readonly string[] | undefined
  readonly comment: string | undefined
}

export interface ParsedColumn {
  readonly column: ColumnDefinition
  readonly key: 'primary' | 'unique' | undefined
}

type Draft = { -readonly [Key in keyof ColumnDefinition]: ColumnDefinition[Key] }

/** The names of MySQL's column types, longest first, so that CHAR does not match the start of CHAR VARYING. */
const SPELLINGS = sqlTypes
  .flatMap((type) => type.names.split(',').map((name) => ({ name, type })))
  .toSorted((a, b) => b.name.length - a.name.length)

const NOW = ['CURRENT_TIMESTAMP', 'NOW', 'LOCALTIME', 'LOCALTIMESTAMP']
const FLAGS_WITHOUT_EFFECT =
  'SIGNED,BINARY,VIRTUAL,STORED,PERSISTENT,GENERATED ALWAYS,ENFORCED,NOT ENFORCED,NOT SECONDARY,CHECK (,WITHOUT SYSTEM VERSIONING'.split(
    ',',
  )
const OPTIONS_WITHOUT_EFFECT =
  'COLUMN_FORMAT,STORAGE,SRID,REF_SYSTEM_ID,ENGINE_ATTRIBUTE,SECONDARY_ENGINE_ATTRIBUTE,COMPRESSED ='.split(
    ',',
  )

/** Parses a column's name, type and attributes in DDL, and stops before a FIRST or AFTER clause. */
export function parseColumn(tokens: Tokens): ParsedColumn {
  let name = tokens.name()
  while (tokens.accept('.')) name = tokens.name()
  const column = parseType(name, tokens)
  let key: ParsedColumn['key']
  const isSerial = column.typeName === 'SERIAL'
  if (isSerial) Object.assign(column, { typeName: 'BIGINT UNSIGNED', isUnsigned: true })
  const setSerial = () => {
    Object.assign(column, { isOptional: false, isAutoIncremented: true, isGenerated: true })
    key ??= 'unique'
  }
  if (isSerial) setSerial()
  while (
    tokens.hasMore() &&
    !tokens.isAt('FIRST', 'AFTER', 'PARTITION BY', 'REMOVE PARTITIONING')
  ) {
    if (tokens.accept('PRIMARY KEY', 'KEY')) key = 'primary'
    else if (tokens.accept('UNIQUE KEY', 'UNIQUE')) key ??= 'unique'
    else if (tokens.accept('SERIAL DEFAULT VALUE')) setSerial()
    else if (!parseAttribute(column, tokens) && !skipAttribute(tokens)) throw tokens.unexpected()
  }
  if (key === 'primary') column.isOptional = false
  return { column, key }
}

function parseType(name: string, tokens: Tokens): Draft {
  const spelling = SPELLINGS.find((each) => tokens.accept(each.name))
  if (spelling === undefined)
    throw new DdlError(`column ${name} has the unknown type ${tokens.peek()?.text ?? ''}`)
  const { type } = spelling
  const parts = tokens.isAt('(') ? tokens.list() : []
  const hasMembers = type.kind === 'enum' || type.kind === 'set'
  const [length = type.length, scale = type.kind === 'decimal' ? 0 : undefined] = hasMembers
    ? [type.kind === 'enum' ? 1 : parts.length * 2 - 1]
    : parts.map((part) => Number.parseInt(part.next().text, 10))
  return {
    name,
    type,
    typeName: spelling.name,
    isUnsigned: false,
    length,
    scale,
    charset: type.charset,
    isOptional: true,
    isAutoIncremented: false,
    isGenerated: false,
    isInvisible: false,
    default: undefined,
    members: hasMembers ? parts.map(parseMember) : undefined,
    comment: undefined,
  }
}

function parseMember(tokens: Tokens): string {
  const value = parseDefault(tokens)
  if (value?.kind === 'text') return value.text.replace(/ +$/, '')
  if (value?.kind === 'hex') return Buffer.from(value.text, 'hex').toString()
  if (value?.kind === 'bits') {
    const hex = BigInt(`0b0${value.text}`).toString(16)
    return Buffer.from(hex.padStart(2 * Math.ceil(value.text.length / 8), '0'), 'hex').toString()
  }
  throw new DdlError('a member of an ENUM or SET is not a string')
}

function parseAttribute(column: Draft, tokens: Tokens): boolean {
  if (tokens.accept('NOT NULL')) column.isOptional = false
  else if (tokens.accept('NULL')) column.isOptional = true
  else if (tokens.accept('DEFAULT')) column.default = parseDefault(tokens)
  else if (tokens.accept('AUTO_INCREMENT'))
    Object.assign(column, { isOptional: false, isAutoIncremented: true, isGenerated: true })
  else if (tokens.isAt('UNSIGNED', 'ZEROFILL')) {
    if (!column.isUnsigned) column.typeName += ' UNSIGNED'
    if (tokens.next().keyword === 'ZEROFILL') column.typeName += ' ZEROFILL'
    column.isUnsigned = true
  } else if (tokens.accept('COMMENT')) column.comment = tokens.next().text
  else if (tokens.accept('INVISIBLE')) column.isInvisible = true
  else if (tokens.accept('VISIBLE')) column.isInvisible = false
  else if (tokens.accept('ASCII')) column.charset = 'latin1'
  else if (tokens.accept('UNICODE')) column.charset = 'ucs2'
  else if (tokens.accept('BYTE')) column.charset = 'binary'
  else if (isAtCharset(tokens)) column.charset = parseCharset(tokens) ?? column.charset
  else return false
  return true
}

function skipAttribute(tokens: Tokens): boolean {
  if (tokens.accept(...OPTIONS_WITHOUT_EFFECT)) tokens.optionValue()
  else if (tokens.accept('ON UPDATE', 'ON DELETE')) {
    if (!tokens.accept('SET NULL', 'SET DEFAULT', 'NO ACTION')) parseDefault(tokens)
  } else if (tokens.accept('REFERENCES')) {
    do tokens.name()
    while (tokens.accept('.'))
    tokens.accept('(')
    if (tokens.accept('MATCH')) tokens.next()
  } else if (tokens.accept('CONSTRAINT')) tokens.skipTo('CHECK', 'REFERENCES')
  else return tokens.accept(...FLAGS_WITHOUT_EFFECT, 'AS (', 'COMPRESSED')
  return true
}

const CHARSET = ['CHARACTER SET', 'CHAR SET', 'CHARSET']

export function isAtCharset(tokens: Tokens): boolean {
  return tokens.isAt(...CHARSET, 'COLLATE')
}

/** Returns the character set of a CHARACTER SET or COLLATE clause, or undefined if the default one applies. */
export function parseCharset(tokens: Tokens): string | undefined {
  tokens.accept(...CHARSET, 'COLLATE')
  // A collation's name starts with its character set, except for MariaDB's uca1400 family.
  const charset = tokens.optionValue().toLowerCase().split('_')[0]
  return charset === 'default' || charset === 'uca1400' ? undefined : charset
}

export function parseDefault(tokens: Tokens): ColumnDefault | undefined {
  let value = parseOperand(tokens)
  // MariaDB accepts an expression without parentheses as a column's default. It is skipped, since it is no constant.
  while (tokens.peek()?.kind === 'symbol') {
    while (tokens.peek()?.kind === 'symbol') tokens.next()
    parseOperand(tokens)
    value = undefined
  }
  return value
}

function parseOperand(tokens: Tokens): ColumnDefault | undefined {
  const sign = tokens.accept('-') ? '-' : ''
  tokens.accept('+', 'NEXT VALUE FOR')
  const { kind, text, keyword } = tokens.next()
  if (kind === 'string') {
    let whole = text
    while (tokens.peek()?.kind === 'string') whole += tokens.next().text
    return { kind: 'text', text: whole }
  }
  const isCall = kind === 'word' && tokens.accept('(')
  if (NOW.includes(keyword)) return { kind: 'now' }
  if (kind !== 'word' || isCall) return undefined
  if (tokens.peek()?.kind === 'string' && (keyword === 'X' || keyword === 'B'))
    return { kind: keyword === 'X' ? 'hex' : 'bits', text: tokens.next().text }
  if (/^(_\w+|N|DATE|TIME|TIMESTAMP)$/.test(keyword)) return parseOperand(tokens)
  if (/^0[XB]/.test(keyword))
    return { kind: keyword[1] === 'X' ? 'hex' : 'bits', text: text.slice(2) }
  if (keyword === 'TRUE' || keyword === 'FALSE')
    return { kind: 'text', text: keyword === 'TRUE' ? '1' : '0' }
  return /^[\d.]/.test(text) ? { kind: 'text', text: sign + text } : undefined
}
