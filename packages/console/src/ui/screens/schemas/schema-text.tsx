import { useState } from 'preact/hooks'
import { Button } from '../../components/button.tsx'
import { formatPlural } from '../../components/format.ts'

const CONTEXT_LINES = 8

export function SchemaText({ text }: { text: string }) {
  return <pre class="schema-text">{text}</pre>
}

/** Each line begins with `-`, `+` or a blank. Lines far from every change are folded. */
export function SchemaDiff({ lines }: { lines: readonly string[] }) {
  const [isWhole, setWhole] = useState(false)
  const count = (mark: string): number => lines.filter((line) => line[0] === mark).length
  const isChanged = count(' ') < lines.length
  const isShown = lines.map(
    (_, index) =>
      isWhole ||
      !isChanged ||
      lines
        .slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1)
        .some((line) => line[0] !== ' '),
  )
  return (
    <>
      <div class="schema-summary row">
        <span class="muted" role="status">
          {isChanged
            ? `${formatPlural(count('+'), 'line')} added, ${formatPlural(count('-'), 'line')} removed`
            : 'The two versions have the same text.'}
        </span>
        {isShown.includes(false) && (
          <Button variant="quiet" onClick={() => setWhole(true)}>
            Show all lines
          </Button>
        )}
      </div>
      <pre class="schema-text schema-diff">
        {lines.map((line, index) => {
          if (!isShown[index])
            return (
              isShown[index - 1] !== false && (
                <span key={index} class="muted">
                  {'  ⋯'}
                </span>
              )
            )
          const Tag = line[0] === '+' ? 'ins' : line[0] === '-' ? 'del' : 'span'
          return <Tag key={index}>{`${line[0]} ${line.slice(1)}`}</Tag>
        })}
      </pre>
    </>
  )
}
