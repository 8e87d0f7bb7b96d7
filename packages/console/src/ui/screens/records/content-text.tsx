import type { Content, RecordKind } from '../../../api/records/types.ts'
import { Badge, type Tone } from '../../components/badge.tsx'
import { formatTime } from '../../components/format.ts'
import { navigate, withQuery } from '../../frame/router.ts'

const MARKS_MAX = 200
/** Characters that are invisible or reorder the text around them, except for tabs and line breaks. */
const INVISIBLE = /[^\P{Cc}\t\n\r]|\p{Bidi_Control}/gu
const INVALID_SHARE_MAX = 0.2

export function searchFor(filter: string): void {
  navigate(
    withQuery({
      q: filter,
      record: undefined,
      live: undefined,
      offset: undefined,
      time: undefined,
    }),
  )
}

/** Writes text as a literal of a filter. */
export function quoteFilter(text: string): string {
  const escaped = text.replaceAll(/["\\]/g, '\\$&')
  return `"${escaped.replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t')}"`
}

export function decodeBase64(text: string): Uint8Array<ArrayBuffer> {
  const binary = atob(text)
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < binary.length; at++) bytes[at] = binary.charCodeAt(at)
  return bytes
}

export function formatHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ')
}

export function formatTimestamp(timestamp: string): string {
  if (timestamp === '-1') return 'none'
  return Math.abs(Number(timestamp)) < 8e15 ? formatTime(Number(timestamp)) : timestamp
}

export function hasInvisible(text: string): boolean {
  return text.search(INVISIBLE) >= 0
}

/** Returns the text of bytes that are not valid UTF-8 but nearly so, such as Latin-1. */
export function readAsText(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder().decode(bytes)
  const invalid = text.split('\uFFFD').length - 1
  return !hasInvisible(text) && invalid <= INVALID_SHARE_MAX * text.length ? text : undefined
}

/** Reads 4 or 8 bytes as Java's serializers write an Integer or a Long. */
export function readAsInteger(bytes: Uint8Array): string | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  if (bytes.length === 4) return `as int32: ${view.getInt32(0)}`
  return bytes.length === 8 ? `as int64: ${view.getBigInt64(0)}` : undefined
}

function BinaryText({ bytes }: { bytes: Uint8Array }) {
  const [text, integer] = [readAsText(bytes), readAsInteger(bytes)]
  return (
    <>
      <span class="record-absent">{text === undefined ? 'hex' : 'not UTF-8'}</span>{' '}
      {text ?? formatHex(bytes)}
      {integer !== undefined && <small> ({integer})</small>}
    </>
  )
}

export function Highlighted({ text: original, texts }: { text: string; texts: readonly string[] }) {
  const text = original.replaceAll(
    INVISIBLE,
    (each) => `\\u${each.codePointAt(0)!.toString(16).padStart(4, '0')}`,
  )
  if (texts.length === 0) return <>{text}</>
  const literals = texts.map((each) => each.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'))
  const parts = text.split(new RegExp(`(${literals.join('|')})`, 'i'))
  return (
    <>
      {parts
        .slice(0, 2 * MARKS_MAX)
        .map((part, index) => (index % 2 === 1 ? <mark key={index}>{part}</mark> : part))}
      {parts.slice(2 * MARKS_MAX).join('')}
    </>
  )
}

/** A row shows no more than this, and each name is an element of its own. */
const DIMMED_LENGTH_MAX = 240
const JSON_STRING = /("(?:[^"\\]|\\.)*"(?:\s*:)?)/

/** Dims the member names of JSON, so that a row's values stand out. */
function JsonLine({ text }: { text: string }) {
  return (
    <>
      {text
        .slice(0, DIMMED_LENGTH_MAX)
        .split(JSON_STRING)
        .map((part, index) =>
          index % 2 === 1 && part.endsWith(':') ? (
            <span key={index} class="json-name">
              <Highlighted text={part} texts={[]} />
            </span>
          ) : (
            <Highlighted key={index} text={part} texts={[]} />
          ),
        )}
      <Highlighted text={text.slice(DIMMED_LENGTH_MAX)} texts={[]} />
    </>
  )
}

/** Null and empty are labels, so that neither looks like the text `null`. */
export function ContentText({
  content,
  texts = [],
}: {
  content: Content | null
  texts?: readonly string[]
}) {
  if (content === null) return <span class="record-absent">null</span>
  if (content.sizeBytes === 0 && content.text === '')
    return <span class="record-absent">empty</span>
  const { encoding, isTruncated, text } = content
  return (
    <span class="mono">
      {encoding === 'base64' ? (
        <BinaryText bytes={decodeBase64(text)} />
      ) : texts.length === 0 && /^[[{]/.test(text) ? (
        <JsonLine text={text} />
      ) : (
        <Highlighted text={text} texts={texts} />
      )}
      {isTruncated && '…'}
    </span>
  )
}

const kinds: Readonly<Record<Exclude<RecordKind, 'record'>, readonly [string, Tone]>> = {
  aborted: ['Aborted', 'danger'],
  open: ['Not yet stable', 'warning'],
  commit: ['Commit marker', 'info'],
  abort: ['Abort marker', 'info'],
  control: ['Control record', 'info'],
}

export function isMarker(kind: RecordKind): boolean {
  return kind === 'commit' || kind === 'abort' || kind === 'control'
}

export function KindBadge({ kind }: { kind: RecordKind }) {
  return kind === 'record' ? null : <Badge tone={kinds[kind][1]}>{kinds[kind][0]}</Badge>
}
