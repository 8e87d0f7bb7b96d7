import type { ComponentChildren } from 'preact'
import { useMemo } from 'preact/hooks'
import type { Content, RecordView } from '../../../api/records/types.ts'
import { Badge } from '../../components/badge.tsx'
import { timeZone } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Bytes } from '../../components/values.tsx'
import { withQuery } from '../../frame/router.ts'
import { ContentText, formatTimestamp, isMarker, KindBadge } from './content-text.tsx'

/** The record's name in a URL. */
export function idOf({ partition, offset }: Pick<RecordView, 'partition' | 'offset'>): string {
  return `${partition}-${offset}`
}

/** About this many characters of a value fit into its cell on a laptop. */
const VISIBLE_LENGTH = 60
const LEAD_LENGTH = 20

/** Starts a value shortly before the searched text, if that would be cut off. */
function skipToMatch(content: Content, texts: readonly string[]): Content {
  if (content.encoding === 'base64' || texts.length === 0) return content
  const lower = content.text.toLowerCase()
  const positions = texts.map((text) => lower.indexOf(text.toLowerCase())).filter((at) => at >= 0)
  const first = Math.min(...positions)
  if (positions.length === 0 || first < VISIBLE_LENGTH) return content
  return { ...content, text: `…${content.text.slice(first - LEAD_LENGTH)}` }
}

/** A live tail renders its table several times a second, but a row's value never changes. */
function ValueText({ value, texts }: { value: Content | null; texts: readonly string[] }) {
  return useMemo(
    () => <ContentText content={value && skipToMatch(value, texts)} texts={texts} />,
    [value, texts.join('\n')],
  )
}

interface RecordTableProps {
  rows: readonly RecordView[]
  texts: readonly string[]
  isLoading: boolean
  empty: ComponentChildren
}

export function RecordTable({ texts, ...table }: RecordTableProps) {
  const columns: readonly Column<RecordView>[] = [
    {
      label: `Time (${timeZone})`,
      isSecondary: true,
      cell: ({ timestamp }) => <span class="number muted">{formatTimestamp(timestamp)}</span>,
    },
    { label: 'Partition', isNumeric: true, isSecondary: true, cell: ({ partition }) => partition },
    {
      label: 'Offset',
      isNumeric: true,
      cell: (row) => (
        <Link class="row-link number" to={withQuery({ record: idOf(row) })}>
          {row.offset}
        </Link>
      ),
    },
    {
      label: 'Key',
      cell: ({ key, kind }) => (
        <div class="truncate record-key">
          {!isMarker(kind) && <ContentText content={key} texts={texts} />}
        </div>
      ),
    },
    {
      label: 'Value',
      cell: ({ kind, producerId, value }) => (
        <div class="truncate">
          <KindBadge kind={kind} />{' '}
          {value?.problem !== undefined && (
            <Badge tone="warning" title={value.problem}>
              Not decoded
            </Badge>
          )}{' '}
          {isMarker(kind) ? (
            <small>producer ID {producerId}</small>
          ) : (
            <ValueText value={value} texts={texts} />
          )}
        </div>
      ),
    },
    {
      label: 'Size',
      hint: 'The size of the value, uncompressed',
      isNumeric: true,
      isSecondary: true,
      cell: ({ kind, value }) =>
        value &&
        !isMarker(kind) && (
          <span class="muted">
            <Bytes value={value.sizeBytes} />
          </span>
        ),
    },
  ]
  return (
    <div class="record-table">
      <Table label="Records" columns={columns} keyOf={idOf} {...table} />
    </div>
  )
}
