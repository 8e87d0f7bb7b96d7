import type { ComponentChildren } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { Content } from '../../../api/records/types.ts'
import { formatHex } from '../../../commands/value-text.ts'
import { Badge } from '../../components/badge.tsx'
import { Button, CopyButton, IconButton } from '../../components/button.tsx'
import { Segmented } from '../../components/fields.tsx'
import { formatBytes, formatInteger } from '../../components/format.ts'
import { Notice } from '../../components/states.tsx'
import { Bytes } from '../../components/values.tsx'
import { ContentText, decodeBase64, guessContent, Highlighted } from './content-text.tsx'
import { FieldsView, type KeyedRecord } from './field-table.tsx'
import { findRoot } from './json-tokens.ts'
import { JsonNode } from './json-tree.tsx'

/** Laying out megabytes of text freezes a browser, so a long text is shown in sections of this length. */
const SECTION_LENGTH = 96 * 1024
const HEX_SECTION_LENGTH = 16 * 1024

const views = [
  ['fields', 'Fields'],
  ['tree', 'Tree'],
  ['text', 'Text'],
] as const

interface ContentViewProps {
  part: 'key' | 'value'
  content: Content | null
  /** Whether null would delete a key. */
  isTombstone: boolean
  texts: readonly string[]
  /** For a value, the record whose earlier version it can be compared with. */
  record?: KeyedRecord | undefined
  actions?: ComponentChildren
  isLoading: boolean
  onLoadWhole: () => void
  onDownload: () => void
}

/** A record's key or value in full. */
export function ContentView(props: ContentViewProps) {
  const { part, content, isTombstone, texts, record, actions, isLoading, onLoadWhole } = props
  const structure = content?.structure
  const [chosen, setView] = useState<(typeof views)[number][0]>()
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
  const { encoding, isTruncated, sizeBytes, text } = content
  const view = chosen ?? (structure?.isConverted ? 'fields' : root ? 'tree' : 'text')
  const options = views.filter(([name]) => ({ fields: structure, tree: root, text: true })[name])
  return (
    <section class="record-part" aria-label={title}>
      <div class="row">
        <h3>{title}</h3>
        <small>
          <Bytes value={sizeBytes} />
        </small>
        <EncodingBadge content={content} />
        <span class="record-spacer" />
        {options.length > 1 && (
          <Segmented label={`${title} view`} value={view} onChange={setView} options={options} />
        )}
        {!isTruncated && (
          <CopyButton
            text={text}
            label={`Copy the ${part}${encoding === 'base64' ? ' as Base64' : ''}`}
          />
        )}
        <IconButton
          icon="download"
          label={`Download the ${part}'s original bytes`}
          onClick={props.onDownload}
        />
      </div>
      <DecodingProblem part={part} content={content} />
      {isTruncated && view !== 'fields' && (
        <div class="row">
          <Button isBusy={isLoading} onClick={onLoadWhole}>
            Load all {formatBytes(sizeBytes)}
          </Button>
          <small>Only the beginning is shown.</small>
        </div>
      )}
      {structure && view === 'fields' ? (
        <FieldsView label={`${title} fields`} structure={structure} record={record} texts={texts} />
      ) : root && view === 'tree' ? (
        <div class="json-tree mono">
          <JsonNode text={text} span={root} path={part} texts={texts} />
        </div>
      ) : (
        <Sections content={content} texts={texts} />
      )}
      {actions}
    </section>
  )
}

interface PartProps {
  part: 'key' | 'value'
  content: Content
}

function EncodingBadge({ content: { encoding, format, problem, schemaId } }: { content: Content }) {
  if (format !== undefined && problem === undefined)
    return (
      <Badge tone="info">
        {format === 'coordinator' ? "Kafka's internal format" : `Shown as ${format}`}
      </Badge>
    )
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

function DecodingProblem({ part, content: { format, problem, schemaId, warning } }: PartProps) {
  if (warning !== undefined) return <Notice tone="warning">{warning}</Notice>
  if (problem === undefined) return null
  return (
    <Notice tone="warning">
      <strong>Shown as bytes.</strong>{' '}
      {format === undefined &&
        `The ${part} seems to use ${schemaId === undefined ? 'a schema' : `schema ID ${schemaId}`}, but was not decoded. `}
      {problem}
    </Notice>
  )
}

function Sections({ content, texts }: { content: Content; texts: readonly string[] }) {
  const { encoding, text } = content
  const [index, setIndex] = useState(0)
  const length = encoding === 'base64' ? HEX_SECTION_LENGTH : SECTION_LENGTH
  const count = Math.ceil(text.length / length)
  const section = text.slice(index * length, (index + 1) * length)
  const bytes = encoding === 'base64' ? decodeBase64(section) : undefined
  const guess = bytes && guessContent({ ...content, text: section, isTruncated: count > 1 })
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
      {guess && (
        <pre>
          {guess[0]} <span class="record-absent">{guess[1]}</span>
        </pre>
      )}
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
