import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'
import {
  buildTopology,
  NO_TASKS,
  RawStreamsMember,
  STREAMS_HEARTBEAT,
} from './raw-streams-member.ts'

type Send = (member: RawStreamsMember) => Promise<string>
/** A heartbeat with changed fields, and its expected outcome. The function gets the name of an existing topic. */
type Change = readonly [
  sent: string,
  change: JsonObject | ((topic: string) => JsonObject),
  expected: string,
  apache?: string,
]

const INVALID_TOPOLOGY = 'STREAMS_INVALID_TOPOLOGY'

/** Builds a test case with a member of a group that does not exist yet. The case's name serves as the group ID. */
const input = (name: string, sent: string, expected: string, send: Send): Input => ({
  name,
  sent,
  expected,
  send: async (to) => {
    const member = new RawStreamsMember(to, name, await to.target({}, 'streams groups'))
    const outcome = await send(member)
    await member.emptyGroup()
    return outcome
  },
})

const setUps = {
  'without a group': (member) => Promise.resolve(member),
  'from a static member': (member) => member.other('first', 'instance').heartbeat(),
  'from a second member': async (member) =>
    (await member.other('first', 'instance').heartbeat()).other('second'),
} satisfies Record<string, (member: RawStreamsMember) => Promise<RawStreamsMember>>

function heartbeats(setUp: keyof typeof setUps, changes: readonly Change[]): Input[] {
  return changes.map(([sent, change, expected, apache]) => ({
    ...input(`${STREAMS_HEARTBEAT} ${setUp}, with ${sent}`, sent, expected, async (member) => {
      const fields = typeof change === 'function' ? change(member.topic.name) : change
      return (await setUps[setUp](member)).outcome(STREAMS_HEARTBEAT, 1, fields)
    }),
    ...(apache !== undefined && { apache }),
  }))
}

/** Returns a change to a topology whose subtopologies read the existing topic, unless they name other sources. */
const withTopology =
  (subtopologies: readonly JsonObject[], epoch: number = 0) =>
  (topic: string): JsonObject => ({
    topology: buildTopology(
      subtopologies.map((fields) => ({ sourceTopics: [topic], ...fields })),
      epoch,
    ),
  })

const owning = (subtopologyId: string, partition: number, list: string = 'activeTasks') => ({
  ...NO_TASKS,
  [list]: [{ subtopologyId, partitions: [partition] }],
})

const joins = heartbeats('without a group', [
  ['an empty group ID', { groupId: '' }, 'INVALID_REQUEST'],
  ['a blank member ID', { memberId: ' ' }, 'INVALID_REQUEST'],
  ['an empty instance ID', { instanceId: '' }, 'INVALID_REQUEST'],
  ['an empty rack', { rackId: '' }, 'INVALID_REQUEST'],
  ['epoch -3', { memberEpoch: -3, topology: null }, 'INVALID_REQUEST'],
  ['epoch -2 and no instance ID', { memberEpoch: -2, topology: null }, 'INVALID_REQUEST'],
  ['no rebalance timeout', { rebalanceTimeoutMs: -1 }, 'INVALID_REQUEST'],
  ['no topology', { topology: null }, 'INVALID_REQUEST'],
  ['null standby tasks', { standbyTasks: null }, 'INVALID_REQUEST'],
  ['an active task', owning('0', 0), 'INVALID_REQUEST'],
  ['no process ID and no tags', { processId: null, clientTags: null }, 'NONE'],
  ['epoch 1', { memberEpoch: 1, topology: null }, 'GROUP_ID_NOT_FOUND'],
  ['epoch -1', { memberEpoch: -1, topology: null }, 'GROUP_ID_NOT_FOUND'],
])

const topologies = heartbeats('without a group', [
  ['no subtopologies', withTopology([]), 'NONE'],
  ['a missing source topic', withTopology([{ sourceTopics: ['missing-source'] }]), 'NONE'],
  ['a regular expression', withTopology([{ sourceTopicRegex: ['a.*'] }]), 'INVALID_REQUEST'],
  ['an invalid topic name', withTopology([{ repartitionSinkTopics: ['a b'] }]), INVALID_TOPOLOGY],
  [
    'an internal topic of Kafka',
    withTopology([{ sourceTopics: ['__consumer_offsets'] }]),
    INVALID_TOPOLOGY,
  ],
  [
    'a partition count for a changelog',
    withTopology([{ stateChangelogTopics: [{ name: 'changelog', partitions: 1 }] }]),
    INVALID_TOPOLOGY,
  ],
  [
    'a repartition topic that nothing writes to',
    withTopology([{ repartitionSourceTopics: [{ name: 'unwritten' }] }]),
    INVALID_TOPOLOGY,
  ],
  [
    'a loop of repartition topics',
    withTopology([
      {
        sourceTopics: [],
        repartitionSourceTopics: [{ name: 'loop' }],
        repartitionSinkTopics: ['loop'],
      },
    ]),
    INVALID_TOPOLOGY,
  ],
  ['a subtopology without sources', withTopology([{ sourceTopics: [] }]), INVALID_TOPOLOGY],
  [
    'a repeated subtopology ID',
    withTopology([{}, { subtopologyId: '0' }]),
    INVALID_TOPOLOGY,
    'UNKNOWN_SERVER_ERROR',
  ],
  [
    'a copartition index out of range',
    withTopology([{ copartitionGroups: [{ sourceTopics: [0, 1] }] }]),
    INVALID_TOPOLOGY,
    'UNKNOWN_SERVER_ERROR',
  ],
  [
    'a negative copartition index',
    withTopology([{ copartitionGroups: [{ repartitionSourceTopics: [-1] }] }]),
    INVALID_TOPOLOGY,
    'UNKNOWN_SERVER_ERROR',
  ],
  ['a negative topology epoch', withTopology([{}], -1), INVALID_TOPOLOGY, 'UNKNOWN_SERVER_ERROR'],
])

const members: readonly Input[] = [
  ...heartbeats('from a static member', [
    ['a topology after the join', withTopology([{}]), 'INVALID_REQUEST'],
    ['only one task list', { activeTasks: [] }, 'INVALID_REQUEST'],
    ['an unknown subtopology', owning('unknown', 0), 'INVALID_REQUEST'],
    ['a task beyond the last', owning('0', 1, 'standbyTasks'), 'INVALID_REQUEST'],
    ['a negative task', owning('0', -1, 'warmupTasks'), 'INVALID_REQUEST'],
    ['a future epoch', { memberEpoch: 99 }, 'FENCED_MEMBER_EPOCH'],
    ['an unknown member ID', { memberId: 'unknown', instanceId: null }, 'UNKNOWN_MEMBER_ID'],
    ['an unknown instance ID', { instanceId: 'unknown' }, 'UNKNOWN_MEMBER_ID'],
    ['another member ID', { memberId: 'other' }, 'FENCED_INSTANCE_ID'],
    ['another member ID that leaves', { memberId: 'other', memberEpoch: -2 }, 'FENCED_INSTANCE_ID'],
  ]),
  ...heartbeats('from a second member', [
    ['another topology', withTopology([{ subtopologyId: 'other' }]), 'INVALID_REQUEST'],
    ['a higher topology epoch', withTopology([{}], 1), 'INVALID_REQUEST'],
    ["the first member's instance ID", { instanceId: 'instance' }, 'UNRELEASED_INSTANCE_ID'],
    [
      "the first member's instance ID and member ID",
      { instanceId: 'instance', memberId: 'first' },
      'NONE',
      'UNRELEASED_INSTANCE_ID',
    ],
  ]),
  input(
    `${STREAMS_HEARTBEAT} rejects a member beyond group.streams.max.size`,
    'a third member',
    'GROUP_MAX_SIZE_REACHED',
    async (member) => {
      await member.other('second').heartbeat()
      await member.other('third').heartbeat()
      return member.outcome(STREAMS_HEARTBEAT, 1)
    },
  ),
  input('StreamsGroupDescribe with an empty group ID', '""', 'INVALID_GROUP_ID', (member) =>
    member.outcome('StreamsGroupDescribe', 1, { groupIds: [''] }),
  ),
]

/** Other APIs' requests that name a streams group with a member, but do not come from that member. */
const otherApis: readonly Input[] = (
  [
    ['ConsumerGroupHeartbeat', 1, 'GROUP_ID_NOT_FOUND'],
    ['ConsumerGroupDescribe', 1, 'GROUP_ID_NOT_FOUND'],
    ['DescribeGroups', 6, 'GROUP_ID_NOT_FOUND'],
    ['JoinGroup', 3, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['Heartbeat', 4, 'UNKNOWN_MEMBER_ID'],
    ['LeaveGroup', 5, 'UNKNOWN_MEMBER_ID'],
    ['OffsetCommit', 9, 'UNKNOWN_MEMBER_ID'],
    ['OffsetDelete', 0, 'GROUP_SUBSCRIBED_TO_TOPIC'],
    ['DeleteGroups', 2, 'NON_EMPTY_GROUP'],
    ['StreamsGroupTopologyDescriptionUpdate', 0, 'UNSUPPORTED_VERSION'],
  ] as const
).map(([api, version, expected]) =>
  input(`${api} for a streams group`, api, expected, async (member) =>
    (await member.heartbeat()).other('second').outcome(api, version),
  ),
)

export const streamsGroupInputs: readonly Input[] = [
  ...joins,
  ...topologies,
  ...members,
  ...otherApis,
]
