import { comparePartitions, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin, GroupDescription, GroupMember } from '@samsa/client'
import type { ToolContext } from '../tool.ts'
import {
  describeSelectedGroups,
  fetchCommitted,
  fetchLeaders,
  fetchOffsets,
  MISSING,
  takeConsumerGroup,
} from './consumer-groups-calls.ts'
import { type Column, formatAssignment, formatCoordinator, formatTable } from './group-tables.ts'

/** Describes groups in the order of their IDs. Prints nothing if any group fails, as Apache Kafka's tool does. */
export async function describeGroups(
  { args, print, warn }: ToolContext,
  admin: Admin,
): Promise<void> {
  const outcomes = await describeSelectedGroups(args, admin)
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
      cell: (it) => formatAssignment(it.assignment) || MISSING,
      width: 20,
      grows: true,
    },
    { title: 'TARGET-EPOCH', cell: () => assignmentEpoch, width: 15 },
    {
      title: 'TARGET-ASSIGNMENT',
      cell: (it) => formatAssignment(it.targetAssignment ?? []) || MISSING,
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

async function formatState(
  admin: Admin,
  group: GroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const coordinator = await formatCoordinator(admin, group.groupId)
  const isHidden = !isVerbose
  return formatTable<GroupDescription>(
    [
      { title: 'GROUP', cell: (it) => it.groupId, width: 15, grows: true },
      {
        title: 'COORDINATOR (ID)',
        cell: () => coordinator,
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
