import type { TopicColumn, TopicList, TopicRow } from '../../../api/topics/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Button } from '../../components/button.tsx'
import { type Point, Sparkline } from '../../components/charts.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { Checkbox } from '../../components/fields.tsx'
import { formatCompact, formatInteger, formatPlural } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { Card, Page, Stat, Stats } from '../../components/page.tsx'
import { trackRates } from '../../components/rates.ts'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, Pager, readPageQuery, Table, TableSearch } from '../../components/table.tsx'
import { Bytes, Count, Duration, RecordEstimate, Unknown } from '../../components/values.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo, queryParam, setQuery } from '../../frame/router.ts'
import { CreateTopicButton } from './create-topic.tsx'

type Row = TopicRow & { readonly rates: readonly Point[] }

const columns: readonly Column<Row, TopicColumn>[] = [
  { label: 'Name', sort: 'name', cell: (row) => <Name row={row} /> },
  {
    label: 'Partitions',
    sort: 'partitions',
    isNumeric: true,
    isSecondary: true,
    cell: (row) => <Count value={row.partitions} />,
  },
  {
    label: 'Replicas',
    sort: 'replicas',
    isNumeric: true,
    isSecondary: true,
    cell: (row) => <Count value={row.replicationFactor} />,
  },
  {
    label: 'Retention',
    isNumeric: true,
    isSecondary: true,
    cell: (row) => <Retention row={row} />,
  },
  {
    label: 'Writes',
    isNumeric: true,
    isSecondary: true,
    hint: 'Offsets per second, since this page was opened',
    cell: (row) => <Rate points={row.rates} />,
  },
  {
    label: 'Records (est.)',
    sort: 'records',
    isNumeric: true,
    hint: 'An upper limit: end offsets minus start offsets',
    cell: (row) => <RecordEstimate {...row} />,
  },
  {
    label: 'Size',
    sort: 'size',
    isNumeric: true,
    hint: 'On disk, with all replicas',
    cell: (row) => <Bytes value={row.sizeBytes} />,
  },
]

export function Screen() {
  const includesInternal = queryParam('internal') === 'true'
  const query = useQuery(
    'topics.list',
    { ...readPageQuery(columns), includesInternal },
    { pollMs: 3000, keepsPrevious: true },
  )
  return (
    <Page title="Topics" actions={<CreateTopicButton />}>
      <Loaded query={query}>
        {(list) => (
          <>
            <Summary {...list.summary} />
            <Card
              actions={
                <>
                  <TableSearch label="Search topics" />
                  <Checkbox
                    label="Show internal topics"
                    value={includesInternal}
                    onChange={(internal) => setQuery({ internal, page: undefined })}
                  />
                </>
              }
            >
              <Topics list={list} isLoading={query.isLoading} />
            </Card>
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Summary({
  offlinePartitions,
  partitions,
  sizeBytes,
  topics,
  underReplicatedPartitions,
}: TopicList['summary']) {
  const [tone, health] =
    offlinePartitions > 0
      ? (['danger', `${formatInteger(offlinePartitions)} offline`] as const)
      : underReplicatedPartitions > 0
        ? (['warning', `${formatInteger(underReplicatedPartitions)} under-replicated`] as const)
        : (['good', 'All in sync'] as const)
  if (topics === 0) return null
  return (
    <Stats>
      <Stat label="Topics">{formatInteger(topics)}</Stat>
      <Stat label="Partitions">{formatInteger(partitions)}</Stat>
      <Stat label="Size on disk">
        <Bytes value={sizeBytes} />
      </Stat>
      <Stat label="Partition health" tone={tone}>
        {health}
      </Stat>
    </Stats>
  )
}

function Topics({ list, isLoading }: { list: TopicList; isLoading: boolean }) {
  const ratesOf = trackRates(
    'topics',
    list.sampledAtMs,
    list.rows.map(({ endOffsetSum, name }) => [name, endOffsetSum]),
  )
  const rows = list.rows.map((row) => ({ ...row, rates: ratesOf(row.name) }))
  return (
    <>
      <Table
        label="Topics"
        columns={columns}
        rows={rows}
        keyOf={({ name }) => name}
        isLoading={isLoading}
        empty={<NoTopics list={list} />}
      />
      <Pager page={list}>
        Record counts are estimated from offsets, so they are too high after compaction or
        transactions. A topic's Partitions tab counts exactly.
      </Pager>
    </>
  )
}

function NoTopics({ list }: { list: TopicList }) {
  const search = queryParam('q')
  if (search !== undefined) {
    return (
      <EmptyState icon="search" title={`No topic matches “${search}”`}>
        {list.hiddenInternal > 0 ? (
          <Button onClick={() => setQuery({ internal: true })}>
            Show {formatPlural(list.hiddenInternal, 'internal topic')}
          </Button>
        ) : (
          <Button onClick={() => setQuery({ q: undefined })}>Clear the search</Button>
        )}
      </EmptyState>
    )
  }
  const { userName } = access.value
  return (
    <EmptyState icon="topics" title={userName === null ? 'No topics yet' : 'No topics to show'}>
      <p>
        {userName !== null && `Only topics that ${userName} may describe are listed. `}A new topic
        appears here as soon as it is created.
      </p>
      <Command text={samsaCommand('createTopic', 'orders')} />
    </EmptyState>
  )
}

function Name({ row }: { row: Row }) {
  return (
    <span class="row">
      <Link class="row-link" to={pathTo('topics', row.name)}>
        {row.name}
      </Link>
      {row.isInternal && <Badge>Internal</Badge>}
      {row.cleanupPolicy?.includes('compact') && <Badge tone="info">Compacted</Badge>}
      {row.offlinePartitions > 0 && (
        <Badge tone="danger" hasDot>
          {row.offlinePartitions} offline
        </Badge>
      )}
      {row.underReplicatedPartitions > 0 && (
        <Badge tone="warning" hasDot>
          {row.underReplicatedPartitions} under-replicated
        </Badge>
      )}
    </span>
  )
}

function Retention({ row: { cleanupPolicy, retentionMs } }: { row: Row }) {
  if (cleanupPolicy === null) return <Unknown />
  if (cleanupPolicy.includes('delete') && retentionMs !== '-1') return <Duration ms={retentionMs} />
  return (
    <span class="muted">{cleanupPolicy === 'compact' ? 'Latest per key' : 'No time limit'}</span>
  )
}

function Rate({ points }: { points: readonly Point[] }) {
  const rate = points.at(-1)?.[1]
  return (
    <span class="trend">
      <Sparkline points={points} />
      {rate === undefined ? (
        <Unknown reason="Not measured" />
      ) : (
        <span class={rate === 0 ? 'number muted' : 'number'}>{formatCompact(rate)}/s</span>
      )}
    </span>
  )
}
