import { access } from '../frame/api.ts'
import { CopyButton } from './button.tsx'
import { Icon } from './icon.tsx'

/** Quotes a word for a POSIX shell, so that a name from the cluster cannot become a command of its own. */
export function quoteWord(word: string | number): string {
  const text = String(word)
  return /^[\w@%+:,./-][\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}

/** Builds a `samsa` command that connects to the console's cluster. */
export function samsaCommand(...words: readonly (string | number)[]): string {
  const { bootstrap } = access.value
  return ['samsa', ...words, ...(bootstrap === 'localhost:9092' ? [] : ['-b', bootstrap])]
    .map(quoteWord)
    .join(' ')
}

export function Command({ text }: { text: string }) {
  return (
    <div class="command">
      <Icon name="terminal" />
      <code>{text}</code>
      <CopyButton text={text} label="Copy the command" />
    </div>
  )
}
