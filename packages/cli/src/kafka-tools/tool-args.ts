import { UsageError } from '../frame/usage-error.ts'
import { parseJavaNumber, type JavaNumberType } from './java-text.ts'
import { JavaException } from './java-exception.ts'

export interface ToolOption {
  readonly about: string
  /** The name of the value in the help, such as `TOPIC`. An option without one is a flag. */
  readonly value?: string
  /** Whether the value may be left out, or may be several arguments. By default it is exactly one argument. */
  readonly arity?: 'optional' | 'several'
  /** Other spellings, without dashes: older names and single letters. */
  readonly aliases?: readonly string[]
  /** The value if the option is not given. */
  readonly fallback?: string
  /** The type that `ToolArgs.number` reads. Defaults to `Integer`. With argparse4j, the parser checks a type set here. */
  readonly type?: JavaNumberType
  /** For argparse4j only: the valid values. */
  readonly choices?: readonly string[]
  readonly isRequired?: boolean
  /** For argparse4j only: options with the same group exclude each other. `isRequired` then requires one of them. */
  readonly group?: string
  /** Why the option, which only tunes Java's client, has no effect. Using it then prints a warning. */
  readonly ignored?: string
  /** Why using the option is an error. Of Kafka's current flags, only those for a Java class or its metrics have this. */
  readonly unsupported?: string
}

/** Options by name, without dashes. */
export type ToolOptions = Readonly<Record<string, ToolOption>>

/** One use of an option on the command line. */
export interface GivenOption {
  readonly name: string
  /** The name or alias that was used. */
  readonly spelling: string
  readonly values: readonly string[]
}

export interface ParsedArgs {
  /** The options of the tool and of the chosen subcommand. */
  readonly options: ToolOptions
  readonly given: readonly GivenOption[]
  /** The arguments that are not options. */
  readonly words: readonly string[]
  readonly subcommand: string | undefined
  /** Whether a repeated option keeps its last value. Otherwise it is an error to read a single value from it. */
  readonly keepsLastValue: boolean
}

/** A tool's parsed command line. Methods take an option's name, never an alias. */
export class ToolArgs {
  readonly words: readonly string[]
  readonly subcommand: string | undefined
  readonly #parsed: ParsedArgs

  constructor(parsed: ParsedArgs) {
    this.words = parsed.words
    this.subcommand = parsed.subcommand
    this.#parsed = parsed
  }

  get isEmpty(): boolean {
    return this.#parsed.given.length === 0 && this.words.length === 0
  }

  /** False for an option that the tool does not have, so that shared code can check any option. */
  has(name: string): boolean {
    return this.#uses(name).length > 0
  }

  /** The spellings with which the option was given, for a tool that warns about an old one. */
  spellings(name: string): readonly string[] {
    return this.#uses(name).map(({ spelling }) => spelling)
  }

  /** The uses of several options, in the order of the command line. */
  inOrder(...names: readonly string[]): readonly GivenOption[] {
    return this.#parsed.given.filter((use) => names.includes(use.name))
  }

  /** All values of an option that may be repeated. */
  all(name: string): readonly string[] {
    const values = this.#uses(name).flatMap((use) => use.values)
    const fallback = this.#parsed.options[name]?.fallback
    return values.length === 0 && fallback !== undefined ? [fallback] : values
  }

  text(name: string): string | undefined {
    const values = this.all(name)
    if (values.length <= 1 || this.#parsed.keepsLastValue) return values.at(-1)
    throw new JavaException(
      'joptsimple.MultipleArgumentsForOptionException',
      `Found multiple arguments for option ${name}, but you asked for only one`,
    )
  }

  number(name: string): number | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    const value = parseJavaNumber(text, this.#parsed.options[name]?.type)
    if (value !== undefined) return value
    throw new JavaException(
      'joptsimple.OptionArgumentConversionException',
      `Cannot parse argument '${text}' of option ${name}`,
    )
  }

  /** Throws `UsageError` unless all these options are given. */
  require(...names: readonly string[]): void {
    const missing = names.find((name) => !this.has(name))
    if (missing !== undefined) throw new UsageError(`Missing required argument "[${missing}]"`)
  }

  /** Throws `UsageError` if the option is given together with one of the others. */
  forbid(name: string, others: readonly string[]): void {
    const other = others.find((it) => this.has(it))
    if (other === undefined || !this.has(name)) return
    throw new UsageError(`Option "[${name}]" can't be used with option "[${other}]"`)
  }

  #uses(name: string): readonly GivenOption[] {
    return this.#parsed.given.filter((use) => use.name === name)
  }
}

/** Maps each name and alias to the option's name. */
export function namesBySpelling(options: ToolOptions): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(options).flatMap(([name, { aliases = [] }]) =>
      [name, ...aliases].map((spelling) => [spelling, name] as const),
    ),
  )
}

/** Returns the exact match if there is one, otherwise all the names that start with the text. */
export function matchPrefix(typed: string, names: readonly string[]): readonly string[] {
  return names.includes(typed) ? [typed] : names.filter((name) => name.startsWith(typed))
}

/** Splits `name=value` at the first `=`. */
export function splitAtEquals(text: string): readonly [string, string | undefined] {
  const at = text.indexOf('=')
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)]
}

/** Whether an argument starts with a dash and is not a negative number. */
export function looksLikeOption(argument: string): boolean {
  return /^-./.test(argument) && !/^-\d*\.?\d+$/.test(argument)
}

export function withDashes(spelling: string): string {
  return spelling.length === 1 ? `-${spelling}` : `--${spelling}`
}
