export { shownCommands } from './commands.table.ts'
export { formatCommand, type Invocation, quoteWord } from './format-command.ts'
