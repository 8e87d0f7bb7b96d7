import { shownCommands } from '../../commands/commands.table.ts'
import { formatCommand, type Invocation } from '../../commands/format-command.ts'
import { access } from '../frame/api.ts'
import { CopyButton } from './button.tsx'
import { Icon } from './icon.tsx'

type Commands = typeof shownCommands

/** Writes a `samsa` command for the console's cluster. Returns undefined if it would not be safe to paste. */
export function samsaCommand<Name extends keyof Commands>(
  name: Name,
  ...values: Parameters<Commands[Name]>
): string | undefined {
  const describe = shownCommands[name] as (...given: readonly unknown[]) => Invocation
  return formatCommand(access.value.commandTarget, describe(...values))
}

/** Joins commands that run one after the other. Returns undefined if one is missing. */
export function chainCommands(commands: readonly (string | undefined)[]): string | undefined {
  return commands.length === 0 || commands.includes(undefined) ? undefined : commands.join(' && ')
}

export function Command({ text }: { text: string | undefined }) {
  if (text === undefined) return null
  return (
    <div class="command">
      <Icon name="terminal" />
      <code>
        {/* A line breaks neither inside a word nor between an option and its value. */}
        {text
          .split(/(?<!\S)(-\S+ [^\s|-]\S*|[^\s-]*-\S*)/)
          .map((part, index) => (index % 2 === 1 ? <span key={index}>{part}</span> : part))}
      </code>
      <CopyButton text={text} label="Copy the command" />
    </div>
  )
}
