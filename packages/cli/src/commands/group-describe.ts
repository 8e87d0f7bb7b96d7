import { comparePartitions, partitionName, type TopicPartition } from '@samsa/base'
import type { Admin, GroupDescription, PartitionLag } from '@samsa/client'
import { Failures } from '../admin/failures.ts'
import { groupWords, formatMissingGroup } from '../admin/group-words.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, nullable, number, object, string } from '../frame/shape.ts'
import { formatPairs, table } from '../frame/table.ts'

const partitionShape = object('', {
  topic: string('', 'orders'),
  partition: number('', 0),
  committedOffset: nullable(
    number('the committed offset, which is the next to read; null if there is none', 1183),
  ),
  endOffset: nullable(number("the partition's end offset; null if unknown", 1200)),
  lag: nullable(
    number(
      'number of records that the group has not consumed yet; null if the committed offset or the end offset is null',
      17,
    ),
  ),
  metadata: string('metadata that the client committed with the offset', ''),
  memberId: nullable(
    string(
      'ID of the group member that the partition is assigned to; null if unassigned',
      'billing-3f2a',
    ),
  ),
  targetMemberId: nullable(
    string(
      'ID of the member that has the partition in its target assignment; null if none has, or in a classic group',
      'billing-3f2a',
    ),
  ),
})

const memberShape = object('', {
  memberId: string('', 'billing-3f2a'),
  groupInstanceId: nullable(
    string('the group.instance.id of a static member; otherwise null', 'billing-1'),
  ),
  clientId: string('', 'billing'),
  host: string('', '/10.0.0.7'),
  partitions: number('number of partitions assigned to the group member', 3),
  groupProtocol: string("the member's group.protocol: classic or consumer", 'consumer'),
  memberEpoch: nullable(
    number('the member epoch; -2 for a static member that has left; null in a classic group', 4),
  ),
  targetPartitions: nullable(
    number("number of partitions in the member's target assignment; null in a classic group", 3),
  ),
})

const json = list(
  'the consumer groups, in command-line order',
  object('', {
    groupId: string('', 'billing'),
    type: string('the group type: classic or consumer', 'consumer'),
    state: string('the group state: Stable, Empty, PreparingRebalance, Reconciling, …', 'Stable'),
    protocolType: string('', 'consumer'),
    assignor: string("the group's partition assignor; empty if the group has no members", 'range'),
    groupEpoch: nullable(
      number(
        'the group epoch, which rises when members, subscriptions or topics change; null for a classic group',
        4,
      ),
    ),
    assignmentEpoch: nullable(
      number(
        'the group epoch that the target assignment was computed for; null for a classic group',
        4,
      ),
    ),
    lag: number('total lag of all partitions with a committed offset', 17),
    members: list('', memberShape),
    partitions: list(
      'partitions that have a committed offset or are assigned to a group member',
      partitionShape,
    ),
  }),
)

type Described = (typeof json)['example'][number]

export const groupDescribeCommand: Command = command({
  words: { groups: groupWords },
  options: { ...outputOption, ...brokerOptions },
  json,

  async run({ words, options, terminal }) {
    const failures = new Failures()
    const described = await withAdmin(terminal, options, (admin) =>
      describe(admin, words.groups, failures),
    )
    await show(terminal, options.output, json, described, (all) => all.map(groupText).join('\n'))
    failures.throwAny()
    return ExitCode.done
  },
})

const GROUP_ID_NOT_FOUND = 69
const notDescribed = 'groups of this type can be listed but not described yet'

async function describe(
  admin: Admin,
  groupIds: readonly string[],
  failures: Failures,
): Promise<readonly Described[]> {
  const groups: GroupDescription[] = []
  for (const [groupId, outcome] of await admin.describeGroups(groupIds)) {
    if (outcome.ok) groups.push(outcome.value)
    else if (outcome.failure.errorCode === GROUP_ID_NOT_FOUND) {
      const known = (await admin.listGroups()).map((group) => group.groupId)
      const exists = known.includes(groupId)
      failures.add(
        exists
          ? `cannot describe group ${groupId}: ${notDescribed}`
          : formatMissingGroup(groupId, known),
      )
    } else failures.take(`cannot describe group ${groupId}`, outcome)
  }
  const lags = await admin.groupLag(groups.map(({ groupId }) => groupId))
  return Promise.all(
    groups.map(async (group) => {
      const { groupId } = group
      const lag = failures.take(`cannot fetch the offsets of group ${groupId}`, lags.get(groupId)!)
      return buildDescription(group, await addUncommittedPartitions(admin, group, lag?.value ?? []))
    }),
  )
}

type Partition = Described['partitions'][number]

/**
 * Extends the list of a group's committed partitions with those that are assigned to a member but have no committed
 * offset yet.
 */
async function addUncommittedPartitions(
  admin: Admin,
  { members }: GroupDescription,
  committed: readonly PartitionLag[],
): Promise<readonly Partition[]> {
  const ownersOf = indexOwners(members)
  const known = new Set(committed.map(({ topic, partition }) => partitionName(topic, partition)))
  const uncommitted = members
    .flatMap(({ assignment }) => assignment)
    .filter(({ topic, partition }) => !known.has(partitionName(topic, partition)))
  const ends = await admin.listOffsets(uncommitted.map((it) => ({ ...it, at: 'latest' as const })))
  const partitions: Partition[] = committed.map((lag) => ({
    topic: lag.topic,
    partition: lag.partition,
    committedOffset: lag.committedOffset,
    endOffset: lag.logEndOffset,
    lag: lag.lag,
    metadata: lag.metadata,
    ...ownersOf(lag),
  }))
  uncommitted.forEach(({ topic, partition }, index) => {
    const end = ends[index]
    partitions.push({
      topic,
      partition,
      committedOffset: null,
      endOffset: end?.ok === true ? end.value.offset : null,
      lag: null,
      metadata: '',
      ...ownersOf({ topic, partition }),
    })
  })
  return partitions.sort(comparePartitions)
}

/**
 * Returns a function that finds which group member owns a partition now, and which owns it in the target assignment.
 */
function indexOwners(
  members: GroupDescription['members'],
): (partition: TopicPartition) => Pick<Partition, 'memberId' | 'targetMemberId'> {
  const nameOf = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)
  const current = new Map<string, string>()
  const target = new Map<string, string>()
  for (const { memberId, assignment, targetAssignment } of members) {
    for (const partition of assignment) current.set(nameOf(partition), memberId)
    for (const partition of targetAssignment ?? []) target.set(nameOf(partition), memberId)
  }
  return (partition) => ({
    memberId: current.get(nameOf(partition)) ?? null,
    targetMemberId: target.get(nameOf(partition)) ?? null,
  })
}

function buildDescription(group: GroupDescription, partitions: readonly Partition[]): Described {
  return {
    groupId: group.groupId,
    type: group.type,
    state: group.state,
    protocolType: group.protocolType,
    assignor: group.protocol,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: member.host,
      partitions: member.assignment.length,
      groupProtocol: member.groupProtocol,
      memberEpoch: member.memberEpoch,
      targetPartitions: member.targetAssignment?.length ?? null,
    })),
    partitions,
  }
}

function groupText(group: Described): string {
  const { groupId, type, state, assignor, groupEpoch, assignmentEpoch, lag, members, partitions } =
    group
  const epochs = `group ${groupEpoch}, target assignment ${assignmentEpoch}`
  const head = formatPairs([
    ['group', groupId],
    ['type', type],
    ...(groupEpoch === null ? [] : [['epoch', epochs] as const]),
    ['state', assignor === '' ? state : `${state}, assignor ${assignor}`],
    ['lag', partitions.some((partition) => partition.lag !== null) ? String(lag) : '-'],
  ])
  return [
    head,
    ...(members.length === 0 ? [] : [membersText(group)]),
    ...(partitions.length === 0 ? [] : [partitionsText(group)]),
  ].join('\n')
}

function membersText({ type, members }: Described): string {
  const hasEpochs = type === 'consumer'
  return table(
    [
      'MEMBER',
      'CLIENT',
      'HOST',
      'PARTITIONS',
      ...(hasEpochs ? ['TARGET', 'EPOCH', 'PROTOCOL'] : []),
    ],
    members.map((it) => [
      it.memberId,
      it.clientId,
      it.host,
      it.partitions,
      ...(hasEpochs ? [it.targetPartitions, it.memberEpoch, it.groupProtocol] : []),
    ]),
  )
}

/**
 * Formats the table of a group's partitions. The TARGET-MEMBER column appears only while some partition has yet to move
 * to the member in its target assignment.
 */
function partitionsText({ type, partitions }: Described): string {
  const isMoving = type === 'consumer' && partitions.some((it) => it.targetMemberId !== it.memberId)
  const titles = ['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG', 'MEMBER']
  return table(
    [...titles, ...(isMoving ? ['TARGET-MEMBER'] : [])],
    partitions.map((it) => [
      it.topic,
      it.partition,
      it.committedOffset,
      it.endOffset,
      it.lag,
      it.memberId,
      ...(isMoving ? [it.targetMemberId] : []),
    ]),
  )
}
