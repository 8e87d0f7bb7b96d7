import type { TransactionColumn, TransactionRow } from '../../../api/transactions/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { formatInteger, formatDuration } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { ListCard } from '../../components/list-card.tsx'
import { Card, Page, Stat, Stats } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { Duration } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'

const stateNames: Readonly<Record<string, string>> = {
  CompleteCommit: 'Committed',
  CompleteAbort: 'Aborted',
  PrepareCommit: 'Committing',
  PrepareAbort: 'Aborting',
}

const openForColumn: Column<TransactionRow, TransactionColumn> = {
  label: 'Open for',
  sort: 'openFor',
  isNumeric: true,
  cell: ({ open }) =>
    open && (
      <>
        <Duration ms={open.forMs} />{' '}
        <small class="number">(timeout {formatDuration(open.timeoutMs)})</small>
      </>
    ),
  hint: 'The age of the open transaction, and its timeout',
  isDefaultSort: true,
}

const columns: readonly Column<TransactionRow, TransactionColumn>[] = [
  {
    label: 'Transactional ID',
    sort: 'id',
    cell: ({ transactionalId }) => <strong>{transactionalId}</strong>,
  },
  {
    label: 'State',
    isSecondary: true,
    cell: ({ open, state }) => (
      <Badge
        hasDot
        title={state}
        tone={open ? 'info' : state === 'CompleteAbort' ? 'warning' : 'neutral'}
      >
        {stateNames[state] ?? state}
      </Badge>
    ),
  },
  openForColumn,
  {
    label: 'Partitions',
    isSecondary: true,
    cell: ({ open }) =>
      open?.topics.map(({ topic, partitions }) => (
        <div key={topic}>
          <Link to={pathTo('topics', topic)}>{topic}</Link> {partitions.join(', ')}
        </div>
      )),
  },
  {
    label: 'Producer ID',
    isNumeric: true,
    isSecondary: true,
    cell: ({ producerId }) => producerId,
  },
  {
    label: 'Coordinator',
    isNumeric: true,
    isSecondary: true,
    cell: ({ coordinatorId }) => (
      <Link to={pathTo('brokers', coordinatorId)}>Broker {coordinatorId}</Link>
    ),
  },
]

export function Screen() {
  const query = useQuery('transactions.list', readPageQuery(columns), { keepsPrevious: true })
  const empty = (
    <EmptyState icon="transactions" title="No transactions to show">
      <p>
        A producer with a <code>transactional.id</code> appears here once it starts, if you may
        describe that ID.
      </p>
    </EmptyState>
  )
  return (
    <Page
      title="Transactions"
      description="An open transaction holds back read_committed consumers of its partitions."
    >
      <Loaded query={query}>
        {({ summary, ...page }) => (
          <>
            {summary.ids > 0 && (
              <Stats>
                <Stat label="Transactional IDs">{formatInteger(summary.ids)}</Stat>
                <Stat label="Open">{formatInteger(summary.open)}</Stat>
                <Stat label="Oldest open">
                  {summary.oldestMs === null ? 'None' : formatDuration(summary.oldestMs)}
                </Stat>
              </Stats>
            )}
            <ListCard
              label="Transactions"
              plural="transactions"
              columns={columns}
              page={page}
              keyOf={({ transactionalId }) => transactionalId}
              empty={empty}
            />
            {summary.ids > 0 && (
              <Card title="Is a consumer stuck without an open transaction here?" isPadded>
                <p class="muted">
                  A hanging transaction is open in a partition, but unknown to its coordinator. This
                  command finds those:
                </p>
                <Command text={samsaCommand('findHanging')} />
              </Card>
            )}
          </>
        )}
      </Loaded>
    </Page>
  )
}
