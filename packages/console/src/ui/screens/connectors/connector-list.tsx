import type { ConnectorColumn, ConnectorRow } from '../../../api/connectors/types.ts'
import { Button } from '../../components/button.tsx'
import { formatInteger } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { ListCard } from '../../components/list-card.tsx'
import { Page, Stat, Stats } from '../../components/page.tsx'
import { EmptyState, Loaded } from '../../components/states.tsx'
import { type Column, readPageQuery } from '../../components/table.tsx'
import { useQuery } from '../../frame/query.ts'
import { navigate, pathTo } from '../../frame/router.ts'
import { ConnectorBadge } from './state-badge.tsx'
import './connectors.css'

const columns: readonly Column<ConnectorRow, ConnectorColumn>[] = [
  {
    label: 'Name',
    sort: 'name',
    cell: ({ name, cause }) => (
      <>
        <Link class="row-link" to={pathTo('connectors', name)}>
          {name}
        </Link>
        {cause !== null && <small class="connector-cause">{cause}</small>}
      </>
    ),
  },
  {
    label: 'State',
    sort: 'state',
    isDefaultSort: true,
    cell: (row) => <ConnectorBadge connector={row} />,
  },
  {
    label: 'Type',
    isSecondary: true,
    cell: ({ type }) => <span class="connector-type">{type}</span>,
  },
  {
    label: 'Class',
    isSecondary: true,
    cell: ({ className }) => (
      <span class="muted" title={className ?? ''}>
        {className?.split('.').at(-1)}
      </span>
    ),
  },
  {
    label: 'Tasks running',
    isNumeric: true,
    isSecondary: true,
    cell: (row) => (
      <span class="number">
        {row.runningTasks} of {row.taskCount}
      </span>
    ),
  },
]

export function Screen() {
  const query = useQuery('connectors.list', readPageQuery(columns), { keepsPrevious: true })
  const empty = (
    <EmptyState icon="connectors" title="No connectors yet">
      <p>A connector copies records between Kafka and a database, S3 or another system.</p>
    </EmptyState>
  )
  return (
    <Page
      title="Connectors"
      actions={
        query.data?.canChange && (
          <Button writes variant="primary" icon="plus" onClick={() => navigate('/connectors/+new')}>
            Create connector
          </Button>
        )
      }
    >
      <Loaded query={query}>
        {({ summary, ...page }) => (
          <>
            {summary.connectors > 0 && (
              <Stats>
                <Stat label="Connectors">{formatInteger(summary.connectors)}</Stat>
                <Stat label="With failures" tone={summary.failed > 0 ? 'danger' : 'good'}>
                  {summary.failed > 0 ? formatInteger(summary.failed) : 'None'}
                </Stat>
                <Stat label="Tasks running">
                  {formatInteger(summary.runningTasks)} of {formatInteger(summary.tasks)}
                </Stat>
              </Stats>
            )}
            <ListCard
              label="Connectors"
              plural="connectors"
              columns={columns}
              page={page}
              keyOf={({ name }) => name}
              empty={empty}
            />
          </>
        )}
      </Loaded>
    </Page>
  )
}
