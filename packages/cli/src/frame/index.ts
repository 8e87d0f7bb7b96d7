/** What a command outside this package needs to declare itself. */
export { command, type Command, ExitCode } from './command.ts'
export { duration } from './duration.ts'
export { flag, integer, port, text, texts, words } from './option.ts'
export { UsageError } from './usage-error.ts'
