import type { OptionMap, ValuesOf, Word, WordMap } from './option.ts'
import type { JsonShape } from './shape.ts'
import type { Terminal } from './terminal.ts'

export { ExitCode } from './exit-code.ts'

export interface Example {
  /** The command line as typed in a shell, starting with `samsa`. */
  readonly line: string
  /** What the example does, if that is not obvious. */
  readonly about?: string
}

export interface CommandInput<Words, Options> {
  readonly words: Words
  readonly options: Options
  readonly terminal: Terminal
}

/**
 * A command: its arguments and options, declared as data, and its `run` function. Parsing, `--help`,
 * docs/command-line.md and shell completion all derive from the declaration. A command's module is loaded only when
 * it is called, which keeps startup fast.
 */
export interface Command {
  /** The positional arguments, in order. */
  readonly words: WordMap
  /** The options, keyed by long name. */
  readonly options: OptionMap
  /** Usage notes that help prints after the options. */
  readonly notes?: string
  readonly examples?: readonly Example[]
  /** The shape of the single document that `-o json` prints. */
  readonly json?: JsonShape<unknown>
  /**
   * The shape of each output line, for a command that streams one JSON object per line because its output may not
   * fit in memory. Such a command sets this instead of `json`.
   */
  readonly jsonLines?: JsonShape<unknown>
  /** Resolves with the exit code. Data goes to stdout, everything else to stderr. */
  run(given: CommandInput<Record<string, unknown>, Record<string, unknown>>): Promise<number>
}

interface Definition<Words extends WordMap, Options extends OptionMap> extends Omit<
  Command,
  'words' | 'options' | 'run'
> {
  readonly words?: Words
  readonly options?: Options
  run(given: CommandInput<ValuesOf<Words>, ValuesOf<Options>>): Promise<number>
}

/** Defines a command whose `run` receives values typed according to its declared arguments and options. */
export function command<
  const Words extends WordMap = Record<never, Word<unknown>>,
  const Options extends OptionMap = Record<never, never>,
>(definition: Definition<Words, Options>): Command {
  return { words: {}, options: {}, ...definition }
}

export interface CommandEntry {
  readonly words: readonly string[]
  /** The first line of the command's help, also shown in the list of commands. */
  readonly summary: string
  /** Names that other tools use for this command. Typing one of them suggests this command. */
  readonly elsewhere?: readonly string[]
  /** The script that contains the command: `node`, `operator` or a service's name. Defaults to `client`. */
  readonly script?: string
  /** The module that exports the command under its name: `topicListCommand` for `topic list`. */
  readonly module: string
}
