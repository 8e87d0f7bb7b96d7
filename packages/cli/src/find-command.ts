import { commands } from './commands.table.ts'
import type { Command, CommandEntry } from './frame/command.ts'
import { importModule } from './import-module.ts'
import type { Tool } from './kafka-tools/tool.ts'
import { type ToolEntry, tools } from './tools.table.ts'

/**
 * Finds the command that the leading arguments name, and returns it with the remaining arguments; undefined if
 * there is none.
 */
export function findCommand(
  argv: readonly string[],
): { readonly entry: CommandEntry; readonly rest: readonly string[] } | undefined {
  const entry = commands.findLast(({ words }) => words.every((word, index) => argv[index] === word))
  return entry && { entry, rest: argv.slice(entry.words.length) }
}

/** The subcommands under a first word, such as all `topic …` commands. */
export function commandGroup(word: string): readonly CommandEntry[] {
  return commands.filter(({ words }) => words.length > 1 && words[0] === word)
}

/** Finds a tool by its name, with or without `.sh`. */
export function findTool(word: string | undefined): ToolEntry | undefined {
  return tools.find(({ name }) => word === name || word === `${name}.sh`)
}

export async function loadCommand({ module, words }: CommandEntry): Promise<Command> {
  return (await importModule(module))[toCamelCase(`${words.join('-')}-command`)] as Command
}

export async function loadTool({ module, name }: ToolEntry): Promise<Tool> {
  return (await importModule(module))[toCamelCase(`${name.replace(/^kafka-/, '')}-tool`)] as Tool
}

function toCamelCase(name: string): string {
  return name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase())
}
