import type { ComponentChildren } from 'preact'
import type { BrokerLoad, ClusterLoad } from '../../../api/load/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { formatBytes, formatCompact, formatInteger } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { Card } from '../../components/page.tsx'
import { trackRates } from '../../components/rates.ts'
import { Loaded } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Unknown } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { BrokersPage } from '../cluster/brokers-page.tsx'
import './load.css'

type Row = BrokerLoad & { readonly rate: number | null }

export function Screen() {
  const query = useQuery('load.list', {})
  return (
    <BrokersPage>
      <Loaded query={query}>{(load) => <Load load={load} />}</Loaded>
    </BrokersPage>
  )
}

function Load({ load: { brokers, sampledAtMs } }: { load: ClusterLoad }) {
  const counterOf = ({ id, leadershipHash }: BrokerLoad): string => `${id} ${leadershipHash}`
  const ratesOf = trackRates(
    'brokers',
    sampledAtMs,
    brokers.map((broker) => [counterOf(broker), broker.endOffsetSum]),
  )
  const rows = brokers.map((broker) => ({
    ...broker,
    rate: ratesOf(counterOf(broker)).at(-1)?.[1] ?? null,
  }))
  const barColumn = (
    label: string,
    field: 'leaders' | 'replicas' | 'rate' | 'sizeBytes',
    format: (value: number) => string,
  ): Column<Row> => {
    const largest = Math.max(...rows.map((row) => row[field] ?? 0))
    const unknown = field === 'rate' ? <Unknown reason="Measuring" /> : <Unknown />
    const cell = ({ [field]: value }: Row) =>
      value === null ? unknown : <Bar share={largest && value / largest}>{format(value)}</Bar>
    return { label, cell }
  }
  const columns: Column<Row>[] = [
    { label: 'Broker', cell: (row) => <Name row={row} /> },
    barColumn('Leaders', 'leaders', formatInteger),
    { ...barColumn('Replicas', 'replicas', formatInteger), isSecondary: true },
    {
      ...barColumn('Writes', 'rate', (rate) => `${formatCompact(rate)}/s`),
      hint: 'Offsets per second in the partitions that the broker leads',
      isSecondary: true,
    },
    { ...barColumn('Size', 'sizeBytes', formatBytes), isSecondary: true },
    {
      label: 'Whole disk used',
      hint: "The broker's fullest disk, with files that are not Kafka's",
      cell: ({ diskUsage }) =>
        diskUsage === null ? (
          <Unknown />
        ) : (
          <Bar share={diskUsage} isHigh={diskUsage > 0.85}>
            {Math.round(100 * diskUsage)}%
          </Bar>
        ),
    },
  ]
  return (
    <>
      <Card>
        <Table label="Load" columns={columns} rows={rows} keyOf={({ id }) => id} empty={null} />
      </Card>
      {brokers.length > 1 && (
        <Card title="Is the load uneven?" isPadded>
          <p class="muted">
            This command shows which replicas the balancer would reassign. It changes nothing.
          </p>
          <Command text={samsaCommand('planBalance')} />
        </Card>
      )}
    </>
  )
}

function Name({ row: { id, isOnline, rack } }: { row: Row }) {
  return (
    <span class="row">
      <Link class="row-link" to={pathTo('brokers', id)}>
        Broker {id}
      </Link>
      {rack !== null && <Badge title="Rack">{rack}</Badge>}
      {!isOnline && (
        <Badge tone="danger" hasDot>
          Offline
        </Badge>
      )}
    </span>
  )
}

function Bar({
  share,
  isHigh = false,
  children,
}: {
  share: number
  isHigh?: boolean
  children: ComponentChildren
}) {
  return (
    <span class={`load-bar number ${isHigh ? 'danger' : 'good'}`}>
      {children}
      <svg aria-hidden="true">
        <rect width={`${100 * share}%`} height="100%" />
      </svg>
    </span>
  )
}
