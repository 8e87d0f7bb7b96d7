import type { JobStatus, QueueColumn, QueueCounts, QueueName } from '../../../api/queues/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Command } from '../../components/command.tsx'
import { formatInteger } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { ListCard } from '../../components/list-card.tsx'
import { Page } from '../../components/page.tsx'
import { EmptyState, Loaded, Notice } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { Count, Unknown } from '../../components/values.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { statuses, statusTexts } from './job-statuses.ts'
import './queues.css'

/** `counts` is undefined until it has loaded. */
type Row = QueueName & { readonly counts: QueueCounts | null | undefined }

const keyOf = ({ topic, groupId }: QueueName): string => `${topic} ${groupId}`

const columns: readonly Column<Row, QueueColumn>[] = [
  {
    label: 'Queue',
    sort: 'topic',
    cell: ({ topic, groupId, counts }) => (
      <>
        <span class="row">
          <Link class="row-link" to={pathTo('queues', topic, groupId)}>
            {topic}
          </Link>
          {counts?.workers === 0 && counts.waiting + counts.delayed > 0 && (
            <Badge tone="warning" hasDot>
              No workers
            </Badge>
          )}
        </span>
        <small class="queue-group">{groupId}</small>
      </>
    ),
  },
  {
    label: 'Group',
    sort: 'group',
    isSecondary: true,
    cell: ({ groupId }) => <span class="muted group-text">{groupId}</span>,
  },
  {
    label: 'Workers',
    isNumeric: true,
    isSecondary: true,
    cell: ({ counts }) => counts !== undefined && <Count value={counts && counts.workers} />,
  },
  ...statuses.map((status) => ({
    label: statusTexts[status].label,
    hint: statusTexts[status].meaning,
    isNumeric: true,
    cell: (row: Row) => <JobCount {...row} status={status} />,
  })),
]

function JobCount({ topic, groupId, counts, status }: Row & { status: JobStatus }) {
  if (counts === undefined) return null
  if (counts === null) return <Unknown reason="Unknown: not permitted, or not counted yet" />
  if (counts[status] === 0) return <Count value={0} />
  return (
    <Link
      class={status === 'failed' ? 'number job-error' : 'number'}
      to={pathTo('queues', topic, groupId, status)}
    >
      {formatInteger(counts[status])}
    </Link>
  )
}

export function Screen() {
  const query = useQuery('queues.list', readPageQuery(columns), { keepsPrevious: true })
  const queues = query.data?.rows ?? []
  const { data, problem } = useQuery(
    'queues.counts',
    queues.length === 0 ? undefined : { queues },
    { keepsPrevious: true },
  )
  const known = new Map(data?.rows.map((row) => [keyOf(row), row.counts]))
  const rows = queues.map((queue): Row => ({ ...queue, counts: known.get(keyOf(queue)) }))
  return (
    <Page title="Queues">
      {problem && !query.problem && (
        <Notice tone="warning">The counts are not up to date. {problem.message}</Notice>
      )}
      <Loaded query={query}>
        {(page) => (
          <ListCard
            label="Queues"
            plural="queues"
            columns={columns}
            page={{ ...page, rows }}
            keyOf={keyOf}
            empty={<NoQueues />}
            note="A queue is a topic that a share group reads. Delayed and failed jobs come from samsa/queue."
          />
        )}
      </Loaded>
    </Page>
  )
}

function NoQueues() {
  const { userName } = access.value
  return (
    <EmptyState icon="queues" title="No queues yet">
      <p>
        {userName !== null && `Only queues that ${userName} may describe are listed. `}A queue
        appears here when its first worker starts. To write one with samsa/queue, see:
      </p>
      <Command text="samsa docs queues" />
    </EmptyState>
  )
}
