import type { UnfinishedRow, UnfinishedSummary } from '../../../api/groups/types.ts'
import { formatPlural } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { Card } from '../../components/page.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Count, Time } from '../../components/values.tsx'
import { pathToRecord } from '../../frame/router.ts'

const TITLE = 'Records that left the group unfinished'

const columns: readonly Column<UnfinishedRow>[] = [
  { label: 'Reason', cell: ({ explanation }) => <span class="group-text">{explanation}</span> },
  { label: 'Records', isNumeric: true, cell: ({ count }) => <Count value={count} /> },
  {
    label: 'Latest',
    cell: ({ latest, timeMs }) => (
      <span class="group-text">
        <Link to={pathToRecord(latest)}>
          {latest.topic}-{latest.partition}, offset {latest.offset}
        </Link>
        <small class="group-hold">
          <Time ms={timeMs} isRelative />
        </small>
      </span>
    ),
  },
]

export function UnfinishedRecords({ rows, sinceMs, uncountedPartitions }: UnfinishedSummary) {
  return (
    <Card title={TITLE}>
      <Table
        label={TITLE}
        columns={columns}
        rows={rows}
        keyOf={({ reason, latest }) => `${reason} ${latest.topic}`}
        empty={<p class="card-body muted">None.</p>}
      />
      <div class="pager">
        <small>
          Counted by the brokers since <Time ms={sinceMs} />
          {uncountedPartitions > 0 &&
            `, except in ${formatPlural(uncountedPartitions, 'partition')}`}
          .
          {rows.some(({ mayIncludeMarkers }) => mayIncludeMarkers) &&
            ' Removed and skipped records can include transaction markers and aborted records.'}
        </small>
      </div>
    </Card>
  )
}
