import { escapeUnprintable, nearestName } from '@samsa/base'
import { commandGroup, commands, findCommand } from './command-tree.ts'
import { ExitCode, type CommandEntry } from './frame/command.ts'
import { overview } from './frame/help.ts'
import { runEntry } from './frame/run-entry.ts'
import { mayContainSecret } from './frame/secrets.ts'
import type { Terminal } from './frame/terminal.ts'

function isHelp(word: string | undefined): boolean {
  return word === 'help' || word === '--help' || word === '-h'
}

function isVersion(word: string): boolean {
  return word === '--version' || word === '-V' || word === '-v'
}

/** Runs what `argv` asks for and resolves with the exit code: 0 done, 1 failed, 2 not understood. */
export async function runCommand(argv: readonly string[], terminal: Terminal): Promise<number> {
  const [first, ...others] = argv
  if (first === '__complete') {
    const { complete } = await import('./completion/complete.ts')
    return complete(others, terminal)
  }
  if (first === undefined) return showHelp(terminal, overview(commands, terminal.columns), first)
  if (isHelp(first)) {
    const topic = others.filter((word) => !isHelp(word))
    if (topic.length === 0) return showHelp(terminal, overview(commands, terminal.columns), first)
    return runCommand([...topic, '--help'], terminal)
  }
  const found = findCommand(isVersion(first) ? ['version', ...others] : argv)
  if (found === undefined) return withoutCommand(argv, terminal)
  return runEntry(found.entry, found.rest, terminal)
}

/** Asked for, help is all there is to do; otherwise a command is missing. */
function showHelp(terminal: Terminal, text: string, askedWith: string | undefined): number {
  void terminal.print(text)
  return askedWith === undefined ? ExitCode.usage : ExitCode.done
}

function withoutCommand(argv: readonly string[], terminal: Terminal): number {
  const [first = '', second] = argv
  const group = commandGroup(first)
  const isGroup = group.length > 0
  if (isGroup && (second === undefined || isHelp(second))) {
    return showHelp(terminal, overview(group, terminal.columns, first), second)
  }
  if (first.startsWith('-')) {
    terminal.tell('samsa: the command comes first, its options behind it. See samsa --help.')
    return ExitCode.usage
  }
  const shown = mayContainSecret(argv)
    ? argv.slice(0, 2).filter((word) => /^[a-z-]+$/.test(word))
    : argv
  const asked = escapeUnprintable(shown.filter((word) => !isHelp(word)).join(' '))
  const near = isGroup
    ? (commandElsewhere(`${first} ${second}`) ?? nearestCommand(`${first} ${second}`, group))
    : (nearestCommand(`${first} ${second}`, commands) ??
      nearestCommand(`${second} ${first}`, commands) ??
      nearestCommand(first, commands))
  const hint = near === undefined ? '' : ` Did you mean samsa ${near}?`
  const help = isGroup ? `samsa ${first} --help` : 'samsa --help'
  terminal.tell(`samsa: there is no command "${asked}".${hint} See ${help}.`)
  return ExitCode.usage
}

/** What other tools call so, wherever it stands here: `topic consume`. */
function commandElsewhere(name: string): string | undefined {
  return commands.find(({ elsewhere }) => elsewhere?.includes(name))?.words.join(' ')
}

/** Of whole commands, first words, and what other tools call them. */
function nearestCommand(name: string, entries: readonly CommandEntry[]): string | undefined {
  const meant = new Map<string, string>()
  for (const { words, elsewhere = [] } of entries) {
    const command = words.join(' ')
    for (const known of elsewhere) meant.set(known, command)
    meant.set(command, command)
    meant.set(words[0] ?? '', words[0] ?? '')
  }
  return meant.get(name) ?? meant.get(nearestName(name, meant.keys()) ?? '')
}
