import { parseArgs, type ParseArgsOptionsConfig } from 'node:util'
import { nearestName } from '@samsa/base'
import type { Command, CommandInput } from './command.ts'
import type { Option, OptionMap, WordMap } from './option.ts'
import { mayContainSecret } from './secrets.ts'
import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

interface OptionToken {
  readonly kind: 'option'
  readonly name: string
  /** The option's name as typed, including dashes. */
  readonly rawName: string
  readonly value: string | undefined
  readonly inlineValue: boolean | undefined
}
type Token =
  | OptionToken
  | { readonly kind: 'positional'; readonly value: string }
  | { readonly kind: 'option-terminator' }
type Environment = Terminal['environment']

/** Parses `argv`, the arguments after the command's name. Throws `UsageError` if they are invalid. */
export function parseCommandLine(
  command: Command,
  argv: readonly string[],
  environment: Environment,
): Omit<CommandInput<Record<string, unknown>, Record<string, unknown>>, 'terminal'> {
  const known = { ...wordsAsOptions(command.words), ...command.options }
  const given = new Map<string, string[]>()
  const words: string[] = []
  for (const token of tokenize(known, argv)) {
    if (token.kind === 'option') {
      const [name, value] = readNegatable(known, token) ?? [
        token.name,
        readOptionValue(known, token),
      ]
      given.set(name, [...(given.get(name) ?? []), value])
    } else if (token.kind === 'positional') words.push(token.value)
  }
  const defaults = Object.values(command.options).reduce(
    (before, option) => option.expand?.(given, before) ?? before,
    environment,
  )
  return {
    words: readWords(command.words, words, given, mayContainSecret(argv)),
    options: readOptions(command.options, given, defaults),
  }
}

/** The options that may replace positional arguments, such as `--topic` of kafka-topics. */
export function wordsAsOptions(words: WordMap): OptionMap {
  const options: Record<string, Option<unknown>> = {}
  for (const word of Object.values(words)) {
    const { name, about, isList, option, completes } = word
    if (option === undefined) continue
    const spec = {
      ...(option.short === undefined ? {} : { short: option.short }),
      ...(completes === undefined ? {} : { completes }),
    }
    const kind = isList ? 'many' : 'one'
    options[option.name] = { kind, about, value: name, ...spec, read: (texts) => word.read(texts) }
  }
  return options
}

function tokenize(known: OptionMap, argv: readonly string[]): readonly Token[] {
  const options: ParseArgsOptionsConfig = {}
  for (const [name, { kind, short }] of Object.entries(known)) {
    const type = kind === 'flag' ? 'boolean' : 'string'
    options[name] = short === undefined ? { type } : { type, short }
  }
  return parseArgs({
    args: [...argv],
    options,
    strict: false,
    allowPositionals: true,
    tokens: true,
  }).tokens
}

/**
 * Suggests a replacement for an unknown option: the option that has this name in other Kafka tools, or else the one
 * with the closest spelling.
 */
function suggestOption(name: string, known: OptionMap): string | undefined {
  const [same] = Object.entries(known).find(([, it]) => it.elsewhere?.includes(name)) ?? []
  return same ?? (name.length > 1 ? nearestName(name, Object.keys(known)) : undefined)
}

/** Returns the name and value of a negatable flag; undefined for any other option. */
function readNegatable(
  known: OptionMap,
  { name, value }: OptionToken,
): [string, string] | undefined {
  if (known[name]?.isNegatable === true) return [name, value ?? 'true']
  const negated = name.replace(/^no-/, '')
  return value === undefined && known[negated]?.isNegatable === true
    ? [negated, 'false']
    : undefined
}

/** Returns an option's value, or an empty string for a flag. */
function readOptionValue(known: OptionMap, token: OptionToken): string {
  const { name, rawName, value, inlineValue } = token
  const option = Object.hasOwn(known, name) ? known[name] : undefined
  if (option === undefined) {
    const near = suggestOption(name, known)
    const hint = near === undefined ? '' : ` Did you mean --${near}?`
    throw new UsageError(`Unknown option '${rawName}'.${hint}`)
  }
  if (option.kind === 'flag') {
    if (value === undefined) return ''
    throw new UsageError(`${rawName} takes no value, got "${value}".`)
  }
  // An argument that starts with a dash is taken as the next option, not as this option's value. The exceptions are
  // a number, a lone `-` (stdin), and a value after `=`.
  if (value !== undefined && (inlineValue === true || !/^-[^\d]/.test(value))) return value
  const isName = value !== undefined && /^-[^-]./.test(value)
  const advice = mayContainSecret([rawName])
    ? ` If it starts with a dash, write --${name}=${option.value ?? 'VALUE'}.`
    : ` If the value is "${value}", write --${name}=${value}.`
  const hint = isName ? advice : ''
  throw new UsageError(`${rawName} ${option.value ?? 'VALUE'}: the value is missing.${hint}`)
}

function readOptions(
  options: OptionMap,
  given: ReadonlyMap<string, readonly string[]>,
  environment: Environment,
): Record<string, unknown> {
  const values: Record<string, unknown> = {}
  for (const [name, option] of Object.entries(options)) {
    const typed = given.get(name)
    const variable =
      typed === undefined ? option.environment?.find((it) => environment[it]) : undefined
    const texts = typed ?? defaultTexts(option, variable && environment[variable])
    if (texts.length === 0 && option.isRequired === true) {
      throw new UsageError(`${optionText(name, option)} is missing.`)
    }
    values[name] = option.read(texts, variable ?? `--${name}`)
  }
  return values
}

function defaultTexts(
  { fallback }: Option<unknown>,
  environmentValue: string | undefined,
): string[] {
  const text = environmentValue ?? fallback
  return text === undefined ? [] : [text]
}

function readWords(
  declared: WordMap,
  words: readonly string[],
  given: ReadonlyMap<string, readonly string[]>,
  hidesArguments: boolean,
): Record<string, unknown> {
  const values: Record<string, unknown> = {}
  let left = words
  for (const [key, word] of Object.entries(declared)) {
    const typed = word.option === undefined ? [] : (given.get(word.option.name) ?? [])
    const count = word.isList ? left.length : typed.length > 0 ? 0 : 1
    const texts = [...left.slice(0, count), ...typed]
    left = left.slice(count)
    if (texts.length === 0 && word.isRequired) throw new UsageError(`${word.name} is missing.`)
    values[key] = word.read(texts)
  }
  if (left[0] === undefined) return values
  throw new UsageError(
    hidesArguments
      ? 'Unexpected argument, not shown because it may be a secret. Put a value with spaces in quotes.'
      : `Unexpected argument '${left[0]}'.`,
  )
}

/** The shortest way to type an option, such as `-c FILE`. */
export function optionText(name: string, { short, value }: Option<unknown>): string {
  const text = short === undefined ? `--${name}` : `-${short}`
  return value === undefined ? text : `${text} ${value}`
}
