import { useMemo, useState } from 'preact/hooks'
import { IconButton } from '../../components/button.tsx'
import { formatInteger, formatPlural } from '../../components/format.ts'
import { Icon } from '../../components/icon.tsx'
import { escapeInvisible, Highlighted, searchFor } from './content-text.tsx'
import { findRoot, isContainer, type JsonSpan, listChildren, unescapeJson } from './json-tokens.ts'

const CHILDREN_STEP = 100
const STRING_STEP = 2000
/** A node starts open if it is this small, which bounds the elements of the first render. */
const OPEN_LENGTH_MAX = 4000
const OPEN_DEPTH_MAX = 5

interface NodeProps {
  text: string
  span: JsonSpan
  /** The node's field in a filter, such as `value.user.id`. */
  path: string
  texts: readonly string[]
  /** Whether each value has a button that searches the shown topic for it. */
  hasSearch?: boolean
  depth?: number
  isInString?: boolean
}

/** Renders only the open nodes. */
export function JsonNode(props: NodeProps) {
  const { text, span } = props
  const inner = useMemo(() => {
    if (!/^"[[{]/.test(text.slice(span.start, span.start + 2))) return undefined
    const json = JSON.parse(text.slice(span.start, span.end)) as string
    const root = findRoot(json)
    return root && !/^.\s*.\s*$/.test(json)
      ? { text: json, span: { ...root, name: span.name } }
      : undefined
  }, [text, span])
  if (inner) return <Branch {...props} {...inner} hasSearch={false} isInString />
  return isContainer(text, span.start) ? <Branch {...props} /> : <Leaf {...props} />
}

function Name({ span: { name } }: { span: JsonSpan }) {
  return name === undefined ? null : (
    <span class="json-name">{escapeInvisible(unescapeJson(name.slice(0, STRING_STEP)))}: </span>
  )
}

function Leaf({ text, span, path, texts, hasSearch = true }: NodeProps) {
  const [shown, setShown] = useState(STRING_STEP)
  const token = unescapeJson(text.slice(span.start, span.end))
  // A filter has fewer escapes than JSON.
  const isSearchable = token.length < 200 && path.length < 500 && !(path + token).includes('\\')
  return (
    <div class="json-line">
      <Name span={span} />
      <span class={token[0] === '"' ? 'json-string' : 'json-literal'}>
        <Highlighted text={token.slice(0, shown)} texts={texts} />
      </span>
      {token.length > shown && (
        <button type="button" class="json-more" onClick={() => setShown(shown * 8)}>
          {formatInteger(token.length - shown)} more characters
        </button>
      )}
      {hasSearch && isSearchable && (
        <IconButton
          icon="search"
          label={`Search for ${path} = ${token}`}
          onClick={() => searchFor(`${path} = ${token}`)}
        />
      )}
    </div>
  )
}

function pathOf(parent: string, { name }: JsonSpan, index: number): string {
  if (name === undefined) return `${parent}[${index}]`
  return /^"[a-z_]\w*"$/i.test(name)
    ? `${parent}.${name.slice(1, -1)}`
    : `${parent}[${unescapeJson(name)}]`
}

function Branch({ text, span, path, texts, hasSearch = true, depth = 0, isInString }: NodeProps) {
  const isSmall = span.end - span.start < OPEN_LENGTH_MAX && depth < OPEN_DEPTH_MAX
  const [isOpen, setOpen] = useState(depth === 0 || isSmall)
  const [shown, setShown] = useState(CHILDREN_STEP)
  const { children, count } = useMemo(() => listChildren(text, span, shown), [text, span, shown])
  const [opening, closing] = [text[span.start], text[span.end - 1]]
  if (count === 0)
    return (
      <div class="json-line">
        <Name span={span} />
        {opening}
        {closing}
      </div>
    )
  return (
    <div>
      <button
        type="button"
        class="json-toggle"
        aria-expanded={isOpen}
        aria-label={`${path.slice(-200)}, ${formatPlural(count, 'item')}`}
        onClick={() => setOpen(!isOpen)}
      >
        <Icon name={isOpen ? 'chevronDown' : 'chevronRight'} />
        <Name span={span} />
        {opening}
        {!isOpen && (
          <span class="muted"> {formatPlural(count, opening === '{' ? 'field' : 'item')} </span>
        )}
        {!isOpen && closing}
        {isInString && <small> JSON in a string</small>}
      </button>
      {isOpen && (
        <>
          <div class="json-children">
            {children.map((child, index) => (
              <JsonNode
                key={child.start}
                text={text}
                span={child}
                path={pathOf(path, child, index)}
                texts={texts}
                hasSearch={hasSearch}
                depth={depth + 1}
              />
            ))}
            {count > shown && (
              <button
                type="button"
                class="json-more"
                onClick={() => setShown(shown + 5 * CHILDREN_STEP)}
              >
                {formatInteger(count - shown)} more
              </button>
            )}
          </div>
          {closing}
        </>
      )}
    </div>
  )
}
