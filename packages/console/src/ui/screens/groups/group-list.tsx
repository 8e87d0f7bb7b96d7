import type { ComponentChildren } from 'preact'
import type { GroupColumn, GroupLag, GroupRow } from '../../../api/groups/types.ts'
import { Button } from '../../components/button.tsx'
import { type Point, Sparkline } from '../../components/charts.tsx'
import { Command, samsaCommand } from '../../components/command.tsx'
import { Link } from '../../components/link.tsx'
import { Card, Page } from '../../components/page.tsx'
import { trackSamples } from '../../components/rates.ts'
import { EmptyState, Loaded, Notice } from '../../components/states.tsx'
import {
  type Column,
  isSearchable,
  Pager,
  readPageQuery,
  Table,
  TableSearch,
} from '../../components/table.tsx'
import { Count } from '../../components/values.tsx'
import { access } from '../../frame/api.ts'
import { useQuery } from '../../frame/query.ts'
import { pathTo, queryParam, setQuery } from '../../frame/router.ts'
import { formatType, LagRecords, LagTime, StateBadge } from './group-values.tsx'

const TOPICS_SHOWN_MAX = 2

/** `figures` is undefined until the lag has loaded. */
export type LagRow = GroupRow & {
  readonly figures: GroupLag | undefined
  readonly points: readonly Point[]
}

export const groupColumns: readonly Column<LagRow, GroupColumn>[] = [
  {
    label: 'Group',
    sort: 'name',
    cell: ({ groupId }) => (
      <Link class="row-link" to={pathTo('groups', groupId)}>
        {groupId || '(empty ID)'}
      </Link>
    ),
  },
  { label: 'Type', sort: 'type', isSecondary: true, cell: formatType },
  {
    label: 'State',
    sort: 'state',
    isSecondary: true,
    cell: ({ state }) => <StateBadge state={state} />,
  },
  {
    label: 'Topics',
    isSecondary: true,
    cell: ({ figures }) => figures && <Topics topics={figures.topics} />,
  },
  {
    label: 'Members',
    isNumeric: true,
    isSecondary: true,
    cell: ({ figures }) => figures && <Count value={figures.memberCount} />,
  },
  {
    label: 'Lag',
    sort: 'lag',
    isNumeric: true,
    hint: 'Records that the group has not committed yet',
    cell: ({ figures, points }) =>
      figures && (
        <span class="trend group-trend">
          <Sparkline points={points} />
          <span>
            <LagRecords {...figures} />
          </span>
        </span>
      ),
  },
  {
    label: 'Time lag',
    isNumeric: true,
    hint: 'The age of the oldest record that the group has not committed',
    cell: ({ figures }) => figures && <LagTime {...figures} />,
  },
]

function Topics({ topics }: { topics: readonly string[] }) {
  const more = topics.length - TOPICS_SHOWN_MAX
  return (
    <span class="muted group-text" title={topics.join(', ')}>
      {topics.slice(0, TOPICS_SHOWN_MAX).join(', ')}
      {more > 0 && ` +${more}`}
    </span>
  )
}

/** Loads the lag of the shown groups after they are listed, so that the list does not wait for it. */
export function useLagRows(groups: readonly GroupRow[], topic?: string) {
  const groupIds = groups.map(({ groupId }) => groupId).sort()
  const { data, problem } = useQuery(
    'groups.lags',
    groupIds.length === 0 ? undefined : { groupIds, topic },
    { keepsPrevious: true },
  )
  const lags = new Map(data?.rows.map((row) => [row.groupId, row]))
  const pointsOf = trackSamples(
    topic === undefined ? 'lag' : `lag in ${topic}`,
    data?.sampledAtMs ?? 0,
    [...lags].map(([groupId, { lag }]) => [groupId, lag === null ? null : Number(lag)]),
  )
  const rows = groups.map((group): LagRow => ({
    ...group,
    figures: lags.get(group.groupId),
    points: pointsOf(group.groupId),
  }))
  const notice: ComponentChildren = problem && (
    <Notice tone="warning">The lag is not up to date. {problem.message}</Notice>
  )
  return { rows, notice }
}

export function Screen() {
  return (
    <Page title="Groups">
      <GroupList />
    </Page>
  )
}

export function GroupList({ topic }: { topic?: string }) {
  const query = useQuery(
    'groups.list',
    { ...readPageQuery(groupColumns), topic },
    { keepsPrevious: true },
  )
  const { rows, notice } = useLagRows(query.data?.rows ?? [], topic)
  const columns = groupColumns.filter(({ label }) => topic === undefined || label !== 'Topics')
  return (
    <Loaded query={query}>
      {(page) => (
        <>
          {query.problem === undefined && notice}
          <Card actions={isSearchable(page) ? <TableSearch label="Search groups" /> : undefined}>
            <Table
              label="Groups"
              columns={columns}
              rows={rows}
              keyOf={({ groupId }) => groupId}
              isLoading={query.isLoading}
              empty={<NoGroups topic={topic} />}
            />
            <Pager page={page}>
              {topic !== undefined && 'The lag is that of this topic only. '}The time lag is the age
              of the oldest record that is not committed.
            </Pager>
          </Card>
        </>
      )}
    </Loaded>
  )
}

function NoGroups({ topic }: { topic: string | undefined }) {
  const search = queryParam('q')
  if (search !== undefined)
    return (
      <EmptyState icon="search" title={`No group matches “${search}”`}>
        <Button onClick={() => setQuery({ q: undefined })}>Clear the search</Button>
      </EmptyState>
    )
  const { userName } = access.value
  return (
    <EmptyState
      icon="groups"
      title={topic === undefined ? 'No groups yet' : 'No group reads this topic'}
    >
      <p>
        {userName !== null && `Only groups that ${userName} may describe are listed. `}A group
        appears here when a consumer joins it or commits an offset.
      </p>
      <Command text={samsaCommand('consumeInGroup', topic ?? 'orders')} />
    </EmptyState>
  )
}
