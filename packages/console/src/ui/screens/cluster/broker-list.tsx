import type { BrokerRow } from '../../../api/cluster/types.ts'
import { Badge } from '../../components/badge.tsx'
import { formatInteger } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { Card } from '../../components/page.tsx'
import { Loaded } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Bytes, Count, Unknown } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { BrokersPage } from './brokers-page.tsx'

export function sumUsedBytes({ directories }: BrokerRow): number | null {
  if (directories?.some(({ isFailed }) => isFailed)) return null
  return directories?.reduce((sum, { usedBytes }) => sum + usedBytes, 0) ?? null
}

/** Directories can share a file system, so their free space is not added up. */
function findLeastFreeBytes({ directories }: BrokerRow): number | null {
  const free = directories?.flatMap(({ freeBytes }) => freeBytes ?? []) ?? []
  return free.length === 0 ? null : Math.min(...free)
}

export function BrokerState({ address, outOfSyncReplicas, directories }: BrokerRow) {
  if (address === null)
    return (
      <Badge tone="danger" hasDot>
        Offline
      </Badge>
    )
  if (directories?.some(({ isFailed }) => isFailed))
    return (
      <Badge tone="danger" hasDot>
        Failed disk
      </Badge>
    )
  if (outOfSyncReplicas > 0)
    return (
      <Badge tone="warning" hasDot>
        {formatInteger(outOfSyncReplicas)} not in sync
      </Badge>
    )
  return (
    <Badge tone="good" hasDot>
      Online
    </Badge>
  )
}

const columns: readonly Column<BrokerRow>[] = [
  {
    label: 'Broker',
    cell: ({ nodeId, rack }) => (
      <span class="row">
        <Link class="row-link" to={pathTo('brokers', nodeId)}>
          Broker {nodeId}
        </Link>
        {rack !== null && <Badge>{rack}</Badge>}
      </span>
    ),
  },
  { label: 'State', cell: (row) => <BrokerState {...row} /> },
  {
    label: 'Address',
    isSecondary: true,
    cell: ({ address }) => (address === null ? <Unknown /> : <code>{address}</code>),
  },
  {
    label: 'Leaders',
    isNumeric: true,
    isSecondary: true,
    hint: 'With internal topics',
    cell: ({ leaders }) => <Count value={leaders} />,
  },
  {
    label: 'Replicas',
    isNumeric: true,
    isSecondary: true,
    hint: 'With internal topics',
    cell: ({ replicas }) => <Count value={replicas} />,
  },
  { label: 'Size', isNumeric: true, cell: (row) => <Bytes value={sumUsedBytes(row)} /> },
  {
    label: 'Disk free',
    isNumeric: true,
    isSecondary: true,
    hint: 'On the fullest disk',
    cell: (row) => <Bytes value={findLeastFreeBytes(row)} />,
  },
]

export function BrokerTable({ rows }: { rows: readonly BrokerRow[] }) {
  return (
    <>
      <Table
        label="Brokers"
        columns={columns}
        rows={rows}
        keyOf={({ nodeId }) => nodeId}
        empty={null}
      />
      <div class="pager secondary">
        <small>Leaders, replicas and size include internal topics.</small>
      </div>
    </>
  )
}

export function Screen() {
  const query = useQuery('cluster.brokers', {})
  return (
    <BrokersPage>
      <Loaded query={query}>
        {({ rows }) => (
          <Card>
            <BrokerTable rows={rows} />
          </Card>
        )}
      </Loaded>
    </BrokersPage>
  )
}
