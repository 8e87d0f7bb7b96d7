import type { ClusterStatus } from '../../../api/cluster/types.ts'
import { LineChart } from '../../components/charts.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { formatDuration, formatInteger, formatPlural, formatRate } from '../../components/format.ts'
import { Link } from '../../components/link.tsx'
import { Card, Page, Stat, Stats } from '../../components/page.tsx'
import { trackRates } from '../../components/rates.ts'
import { EmptyState, Loaded, Notice } from '../../components/states.tsx'
import { Table } from '../../components/table.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo } from '../../frame/router.ts'
import { groupColumns, type LagRow, useLagRows } from '../groups/group-list.tsx'
import { HIGH_LAG_MS } from '../groups/group-values.tsx'
import { CreateTopicButton } from '../topics/create-topic.tsx'
import { BrokerTable } from './broker-list.tsx'
import './cluster.css'

const SENTENCES_MAX = 12
const GROUPS_MAX = 5
const CONNECTORS_MAX = 3
const CONNECT_POLL_MS = 15_000

const lagColumns = groupColumns
  .filter(({ label }) => ['Group', 'Lag', 'Time lag'].includes(label))
  .map(({ label, cell, isNumeric = false }) => ({ label, cell, isNumeric }))

export function Screen() {
  const query = useQuery('cluster.status', {})
  const clusterId = query.data?.status?.clusterId
  return (
    <Page
      title="Overview"
      description={clusterId && `Cluster ${clusterId}`}
      actions={
        <Link class="button" to="/clients">
          Connect a client
        </Link>
      }
    >
      <Loaded query={query}>
        {({ status }) =>
          status === null ? (
            <Restricted />
          ) : (
            <Status status={status} isCurrent={query.problem === undefined} />
          )
        }
      </Loaded>
    </Page>
  )
}

function Restricted() {
  return (
    <Card>
      <EmptyState icon="lock" title="The cluster's health is hidden">
        <p>
          It needs an ACL to describe the cluster. You can still use the{' '}
          <Link to="/topics">topics</Link> and <Link to="/groups">groups</Link> that your ACLs
          allow.
        </p>
      </EmptyState>
    </Card>
  )
}

function Sentences({
  tone,
  noun,
  sentences,
}: {
  tone: 'danger' | 'warning'
  noun: string
  sentences: readonly string[]
}) {
  if (sentences.length === 0) return null
  return (
    <Notice tone={tone}>
      <strong>{formatPlural(sentences.length, noun)}</strong>
      <ul class="cluster-problems">
        {sentences.slice(0, SENTENCES_MAX).map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
        {sentences.length > SENTENCES_MAX && <li>“samsa status -o json” lists the others</li>}
      </ul>
    </Notice>
  )
}

function Status({ status, isCurrent }: { status: ClusterStatus; isCurrent: boolean }) {
  const { problems, warnings, brokers, topics, partitions, groups } = status
  const { rows } = useLagRows(status.laggingGroups)
  const lagging = rows.filter(({ figures }) => figures?.lag !== '0').slice(0, GROUPS_MAX)
  const online = brokers.filter(({ address }) => address !== null).length
  const [tone, health] = !isCurrent
    ? (['warning', 'Unknown'] as const)
    : problems.length === 0
      ? (['good', 'Healthy'] as const)
      : (['danger', formatPlural(problems.length, 'problem')] as const)
  return (
    <>
      <Sentences tone="danger" noun="problem" sentences={problems} />
      <Sentences tone="warning" noun="warning" sentences={warnings} />
      <Stats>
        <Stat label="Cluster" tone={tone} note="Brokers and partitions">
          {health}
        </Stat>
        <Stat
          label="Brokers online"
          tone={online < brokers.length ? 'danger' : undefined}
          note={<Link to="/brokers">All brokers</Link>}
        >
          {online} of {brokers.length}
        </Stat>
        <Controller {...status} />
        <Stat
          label="Topics"
          note={<Link to="/topics">{formatPlural(partitions, 'partition')}</Link>}
        >
          {formatInteger(topics)}
        </Stat>
        <Stat label="Groups" note={<Link to="/groups">All groups</Link>}>
          {formatInteger(groups)}
        </Stat>
      </Stats>
      <Attention groups={lagging} />
      {topics === 0 ? (
        <NoTopics />
      ) : (
        <div class="columns">
          <Writes />
          <LaggingGroups rows={lagging} />
        </div>
      )}
      <Card title="Brokers">
        <BrokerTable rows={brokers} />
      </Card>
    </>
  )
}

/** Failed connectors and groups that are far behind, which a healthy cluster can have too. */
function Attention({ groups }: { groups: readonly LagRow[] }) {
  const { data, problem } = useQuery(
    'connectors.list',
    access.value.services.includes('connect') ? { pageSize: CONNECTORS_MAX } : undefined,
    { pollMs: CONNECT_POLL_MS },
  )
  const failed = data?.summary.failed ?? 0
  const named = data?.rows.filter(({ health }) => health !== 'normal') ?? []
  const isConnectDown = problem?.kind === 'unavailable'
  const behind = groups
    .filter(({ figures }) => (figures?.lagMs ?? 0) >= HIGH_LAG_MS)
    .sort((one, other) => other.figures!.lagMs! - one.figures!.lagMs!)
  if (failed === 0 && !isConnectDown && behind.length === 0) return null
  return (
    <Notice tone="warning">
      <strong>Needs attention</strong>
      <ul class="cluster-problems">
        {isConnectDown ? (
          <li>
            <Link to="/connectors">Kafka Connect</Link> is not reachable.
          </li>
        ) : named.length >= failed ? (
          named.map(({ name, health }) => (
            <li key={name}>
              Connector <Link to={pathTo('connectors', name)}>{name}</Link>{' '}
              {health === 'failed' ? 'has failed' : 'is retrying after an error'}.
            </li>
          ))
        ) : (
          <li>
            <Link to="/connectors">{formatPlural(failed, 'connector')}</Link>{' '}
            {failed === 1 ? 'has' : 'have'} failures.
          </li>
        )}
        {behind.map(({ groupId, figures }) => (
          <li key={groupId}>
            Group <Link to={pathTo('groups', groupId)}>{groupId}</Link> is{' '}
            {formatDuration(figures!.lagMs!)} behind
            {figures!.memberCount === 0 && ' and has no members'}.
          </li>
        ))}
      </ul>
    </Notice>
  )
}

function Controller({ controllerId, voters, onlineVoters }: ClusterStatus) {
  return (
    <Stat
      label="Controller"
      tone={controllerId === null ? 'danger' : undefined}
      note={
        // A cluster with ZooKeeper has a controller, but no voters.
        (controllerId === null || voters > 0) && (
          <Link to="/brokers/quorum">
            {controllerId === null
              ? 'Quorum'
              : `${onlineVoters} of ${formatPlural(voters, 'voter')} online`}
          </Link>
        )
      }
    >
      {controllerId === null ? 'None' : `Node ${controllerId}`}
    </Stat>
  )
}

function NoTopics() {
  return (
    <Card>
      <EmptyState icon="topics" title="No topics yet">
        <p>
          Create one here or in a terminal, or <Link to="/clients">connect your application</Link>.
        </p>
        <CreateTopicButton />
        <Command text={samsaCommand('createTopic', 'orders')} />
      </EmptyState>
    </Card>
  )
}

function Writes() {
  const { data } = useQuery('cluster.traffic', {}, { pollMs: 2000 })
  const key = String(data?.partitions)
  const points = trackRates('cluster', data?.sampledAtMs ?? 0, [[key, data?.endOffsetSum ?? null]])(
    key,
  )
  return (
    <Card title="Writes" isPadded>
      {data?.endOffsetSum === null ? (
        <p class="chart-empty">Unknown while a partition is unavailable.</p>
      ) : (
        <LineChart label="Writes" format={formatRate} series={[{ label: 'All topics', points }]} />
      )}
    </Card>
  )
}

function LaggingGroups({ rows }: { rows: readonly LagRow[] }) {
  return (
    <Card title="Highest lag" actions={<Link to="/groups?sort=lag">All groups</Link>}>
      <Table
        label="Highest lag"
        columns={lagColumns}
        rows={rows}
        keyOf={({ groupId }) => groupId}
        empty={<EmptyState icon="check" title="No group has lag" />}
      />
    </Card>
  )
}
