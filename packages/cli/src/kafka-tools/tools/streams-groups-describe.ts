import { partitionNameOf } from '@samsa/base'
import {
  type Admin,
  listTaskPartitions,
  type StreamsAssignment,
  type StreamsGroupDescription,
  type StreamsGroupMember,
} from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import { inPartitionHashOrder } from '../partition-lists.ts'
import type { ToolArgs } from '../tool-args.ts'
import type { ToolContext } from '../tool.ts'
import {
  asExecutionException,
  columnWidth,
  fetchCommitted,
  fetchLeaders,
  fetchOffsets,
  listGroupsOfType,
} from './consumer-groups-calls.ts'
import { formatCoordinator, formatTable } from './group-tables.ts'
import { printTopology } from './streams-groups-topology.ts'

/** The groups that `--group` or `--all-groups` selects. */
export async function selectStreamsGroups(
  args: ToolArgs,
  admin: Admin,
): Promise<readonly string[]> {
  if (!args.has('all-groups')) return args.all('group')
  return (await listGroupsOfType(admin, 'streams')).map(({ groupId }) => groupId)
}

/** Describes groups in command-line order, and stops at the first that fails, as Apache Kafka's tool does. */
export async function describeStreamsGroups(context: ToolContext, admin: Admin): Promise<number> {
  const { args, print } = context
  const isVerbose = args.has('verbose')
  const groupIds = await selectStreamsGroups(args, admin)
  const outcomes = await admin.describeStreamsGroups([...new Set(groupIds)], args.has('topology'))
  let hasAllTopologies = true
  for (const groupId of groupIds) {
    const outcome = outcomes.get(groupId)!
    if (!outcome.ok) throw asExecutionException(outcome.failure)
    const group = outcome.value
    if (args.has('topology')) {
      if (!printTopology(context, group)) hasAllTopologies = false
    } else if (args.has('state')) {
      if (group.state === 'Dead') print(`\nError: Streams group '${groupId}' does not exist.`)
      if (group.state === 'Empty')
        print(`\nError: Streams group '${groupId}' has no active members.`)
      print((await formatState(admin, group, isVerbose)).join('\n'))
    } else if (group.members.length > 0) {
      const lines = args.has('members')
        ? formatMembers(group, isVerbose)
        : await formatOffsets(admin, group, isVerbose)
      print(lines.join('\n'))
    }
  }
  return hasAllTopologies ? ExitCode.done : ExitCode.failed
}

/** Formats the partitions of the active tasks. Without a committed offset, the whole log counts as lag. */
async function formatOffsets(
  admin: Admin,
  group: StreamsGroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const { groupId, members } = group
  const assigned = members.flatMap((it) => listTaskPartitions(group, it.assignment.activeTasks))
  const leaders = await fetchLeaders(admin, assigned)
  const partitions = inPartitionHashOrder(assigned.filter((it) => leaders.has(partitionNameOf(it))))
  const committed = await fetchCommitted(admin, groupId)
  const starts = await fetchOffsets(admin, partitions, 'earliest')
  const ends = await fetchOffsets(admin, partitions, 'latest')
  const rows = partitions.map((partition, at) => {
    const current = committed.get(partitionNameOf(partition))
    const epoch = current?.leaderEpoch === -1 ? undefined : current?.leaderEpoch
    const end = ends[at]!
    const lag = end - (current?.offset ?? starts[at]!)
    return { ...partition, offset: current?.offset, epoch, end, lag }
  })
  const isHidden = !isVerbose
  return formatTable<(typeof rows)[number]>(
    [
      { title: 'GROUP', cell: () => groupId, width: columnWidth([groupId]) },
      { title: 'TOPIC', cell: (it) => it.topic, width: 15, grows: true },
      { title: 'PARTITION', cell: (it) => it.partition, width: 10 },
      { title: 'CURRENT-OFFSET', cell: (it) => it.offset, width: 15, isHidden },
      { title: 'LEADER-EPOCH', cell: (it) => it.epoch, width: 15, isHidden },
      { title: 'LOG-END-OFFSET', cell: (it) => it.end, width: 15, isHidden },
      { title: 'OFFSET-LAG', cell: (it) => it.lag, width: isVerbose ? 15 : 0 },
    ],
    rows,
  )
}

function formatMembers(
  { groupId, assignmentEpoch, topologyEpoch, members }: StreamsGroupDescription,
  isVerbose: boolean,
): readonly string[] {
  const isHidden = !isVerbose
  const protocolOf = (it: StreamsGroupMember): string => (it.isClassic ? 'classic' : 'streams')
  const formatAllTasks = ({ assignment, targetAssignment }: StreamsGroupMember): string =>
    formatTasks(assignment, '') + (isVerbose ? formatTasks(targetAssignment, 'TARGET-') : '')
  return formatTable<StreamsGroupMember>(
    [
      { title: 'GROUP', cell: () => groupId, width: 15, grows: true },
      { title: 'TARGET-ASSIGNMENT-EPOCH', cell: () => assignmentEpoch, width: 25, isHidden },
      { title: 'TOPOLOGY-EPOCH', cell: () => topologyEpoch, width: 14, isHidden },
      { title: 'MEMBER', cell: (it) => it.memberId, width: 15, grows: true },
      { title: 'MEMBER-PROTOCOL', cell: protocolOf, width: 15, isHidden },
      { title: 'MEMBER-EPOCH', cell: (it) => it.memberEpoch, width: 15, isHidden },
      { title: 'PROCESS', cell: (it) => it.processId, width: 15, grows: true },
      { title: 'CLIENT-ID', cell: (it) => it.clientId, width: 15, grows: true },
      { title: 'ASSIGNMENTS', cell: formatAllTasks, width: 0 },
    ],
    members,
  )
}

/** Formats tasks as `ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; `. */
function formatTasks(assignment: StreamsAssignment, titlePrefix: string): string {
  const { activeTasks, standbyTasks, warmupTasks } = assignment
  return Object.entries({ ACTIVE: activeTasks, STANDBY: standbyTasks, WARMUP: warmupTasks })
    .filter(([, tasks]) => tasks.length > 0)
    .map(([title, tasks]) => {
      const lists = tasks.map((it) => `${it.subtopologyId}:[${it.partitions.join(',')}]; `)
      return `${titlePrefix}${title}: ${lists.join('')}`
    })
    .join('')
}

async function formatState(
  admin: Admin,
  group: StreamsGroupDescription,
  isVerbose: boolean,
): Promise<readonly string[]> {
  const coordinator = await formatCoordinator(admin, group.groupId, ' ')
  const isHidden = !isVerbose
  return formatTable<StreamsGroupDescription>(
    [
      { title: 'GROUP', cell: (it) => it.groupId, width: 15, grows: true },
      { title: 'COORDINATOR (ID)', cell: () => coordinator, width: 25, grows: true },
      { title: 'ASSIGNOR', cell: (it) => it.assignor, width: 15, grows: true },
      { title: 'STATE', cell: (it) => it.state, width: 25 },
      { title: 'GROUP-EPOCH', cell: (it) => it.groupEpoch, width: 15, isHidden },
      { title: 'TARGET-ASSIGNMENT-EPOCH', cell: (it) => it.assignmentEpoch, width: 25, isHidden },
      { title: '#MEMBERS', cell: (it) => it.members.length, width: 0 },
    ],
    [group],
  )
}
