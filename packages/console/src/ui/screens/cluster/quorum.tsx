import type { Quorum, QuorumRow } from '../../../api/cluster/types.ts'
import { Badge } from '../../components/badge.tsx'
import { Card, Stat, Stats } from '../../components/page.tsx'
import { Loaded } from '../../components/states.tsx'
import { type Column, Table } from '../../components/table.tsx'
import { Count, Duration } from '../../components/values.tsx'
import { useQuery } from '../../frame/query.ts'
import { BrokersPage } from './brokers-page.tsx'

const columns: readonly Column<QuorumRow>[] = [
  { label: 'Node', cell: ({ nodeId }) => <strong>Node {nodeId}</strong> },
  {
    label: 'Role',
    cell: ({ role, isOffline }) => (
      <span class="row">
        <Badge tone={role === 'Leader' ? 'good' : 'neutral'}>{role}</Badge>
        {isOffline && (
          <Badge tone="danger" hasDot>
            Offline
          </Badge>
        )}
      </span>
    ),
  },
  {
    label: 'Directory ID',
    isSecondary: true,
    cell: ({ directoryId }) => <code>{directoryId}</code>,
  },
  {
    label: 'End offset',
    isNumeric: true,
    isSecondary: true,
    cell: ({ logEndOffset }) => <Count value={logEndOffset} />,
  },
  {
    label: 'Lag',
    isNumeric: true,
    hint: "Offsets behind the leader's metadata log",
    cell: ({ lag }) => <Count value={lag} />,
  },
  {
    label: 'Since last fetch',
    isNumeric: true,
    isSecondary: true,
    cell: ({ role, silenceMs }) => role !== 'Leader' && <Duration ms={silenceMs} />,
  },
]

export function Screen() {
  return (
    <BrokersPage>
      <Loaded query={useQuery('cluster.quorum', {})}>{(quorum) => <Details {...quorum} />}</Loaded>
    </BrokersPage>
  )
}

function Details({ leaderId, leaderEpoch, highWatermark, rows }: Quorum) {
  const voters = rows.filter(({ role }) => role !== 'Observer')
  const online = voters.filter(({ isOffline }) => !isOffline).length
  const spare = online - (Math.floor(voters.length / 2) + 1)
  return (
    <>
      <Stats>
        <Stat label="Active controller" note={`Epoch ${leaderEpoch}`}>
          Node {leaderId}
        </Stat>
        <Stat
          label="Voters online"
          tone={online < voters.length ? 'warning' : undefined}
          note={spare > 0 ? `${spare} more can fail` : 'None can fail without an outage'}
        >
          {online} of {voters.length}
        </Stat>
        <Stat label="High watermark" note="Of the metadata log">
          <Count value={highWatermark} />
        </Stat>
      </Stats>
      <Card>
        <Table
          label="Quorum"
          columns={columns}
          rows={rows}
          keyOf={({ nodeId, directoryId }) => `${nodeId} ${directoryId}`}
          empty={null}
        />
      </Card>
    </>
  )
}
