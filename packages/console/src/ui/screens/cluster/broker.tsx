import type { BrokerRow, DirectoryRow } from '../../../api/cluster/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Card, Page, Stat, Stats } from '../../components/page.tsx'
import { EmptyState, ErrorState, Loaded } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Bytes, Count } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'
import type { ScreenProps } from '../../frame/screen.ts'
import { Configs } from '../configs/configs.tsx'
import { BrokerState, sumUsedBytes } from './broker-list.tsx'

const columns: readonly Column<DirectoryRow>[] = [
  {
    label: 'Log directory',
    cell: ({ path, isFailed }) => (
      <span class="row">
        <code class="config-text">{path}</code>
        {isFailed && (
          <Badge tone="danger" hasDot>
            Failed
          </Badge>
        )}
      </span>
    ),
  },
  {
    label: 'Used',
    isNumeric: true,
    cell: ({ usedBytes, isFailed }) => <Bytes value={isFailed ? null : usedBytes} />,
  },
  { label: 'Free', isNumeric: true, cell: ({ freeBytes }) => <Bytes value={freeBytes} /> },
  {
    label: 'Disk size',
    isNumeric: true,
    isSecondary: true,
    cell: ({ totalBytes }) => <Bytes value={totalBytes} />,
  },
]

export function Screen({ params }: ScreenProps) {
  const id = params['id']!
  const query = useQuery('cluster.brokers', {})
  const broker = query.data?.rows.find(({ nodeId }) => String(nodeId) === id)
  return (
    <Page
      title={`Broker ${id}`}
      parents={[{ label: 'Brokers', to: '/brokers' }]}
      badges={broker && <BrokerState {...broker} />}
      description={[broker?.address, broker?.rack && `rack ${broker.rack}`]
        .filter(Boolean)
        .join(' · ')}
    >
      <Loaded query={query}>
        {() =>
          broker ? (
            <Details {...broker} />
          ) : (
            <ErrorState
              problem={{ kind: 'notFound', message: `The cluster has no broker ${id}.` }}
            />
          )
        }
      </Loaded>
    </Page>
  )
}

function Details(broker: BrokerRow) {
  const { nodeId, address, leaders, replicas, outOfSyncReplicas, directories } = broker
  return (
    <>
      <Stats>
        <Stat label="Leaders">
          <Count value={leaders} />
        </Stat>
        <Stat label="Replicas">
          <Count value={replicas} />
        </Stat>
        <Stat label="Not in sync" tone={outOfSyncReplicas > 0 ? 'warning' : undefined}>
          <Count value={outOfSyncReplicas} />
        </Stat>
        <Stat label="Size on disk">
          <Bytes value={sumUsedBytes(broker)} />
        </Stat>
      </Stats>
      {directories && (
        <Card>
          <Table
            label="Log directories"
            columns={columns}
            rows={directories}
            keyOf={({ path }) => path}
            empty={null}
          />
        </Card>
      )}
      {address === null ? (
        <Card>
          <EmptyState icon="brokers" title="The broker is offline">
            <p>Start it to see its log directories and configs.</p>
          </EmptyState>
        </Card>
      ) : (
        <Configs type="broker" name={String(nodeId)} />
      )}
    </>
  )
}
