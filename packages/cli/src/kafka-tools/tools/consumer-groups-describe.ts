import { comparePartitions, partitionNameOf, type TopicPartition } from '@samsa/base'
import { type Admin, type GroupDescription, type GroupMember, valueOf } from '@samsa/client'
import type { ToolContext } from '../tool.ts'
import {
  columnWidth,
  fetchCommitted,
  fetchLeaders,
  fetchOffsets,
  formatRow,
  MISSING,
  selectGroups,
  takeConsumerGroup,
} from './consumer-groups-calls.ts'

interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => string | number | boolean | null | undefined
  readonly width: number
  /** Whether the column widens to fit its longest cell. */
  readonly grows?: boolean
  readonly isHidden?: boolean
}

/** Describes groups in the order of their IDs. Prints nothing if any group fails, as Apache Kafka's tool does. */
export async function describeGroups(
  { args, print, warn }: ToolContext,
  admin: Admin,
): Promise<void> {
  const outcomes = await admin.describeGroups(await selectGroups(args, admin))
  const groups = [...outcomes.values()]
    .map(takeConsumerGroup)
    .sort((one, other) => (one.groupId < other.groupId ? -1 : 1))
  const isVerbose = args.has('verbose')
  const tables: (readonly string[])[] = []
  for (const group of groups) {
    if (args.has('members')) tables.push(formatMembers(group, isVerbose))
    else if (args.has('state')) tables.push(await formatState(admin, group, isVerbose))
    else tables.push(await formatOffsets(admin, group, isVerbose))
  }
  groups.forEach(({ groupId, state }, at) => {
    if (state === 'Empty') warn(`\nConsumer group '${groupId}' has no active members.`)
    else if (state !== 'Stable') warn(`\nWarning: Consumer group '${groupId}' is rebalancing.`)
    if (tables[at]!.length > 0) print(`\n${tables[at]!.join('\n')}`)
  })
}

function formatTable<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
): readonly string[] {
  const shown = columns.filter(({ isHidden }) => isHidden !== true)
  const cells = rows.map((row) => shown.map(({ cell }) => String(cell(row) ?? MISSING)))
  const widths = shown.map(({ width, grows }, at) =>
    grows === true
      ? columnWidth(
          cells.map((row) => row[at]!),
          width,
        )
      : width,
  )
  return [shown.map(({ title }) => title), ...cells].map((row) => formatRow(widths, row))
}

interface OffsetRow extends TopicPartition {
  readonly member?: GroupMember
}

async function formatOffsets(
  admin: Admin,
  { groupId, members }: GroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const committed = await fetchCommitted(admin, groupId)
  const assigned = members
    .toSorted((one, other) => other.assignment.length - one.assignment.length)
    .flatMap((member) =>
      member.assignment.toSorted(comparePartitions).map((it) => ({ ...it, member })),
    )
  const assignedNames = new Set(assigned.map(partitionNameOf))
  const unassigned = [...committed.values()].filter((it) => !assignedNames.has(partitionNameOf(it)))
  const rows: readonly OffsetRow[] = [...assigned, ...unassigned]
  if (rows.length === 0) return []
  const leaders = await fetchLeaders(admin, rows)
  const online = rows.filter((row) => leaders.get(partitionNameOf(row)) !== -1)
  const found = await fetchOffsets(admin, online, 'latest')
  const ends = new Map(online.map((row, at) => [row, found[at]]))
  const offsetOf = (row: OffsetRow): number | undefined =>
    committed.get(partitionNameOf(row))?.offset
  const epochOf = (row: OffsetRow): number | undefined => {
    const epoch = committed.get(partitionNameOf(row))?.leaderEpoch
    return epoch === -1 ? undefined : epoch
  }
  const lagOf = (row: OffsetRow): number | undefined => {
    const [offset, end] = [offsetOf(row), ends.get(row)]
    return offset === undefined || end === undefined ? undefined : end - offset
  }
  return formatTable<OffsetRow>(
    [
      { title: 'GROUP', cell: () => groupId, width: 15, grows: true },
      { title: 'TOPIC', cell: (row) => row.topic, width: 15, grows: true },
      { title: 'PARTITION', cell: (row) => row.partition, width: 10 },
      { title: 'LEADER-EPOCH', cell: epochOf, width: 15, isHidden: !isVerbose },
      { title: 'CURRENT-OFFSET', cell: offsetOf, width: 15 },
      { title: 'LOG-END-OFFSET', cell: (row) => ends.get(row), width: 15 },
      { title: 'LAG', cell: lagOf, width: 15 },
      { title: 'CONSUMER-ID', cell: (row) => row.member?.memberId, width: 15, grows: true },
      { title: 'HOST', cell: (row) => row.member?.host, width: 15, grows: true },
      { title: 'CLIENT-ID', cell: (row) => row.member?.clientId, width: 0 },
    ],
    rows,
  )
}

function formatMembers(
  { groupId, members, assignmentEpoch }: GroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const hasStaticMembers = members.some(({ groupInstanceId }) => Boolean(groupInstanceId))
  const isMigrating = new Set(members.map(({ groupProtocol }) => groupProtocol)).size > 1
  const details: readonly Column<GroupMember>[] = [
    { title: 'CURRENT-EPOCH', cell: (it) => it.memberEpoch, width: 15 },
    {
      title: 'CURRENT-ASSIGNMENT',
      cell: (it) => formatAssignment(it.assignment),
      width: 20,
      grows: true,
    },
    { title: 'TARGET-EPOCH', cell: () => assignmentEpoch, width: 15 },
    {
      title: 'TARGET-ASSIGNMENT',
      cell: (it) => formatAssignment(it.targetAssignment ?? []),
      width: 20,
      grows: true,
    },
    {
      title: 'UPGRADED',
      cell: (it) => it.groupProtocol === 'consumer',
      width: 0,
      isHidden: !isMigrating,
    },
  ]
  const lines = formatTable<GroupMember>(
    [
      { title: 'GROUP', cell: () => groupId, width: 15, grows: true },
      { title: 'CONSUMER-ID', cell: (it) => it.memberId, width: 15, grows: true },
      {
        title: 'GROUP-INSTANCE-ID',
        cell: (it) => it.groupInstanceId ?? '',
        width: 17,
        grows: true,
        isHidden: !hasStaticMembers,
      },
      { title: 'HOST', cell: (it) => it.host, width: 15, grows: true },
      { title: 'CLIENT-ID', cell: (it) => it.clientId, width: 15, grows: true },
      { title: '#PARTITIONS', cell: (it) => it.assignment.length, width: 15 },
      ...(isVerbose ? details : []),
    ],
    members,
  )
  // Apache Kafka's tool prints the separator before the verbose columns even if it leaves them out.
  return isVerbose ? lines : lines.map((line) => `${line} `)
}

/** Formats partitions as `orders:0,1;payments:0`. */
function formatAssignment(partitions: readonly TopicPartition[]): string {
  const topics = [...Map.groupBy(partitions.toSorted(comparePartitions), ({ topic }) => topic)].map(
    ([topic, ofTopic]) => `${topic}:${ofTopic.map(({ partition }) => partition).join(',')}`,
  )
  return topics.sort().join(';') || MISSING
}

async function formatState(
  admin: Admin,
  group: GroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const { host, port } = valueOf(
    (await admin.findGroupCoordinators([group.groupId])).get(group.groupId)!,
  )
  const { brokers } = await admin.describeCluster()
  const nodeId = brokers.find((it) => it.host === host && it.port === port)?.nodeId ?? MISSING
  const isHidden = !isVerbose
  return formatTable<GroupDescription>(
    [
      { title: 'GROUP', cell: (it) => it.groupId, width: 15, grows: true },
      {
        title: 'COORDINATOR (ID)',
        cell: () => `${host}:${port}  (${nodeId})`,
        width: 25,
        grows: true,
      },
      {
        title: 'ASSIGNMENT-STRATEGY',
        cell: (it) => it.protocol || it.defaultAssignor || MISSING,
        width: 20,
      },
      { title: 'STATE', cell: (it) => it.state, width: 20 },
      { title: 'GROUP-EPOCH', cell: (it) => it.groupEpoch, width: 15, isHidden },
      { title: 'TARGET-ASSIGNMENT-EPOCH', cell: (it) => it.assignmentEpoch, width: 25, isHidden },
      { title: '#MEMBERS', cell: (it) => it.members.length, width: 0 },
    ],
    [group],
  )
}
