import { BrokerError, escapeControls, escapeUnprintable } from '@samsa/base'
import { type Command, type CommandEntry, ExitCode } from './command.ts'
import { commandHelp } from './help.ts'
import { parseCommandLine } from './parse.ts'
import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Runs a command and resolves with its exit code. `argv` holds the arguments after the command's name. */
export async function runEntry(
  entry: CommandEntry,
  command: Command,
  argv: readonly string[],
  unescaped: Terminal,
): Promise<number> {
  const terminal = escapingControls(unescaped)
  const name = entry.words.join(' ')
  const end = argv.indexOf('--')
  const beforeEnd = end < 0 ? argv : argv.slice(0, end)
  if (beforeEnd.includes('--help') || beforeEnd.includes('-h')) {
    await terminal.print(commandHelp(name, entry.summary, command, terminal.columns))
    return ExitCode.done
  }
  try {
    const given = parseCommandLine(command, argv, terminal.environment)
    const announced = Object.entries(command.options).reduce(
      (before, [key, option]) => option.announce?.(given.options[key], before) ?? before,
      terminal,
    )
    return await command.run({ ...given, terminal: announced })
  } catch (error) {
    return report(error, name, terminal)
  }
}

/**
 * Wraps a terminal so that control characters in text are escaped, since text may contain untrusted names and
 * messages. Bytes are data and pass through unchanged.
 */
function escapingControls(terminal: Terminal): Terminal {
  const { showStatus } = terminal
  return {
    environment: terminal.environment,
    isInteractive: terminal.isInteractive,
    get columns() {
      return terminal.columns
    },
    input: () => terminal.input(),
    onStop: (stop) => terminal.onStop(stop),
    print: (data) => terminal.print(typeof data === 'string' ? escapeControls(data) : data),
    printConfirmed: terminal.printConfirmed,
    printMessage: (text) => terminal.printMessage(escapeControls(text)),
    showStatus: showStatus && ((text) => showStatus(escapeUnprintable(text))),
    prompt: (question) => terminal.prompt(escapeUnprintable(question)),
  }
}

/**
 * Prints an error and returns the exit code. Expected errors print one line per failure; a bug prints its stack.
 * Untrusted names in the message are escaped.
 */
function report(error: unknown, name: string, terminal: Terminal): number {
  if (error instanceof UsageError) {
    terminal.printMessage(
      `samsa ${name}: ${escapeUnprintable(error.message)} See samsa ${name} --help.`,
    )
    return ExitCode.usage
  }
  const text = error instanceof BrokerError ? error.message : (error as Error).stack
  const lines = (text ?? String(error)).split('\n')
  terminal.printMessage(
    error instanceof BrokerError
      ? lines.map((line) => `samsa ${name}: ${escapeUnprintable(line)}`).join('\n')
      : `samsa ${name}: ${lines.join('\n')}`,
  )
  return ExitCode.failed
}
