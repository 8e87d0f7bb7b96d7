/** Reads the options of `.proto` text, without looking up their names. */
import { type Option, OPTION_DEPTH_MAX, type OptionValue } from './model.ts'
import type { Tokens } from './tokens.ts'

/** Reads `name = value`. A list, which Confluent allows and protoc does not, becomes one option for each item. */
export function parseOption(tokens: Tokens, into: Option[]): void {
  const path: string[] = []
  do {
    if (tokens.skip('(')) {
      path.push(`(${tokens.readDottedName('the name of an option')})`)
      tokens.expect(')')
    } else path.push(tokens.readWord('the name of an option'))
  } while (tokens.skip('.'))
  tokens.expect('=')
  const value = parseValueOrList(tokens, path.length)
  const items = value.kind === 'list' ? value.items : [value]
  tokens.budget.spend(items.length * path.join('.').length)
  for (const item of items) into.push({ path, value: item })
}

/** Reads `[name = value, …]` if it follows. */
export function parseBracketOptions(tokens: Tokens, into: Option[]): void {
  if (!tokens.skip('[')) return
  do parseOption(tokens, into)
  while (tokens.skip(','))
  tokens.expect(']')
}

function parseValueOrList(tokens: Tokens, depth: number): OptionValue {
  if (!tokens.skip('[')) return parseValue(tokens, depth)
  const items: OptionValue[] = []
  while (!tokens.skip(']')) {
    items.push(parseValue(tokens, depth))
    if (tokens.text !== ']') tokens.expect(',')
  }
  return { kind: 'list', items }
}

function parseValue(tokens: Tokens, depth: number): OptionValue {
  if (depth >= OPTION_DEPTH_MAX) tokens.fail(`an option has ${OPTION_DEPTH_MAX} or more levels`)
  // Writing a value indents it once for each level.
  tokens.budget.spend(4 * depth)
  if (tokens.kind === 'string') return { kind: 'string', bytes: tokens.readString() }
  if (tokens.kind === 'word' || (tokens.isLenient && tokens.text === '.'))
    return { kind: 'literal', text: tokens.readDottedName('a value') }
  const open = tokens.skipOneOf('{', '<')
  if (open !== undefined) return parseMessage(tokens, open === '{' ? '}' : '>', depth)
  const sign = tokens.skip('-') ? '-' : ''
  if (tokens.kind !== 'number' && !/^(?:inf|infinity|nan)$/i.test(tokens.text))
    tokens.failExpecting('a value')
  // The stored text has these spellings, because clients that use protobufjs read no others.
  return {
    kind: 'literal',
    text:
      sign +
      tokens
        .next()
        .replace('0X', '0x')
        .replace(/^infinity$/i, 'inf'),
  }
}

function parseMessage(tokens: Tokens, close: string, depth: number): OptionValue {
  const entries: [string, OptionValue][] = []
  while (!tokens.skip(close)) {
    let name: string
    if (tokens.skip('[')) {
      name = tokens.readDottedName('the name of an extension')
      while (tokens.skip('/')) name += `/${tokens.readDottedName('the name of a type')}`
      name = `[${name}]`
      tokens.expect(']')
    } else name = tokens.readWord(`a field name or '${close}'`)
    tokens.skip(':')
    entries.push([name, parseValueOrList(tokens, depth + 1)])
    tokens.skipOneOf(',', ';')
  }
  return { kind: 'message', entries }
}
