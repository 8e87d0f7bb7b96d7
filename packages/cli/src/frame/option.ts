import type { Address } from '@samsa/base'
import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** The source of shell completions for an option or argument: paths, names fetched from a broker, or a fixed list. */
export type Completes = 'file' | 'folder' | BrokerNames | readonly string[]

export type BrokerNames = 'topic' | 'group' | 'transaction'

/** An option's declaration: its names, help text and default. */
export interface OptionSpec {
  /** The option's description in `--help`. The default and the valid values are appended automatically. */
  readonly about: string
  /** The option's one-letter alias. */
  readonly short?: string
  /** The placeholder for the value in help, such as `FILE`. */
  readonly value?: string
  /** The default value, as a user would type it. */
  readonly fallback?: string
  /** Text that describes the option's default in `--help`, if the default is not a literal value. */
  readonly without?: string
  /** Environment variables to use if the option is not given. The first one that is set wins. */
  readonly environment?: readonly string[]
  readonly isRequired?: boolean
  readonly completes?: Completes
  /** The help section that lists the option. Defaults to `Options`. */
  readonly section?: string
  /** Names that kcat, rpk and Kafka's tools use for this option. Typing one of them suggests this option. */
  readonly elsewhere?: readonly string[]
  /** For the `--yes` of a command that asks: what the manual says it does with neither this flag nor a terminal. */
  readonly unconfirmed?: 'proceeds' | 'fails' | 'changes nothing'
}

/** A command-line option's declaration and parser. */
export interface Option<Value> extends OptionSpec {
  readonly kind: 'flag' | 'one' | 'many'
  /** For a flag: `--no-NAME` and `--NAME=VALUE` are accepted too. `read` gets the value, or `true` or `false`. */
  readonly isNegatable?: boolean
  /** The valid values, if they are a fixed list. */
  readonly choices?: readonly string[]
  /**
   * For an option that stands for others: runs before any option is read, may add to the typed options, and returns
   * the environment from which the rest take their defaults.
   */
  expand?(
    given: Map<string, string[]>,
    environment: Terminal['environment'],
  ): Terminal['environment']
  /**
   * For an option whose effect the user must see: runs before the command, may print a message, and returns the
   * terminal that the command gets.
   */
  announce?(value: unknown, terminal: Terminal): Terminal
  /** Parses the option's values from the command line. The label names the option in error messages. */
  read(texts: readonly string[], label: string): Value
}

export type OptionMap = Readonly<Record<string, Option<unknown>>>

/** A positional argument. */
export interface Word<Value> {
  /** The placeholder in help, such as `TOPIC`. */
  readonly name: string
  readonly about: string
  readonly isRequired: boolean
  readonly isList: boolean
  readonly completes?: Completes
  /** An option that may be used instead of the positional argument. */
  readonly option?: { readonly name: string; readonly short?: string }
  read(texts: readonly string[]): Value
}

export type WordMap = Readonly<Record<string, Word<unknown>>>

/** The parsed value types of a command's declared options or arguments. */
export type ValuesOf<Declared extends OptionMap | WordMap> = {
  readonly [Name in keyof Declared]: ReturnType<Declared[Name]['read']>
}

/** An option's value type: includes undefined unless the option has a default or is required. */
export type OptionValue<Value, Spec> = Spec extends { fallback: string } | { isRequired: true }
  ? Value
  : Value | undefined

/** An option with a single value. `parse` throws `UsageError` for an invalid one. */
export function valued<Value, const Spec extends OptionSpec>(
  spec: Spec,
  parse: (text: string, label: string) => Value,
  choices?: readonly string[],
): Option<OptionValue<Value, Spec>> {
  return {
    ...spec,
    kind: 'one',
    ...(choices === undefined ? {} : { choices }),
    read: (texts, label) => {
      const text = texts.at(-1)
      return (text === undefined ? undefined : parse(text, label)) as OptionValue<Value, Spec>
    },
  }
}

/** A boolean option without a value. */
export function flag(spec: OptionSpec): Option<boolean> {
  return { ...spec, kind: 'flag', read: (texts) => texts.length > 0 }
}

export function text<const Spec extends OptionSpec>(spec: Spec): Option<OptionValue<string, Spec>> {
  return valued(spec, (value) => value)
}

/** A string option that may be repeated. */
export function texts(spec: OptionSpec): Option<readonly string[]> {
  return { ...spec, kind: 'many', read: (values) => values }
}

export function oneOf<Choice extends string, const Spec extends OptionSpec>(
  choices: readonly Choice[],
  spec: Spec,
): Option<OptionValue<Choice, Spec>> {
  const parse = (value: string, label: string): Choice => {
    const chosen = choices.find((choice) => choice === value)
    if (chosen !== undefined) return chosen
    const wanted = choices.length === 2 ? choices.join(' or ') : `one of ${choices.join(', ')}`
    throw new UsageError(`${label} expects ${wanted}, got "${value}".`)
  }
  return valued(spec, parse, choices)
}

/**
 * A repeatable option that filters groups or transactions by state, ignoring case. An unknown state is rejected,
 * because it would otherwise silently match nothing.
 */
export function stateOption(known: readonly string[], about: string): Option<readonly string[]> {
  return {
    ...texts({ value: 'STATE', about, completes: known }),
    read: (given, label) =>
      given.map((name) => {
        const state = known.find((it) => it.toLowerCase() === name.toLowerCase())
        if (state !== undefined) return state
        throw new UsageError(`${label} expects one of ${known.join(', ')}, got "${name}".`)
      }),
  }
}

/**
 * An integer option with a minimum and a maximum. The caller supplies a description of the expected value for the
 * error message.
 */
export function integer<const Spec extends OptionSpec>(
  spec: Spec,
  min: number,
  max: number = Number.MAX_SAFE_INTEGER,
  what: string = 'an integer',
): Option<OptionValue<number, Spec>> {
  return valued(spec, (value, label) => {
    const number = Number(value)
    if (/^-?\d+$/.test(value) && number >= min && number <= max) return number
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
    throw new UsageError(`${label} expects ${what} ${range}, got "${value}".`)
  })
}

/** A TCP port option; 0 means any free port. */
export function port<const Spec extends OptionSpec>(spec: Spec): Option<OptionValue<number, Spec>> {
  return integer(spec, 0, 65_535, 'a port')
}

export function parseHttpAddress(value: string, label: string): Address {
  const [, host, port] = /^\[?([^\s/[\]]*?)\]?:(\d{1,5})$/.exec(value) ?? []
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
  throw new UsageError(`${label} expects HOST:PORT or :PORT, got "${value}".`)
}

type WordSpec = Pick<Word<unknown>, 'completes' | 'option'>

/** A required positional argument. */
export function word(name: string, about: string, spec: WordSpec = {}): Word<string> {
  const read = ([value = '']: readonly string[]): string => value
  return { name, about, ...spec, isRequired: true, isList: false, read }
}

export function optionalWord(
  name: string,
  about: string,
  spec: WordSpec = {},
): Word<string | undefined> {
  return { name, about, ...spec, isRequired: false, isList: false, read: ([value]) => value }
}

/** All remaining positional arguments; at least one is required. */
export function words(name: string, about: string, spec: WordSpec = {}): Word<readonly string[]> {
  return { name, about, ...spec, isRequired: true, isList: true, read: (values) => values }
}

/** All remaining positional arguments; there may be none. */
export function optionalWords(
  name: string,
  about: string,
  spec: WordSpec = {},
): Word<readonly string[]> {
  return { name, about, ...spec, isRequired: false, isList: true, read: (values) => values }
}
