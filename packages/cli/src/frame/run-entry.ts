import { BrokerError, escapeControls, escapeUnprintable } from '@samsa/base'
import { type CommandEntry, ExitCode } from './command.ts'
import { commandHelp } from './help.ts'
import { parseCommandLine } from './parse.ts'
import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Resolves with the exit code. `argv` is what follows the command's words. */
export async function runEntry(
  entry: CommandEntry,
  argv: readonly string[],
  unescaped: Terminal,
): Promise<number> {
  const terminal = escapingControls(unescaped)
  const command = await entry.load()
  const name = entry.words.join(' ')
  const end = argv.indexOf('--')
  const beforeEnd = end < 0 ? argv : argv.slice(0, end)
  if (beforeEnd.includes('--help') || beforeEnd.includes('-h')) {
    await terminal.print(commandHelp(name, entry.summary, command, terminal.columns))
    return ExitCode.done
  }
  try {
    const given = parseCommandLine(command, argv, terminal.environment)
    return await command.run({ ...given, terminal })
  } catch (error) {
    return report(error, name, terminal)
  }
}

/**
 * Text can contain names and messages that others chose, so no command can send control characters with it. Bytes
 * are data and pass unchanged.
 */
function escapingControls(terminal: Terminal): Terminal {
  return {
    environment: terminal.environment,
    isTyped: terminal.isTyped,
    get columns() {
      return terminal.columns
    },
    input: () => terminal.input(),
    onStop: (stop) => terminal.onStop(stop),
    print: (data) => terminal.print(typeof data === 'string' ? escapeControls(data) : data),
    tell: (text) => terminal.tell(escapeControls(text)),
    ask: (question) => terminal.ask(escapeUnprintable(question)),
  }
}

/**
 * What the world did is told in one sentence, or a line for each; a bug of ours with its stack. Names in it, which
 * may be anybody's, cannot steer the terminal.
 */
function report(error: unknown, name: string, terminal: Terminal): number {
  if (error instanceof UsageError) {
    terminal.tell(`samsa ${name}: ${escapeUnprintable(error.message)} See samsa ${name} --help.`)
    return ExitCode.usage
  }
  const text = error instanceof BrokerError ? error.message : (error as Error).stack
  const lines = (text ?? String(error)).split('\n')
  terminal.tell(
    error instanceof BrokerError
      ? lines.map((line) => `samsa ${name}: ${escapeUnprintable(line)}`).join('\n')
      : `samsa ${name}: ${lines.join('\n')}`,
  )
  return ExitCode.failed
}
