import { typedWords } from '../completion/typed-words.ts'
import { findCommand, findTool } from '../find-command.ts'
import { isHelp } from '../frame/help-word.ts'

/** Returns the script that contains the command which the arguments run, explain or complete. */
export function scriptFor(argv: readonly string[]): string {
  const [first, ...others] = argv
  if (isHelp(first)) return scriptFor(others.filter((word) => !isHelp(word)))
  const found = findCommand(first === '__complete' ? typedWords(others) : argv)
  return (found?.entry ?? findTool(first))?.script ?? 'client'
}
