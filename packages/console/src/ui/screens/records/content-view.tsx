import { useMemo, useState } from 'preact/hooks'
import type { Content } from '../../../api/records/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button, CopyButton, IconButton } from '../../components/button.tsx'
import { Segmented } from '../../components/fields.tsx'
import { formatBytes, formatInteger } from '../../components/format.ts'
import { Notice } from '../../components/states.tsx'
import { Bytes } from '../../components/values.tsx'
import {
  ContentText,
  decodeBase64,
  formatHex,
  hasInvisible,
  Highlighted,
  quoteFilter,
  readAsInteger,
  readAsText,
  searchFor,
} from './content-text.tsx'
import { findRoot } from './json-tokens.ts'
import { JsonNode } from './json-tree.tsx'

/** Laying out megabytes of text freezes a browser, so a long text is shown in sections of this length. */
const SECTION_LENGTH = 96 * 1024
const HEX_SECTION_LENGTH = 16 * 1024
const KEY_LENGTH_MAX = 500

const views = [
  ['tree', 'Tree'],
  ['text', 'Text'],
] as const

interface ContentViewProps {
  part: 'key' | 'value'
  content: Content | null
  /** Whether null would delete a key. */
  isTombstone: boolean
  texts: readonly string[]
  isLoading: boolean
  onLoadWhole: () => void
  onDownload: () => void
}

/** A record's key or value in full. */
export function ContentView({
  part,
  content,
  isTombstone,
  texts,
  isLoading,
  onLoadWhole,
  onDownload,
}: ContentViewProps) {
  const [view, setView] = useState<'tree' | 'text'>('tree')
  const root = useMemo(
    () => (content && content.encoding !== 'base64' ? findRoot(content.text) : undefined),
    [content],
  )
  const title = part === 'key' ? 'Key' : 'Value'
  if (content === null || content.text === '')
    return (
      <section class="record-part row" aria-label={title}>
        <h3>{title}</h3>
        <ContentText content={content} />
        {content === null && isTombstone && (
          <small>A tombstone: compaction removes the key's earlier records.</small>
        )}
      </section>
    )
  const { isTruncated, sizeBytes, text } = content
  return (
    <section class="record-part" aria-label={title}>
      <div class="row">
        <h3>{title}</h3>
        <small>
          <Bytes value={sizeBytes} />
        </small>
        <EncodingBadge content={content} />
        <span class="record-spacer" />
        {root && (
          <Segmented label={`${title} view`} value={view} onChange={setView} options={views} />
        )}
        <TextButtons part={part} content={content} />
        <IconButton
          icon="download"
          label={`Download the ${part}'s original bytes`}
          onClick={onDownload}
        />
      </div>
      <DecodingProblem part={part} content={content} />
      {isTruncated && (
        <div class="row">
          <Button isBusy={isLoading} onClick={onLoadWhole}>
            Load all {formatBytes(sizeBytes)}
          </Button>
          <small>Only the beginning is shown.</small>
        </div>
      )}
      {root && view === 'tree' ? (
        <div class="json-tree mono">
          <JsonNode text={text} span={root} path={part} texts={texts} />
        </div>
      ) : (
        <Sections content={content} texts={texts} />
      )}
    </section>
  )
}

interface PartProps {
  part: 'key' | 'value'
  content: Content
}

function EncodingBadge({ content: { encoding, schemaId } }: { content: Content }) {
  return (
    <>
      {encoding === 'schema' && (
        <Badge tone="info">
          {schemaId === undefined ? 'Schema from header' : `Schema ID ${schemaId}`}
        </Badge>
      )}
      {encoding === 'base64' && <Badge>Binary</Badge>}
    </>
  )
}

/** A filter has no literal for bytes, and sees each invalid UTF-8 sequence as U+FFFD. */
function filterByKey({ encoding, isTruncated, text }: Content) {
  if (isTruncated || text.length >= KEY_LENGTH_MAX || encoding === 'schema') return undefined
  if (encoding === 'text' && !hasInvisible(text))
    return { filter: `key = ${quoteFilter(text)}`, isExact: true }
  const decoded =
    encoding === 'text'
      ? text
      : new TextDecoder('utf-8', { ignoreBOM: true }).decode(decodeBase64(text))
  const pattern = decoded.replaceAll(/\W/gu, (each) => `\\x{${each.codePointAt(0)!.toString(16)}}`)
  return { filter: `key ~ /^${pattern}$/`, isExact: !decoded.includes('\uFFFD') }
}

function TextButtons({ part, content }: PartProps) {
  const { encoding, isTruncated, text } = content
  const search = part === 'key' ? filterByKey(content) : undefined
  return (
    <>
      {search && (
        <Button
          variant="quiet"
          icon="search"
          title={
            search.isExact
              ? undefined
              : 'Also finds keys that differ only in bytes that are not UTF-8'
          }
          onClick={() => searchFor(search.filter)}
        >
          {search.isExact ? 'Same key' : 'Similar keys'}
        </Button>
      )}
      {!isTruncated && (
        <CopyButton
          text={text}
          label={`Copy the ${part}${encoding === 'base64' ? ' as Base64' : ''}`}
        />
      )}
    </>
  )
}

function DecodingProblem({ part, content: { problem, schemaId, warning } }: PartProps) {
  if (warning !== undefined) return <Notice tone="warning">{warning}</Notice>
  if (problem === undefined) return null
  return (
    <Notice tone="warning">
      <strong>Shown as bytes.</strong> The {part} seems to use{' '}
      {schemaId === undefined ? 'a schema' : `schema ID ${schemaId}`}, but was not decoded.{' '}
      {problem}
    </Notice>
  )
}

function Sections({
  content: { encoding, text },
  texts,
}: {
  content: Content
  texts: readonly string[]
}) {
  const [index, setIndex] = useState(0)
  const length = encoding === 'base64' ? HEX_SECTION_LENGTH : SECTION_LENGTH
  const count = Math.ceil(text.length / length)
  const section = text.slice(index * length, (index + 1) * length)
  const bytes = encoding === 'base64' ? decodeBase64(section) : undefined
  const reading = bytes && (readAsText(bytes) ?? (count === 1 ? readAsInteger(bytes) : undefined))
  return (
    <>
      {count > 1 && (
        <div class="row">
          <IconButton
            icon="chevronLeft"
            label="Previous section"
            disabled={index === 0}
            onClick={() => setIndex(index - 1)}
          />
          <small role="status">
            Section {formatInteger(index + 1)} of {formatInteger(count)}
          </small>
          <IconButton
            icon="chevronRight"
            label="Next section"
            disabled={index === count - 1}
            onClick={() => setIndex(index + 1)}
          />
        </div>
      )}
      {reading !== undefined && <pre>{reading}</pre>}
      <pre>
        {bytes !== undefined ? (
          formatDump(bytes, (index * length * 3) / 4)
        ) : (
          <Highlighted text={section} texts={texts} />
        )}
      </pre>
    </>
  )
}

function formatDump(bytes: Uint8Array, position: number): string {
  return Array.from({ length: Math.ceil(bytes.length / 16) }, (_, line) => {
    const row = bytes.subarray(line * 16, line * 16 + 16)
    const characters = String.fromCodePoint(...row).replaceAll(/[^ -~]/g, '.')
    return `${(position + line * 16).toString(16).padStart(8, '0')}  ${formatHex(row).padEnd(47)}  ${characters}`
  }).join('\n')
}
