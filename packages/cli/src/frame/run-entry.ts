import { BrokerError, escapeUnprintable } from '@samsa/base'
import { type CommandEntry, ExitCode } from './command.ts'
import { commandHelp } from './help.ts'
import { parseCommandLine } from './parse.ts'
import type { Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Resolves with the exit code. `argv` is what follows the command's words. */
export async function runEntry(
  entry: CommandEntry,
  argv: readonly string[],
  terminal: Terminal,
): Promise<number> {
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
