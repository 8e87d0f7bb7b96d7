import type { Terminal } from '../frame/terminal.ts'
import type { ToolArgs, ToolOptions } from './tool-args.ts'

export interface ToolContext {
  readonly args: ToolArgs
  /** The standard streams. Control characters are not escaped, because Apache Kafka's tools print them as they are. */
  readonly terminal: Terminal
  /** Writes a line to stdout. For unbounded output, await `terminal.print` instead. */
  readonly print: (line?: string) => void
  /** Writes a line to stderr. */
  readonly warn: (line: string) => void
}

export interface Subcommand {
  readonly about: string
  readonly options: ToolOptions
  /** Why Samsa does not support the subcommand. Using it is then an error. */
  readonly unsupported?: string
}

/** One of Apache Kafka's command-line tools. Its flags, stdout and exit codes are those of the original. */
export interface Tool {
  /** What the tool does, for the first line of its help. */
  readonly about: string
  /** The Java library that parses the original's arguments. The two differ in syntax, errors and `--help`. */
  readonly parser: 'jopt-simple' | 'argparse4j'
  /** Whether a unique prefix selects an option. Always so with argparse4j. Most jopt-simple tools turn it off. */
  readonly allowsAbbreviations?: boolean
  /** For argparse4j only: whether an argument `@FILE` stands for the lines of that file. */
  readonly readsArgumentFiles?: boolean
  /** For jopt-simple only: whether the tool runs without arguments, instead of printing its help. */
  readonly runsWithoutArguments?: boolean
  readonly options: ToolOptions
  /** For argparse4j only. The tool's own options go before the subcommand, and the subcommand's after it. */
  readonly subcommands?: Readonly<Record<string, Subcommand>>
  /**
   * Resolves with the exit code. A rejection exits with 1 and prints to stderr: a `UsageError` with the help, and
   * any other expected error as a Java exception.
   */
  run(context: ToolContext): Promise<number>
}
