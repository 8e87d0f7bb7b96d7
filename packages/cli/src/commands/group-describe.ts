import { partitionName, type TopicPartition } from '@samsa/base'
import type { Admin, GroupDescription, PartitionLag } from '@samsa/client'
import { Failures } from '../admin/failures.ts'
import { groupWords, formatMissingGroup } from '../admin/group-words.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../broker-options.ts'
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
      'kafkajs-3f2a',
    ),
  ),
})

const memberShape = object('', {
  memberId: string('', 'kafkajs-3f2a'),
  groupInstanceId: nullable(
    string('the group.instance.id of a static member; otherwise null', 'billing-1'),
  ),
  clientId: string('', 'billing'),
  host: string('', '/10.0.0.7'),
  partitions: number('number of partitions assigned to the group member', 3),
})

const json = list(
  'the consumer groups, in command-line order',
  object('', {
    groupId: string('', 'billing'),
    type: string('the group type: classic or consumer', 'classic'),
    state: string('the group state: Stable, Empty, PreparingRebalance, …', 'Stable'),
    protocolType: string('', 'consumer'),
    assignor: string("the group's partition assignor; empty if the group has no members", 'range'),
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

/** Adds the partitions that are assigned to a member but have no committed offset yet. */
async function addUncommittedPartitions(
  admin: Admin,
  { members }: GroupDescription,
  committed: readonly PartitionLag[],
): Promise<readonly Partition[]> {
  const readers = new Map<string, string>()
  for (const { memberId, assignment } of members) {
    for (const { topic, partition } of assignment) {
      readers.set(partitionName(topic, partition), memberId)
    }
  }
  const readerOf = ({ topic, partition }: TopicPartition): string | null =>
    readers.get(partitionName(topic, partition)) ?? null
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
    memberId: readerOf(lag),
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
      memberId: readerOf({ topic, partition }),
    })
  })
  return partitions.sort(byPartition)
}

function byPartition(one: TopicPartition, other: TopicPartition): number {
  if (one.topic !== other.topic) return one.topic < other.topic ? -1 : 1
  return one.partition - other.partition
}

function buildDescription(group: GroupDescription, partitions: readonly Partition[]): Described {
  return {
    groupId: group.groupId,
    type: group.type,
    state: group.state,
    protocolType: group.protocolType,
    assignor: group.protocol,
    lag: partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0),
    members: group.members.map(({ memberId, groupInstanceId, clientId, host, assignment }) => ({
      memberId,
      groupInstanceId,
      clientId,
      host,
      partitions: assignment.length,
    })),
    partitions,
  }
}

function groupText({ groupId, state, assignor, lag, members, partitions }: Described): string {
  const head = formatPairs([
    ['group', groupId],
    ['state', assignor === '' ? state : `${state}, assignor ${assignor}`],
    ['lag', partitions.some((partition) => partition.lag !== null) ? String(lag) : '-'],
  ])
  const ofGroup = table(
    ['MEMBER', 'CLIENT', 'HOST', 'PARTITIONS'],
    members.map(({ memberId, clientId, host, partitions: count }) => [
      memberId,
      clientId,
      host,
      count,
    ]),
  )
  const ofPartitions = table(
    ['TOPIC', 'PARTITION', 'CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG', 'MEMBER'],
    partitions.map((it) => [
      it.topic,
      it.partition,
      it.committedOffset,
      it.endOffset,
      it.lag,
      it.memberId,
    ]),
  )
  return [
    head,
    ...(members.length === 0 ? [] : [ofGroup]),
    ...(partitions.length === 0 ? [] : [ofPartitions]),
  ].join('\n')
}
