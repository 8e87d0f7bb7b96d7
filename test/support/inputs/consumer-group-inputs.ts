import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'
import { RawConsumer } from './raw-consumer.ts'

type Send = (member: RawConsumer) => Promise<string>
const HEARTBEAT = 'ConsumerGroupHeartbeat'

/**
 * Builds a test case whose request comes from a consumer that has not joined its group yet. The case's name serves as
 * the group ID.
 */
const input = (name: string, sent: string, expected: string, send: Send): Input => ({
  name,
  sent,
  expected,
  send: async (to) => {
    const member = new RawConsumer(to, name, await to.target({}, 'consumer groups'))
    const outcome = await send(member)
    await member.emptyGroup()
    return outcome
  },
})

/** Builds a test case whose request comes from the only member of a consumer group, a static member. */
const memberInput = (name: string, sent: string, expected: string, send: Send): Input =>
  input(name, sent, expected, async (member) =>
    send(await member.other('first', 'instance').heartbeat()),
  )

const invalidJoins: readonly (readonly [sent: string, change: JsonObject, expected?: string])[] = [
  ['an empty group ID', { groupId: '' }],
  ['a blank member ID', { memberId: ' ' }],
  ['an empty instance ID', { instanceId: '' }],
  ['an empty rack', { rackId: '' }],
  ['epoch -3', { memberEpoch: -3 }],
  ['epoch -2 without an instance ID', { memberEpoch: -2 }],
  ['a join without a rebalance timeout', { rebalanceTimeoutMs: -1 }],
  ['a join without a subscription', { subscribedTopicNames: null }],
  ['a join with null partitions', { topicPartitions: null }],
  ['a join that owns partitions', { topicPartitions: [{ partitions: [0] }] }],
  ['an unknown assignor', { serverAssignor: 'sticky' }, 'UNSUPPORTED_ASSIGNOR'],
  ['an unclosed parenthesis', { subscribedTopicRegex: '(' }, 'INVALID_REGULAR_EXPRESSION'],
  ['a backreference', { subscribedTopicRegex: '(a)\\1' }, 'INVALID_REGULAR_EXPRESSION'],
  ['a lookahead', { subscribedTopicRegex: '(?=a)a' }, 'INVALID_REGULAR_EXPRESSION'],
  ['a heartbeat for an unknown group', { memberEpoch: 1 }, 'GROUP_ID_NOT_FOUND'],
  ['leaving an unknown group', { memberEpoch: -1 }, 'GROUP_ID_NOT_FOUND'],
]

const joins: readonly Input[] = [
  ...invalidJoins.map(([sent, change, expected = 'INVALID_REQUEST']) =>
    input(`${HEARTBEAT} rejects ${sent}`, sent, expected, (member) =>
      member.outcome(HEARTBEAT, 1, change),
    ),
  ),
  input(`${HEARTBEAT} v0 generates a member ID`, 'no member id', 'NONE', (member) =>
    member.outcome(HEARTBEAT, 0, { memberId: '' }),
  ),
  input(`${HEARTBEAT} accepts an empty subscription`, 'no topics', 'NONE', (member) =>
    member.outcome(HEARTBEAT, 1, { subscribedTopicNames: [] }),
  ),
  input(`${HEARTBEAT} accepts an invalid topic name`, 'the topic "a b"', 'NONE', (member) =>
    member.outcome(HEARTBEAT, 1, { subscribedTopicNames: ['a b'] }),
  ),
  memberInput(
    `${HEARTBEAT} rejects a member beyond group.consumer.max.size`,
    'a third member',
    'GROUP_MAX_SIZE_REACHED',
    async (member) => {
      await member.other('second').heartbeat()
      return member.other('third').outcome(HEARTBEAT, 1)
    },
  ),
  input(
    `${HEARTBEAT} cannot upgrade a classic group of another protocol type`,
    'a join to a group of Connect workers',
    'GROUP_ID_NOT_FOUND',
    async (member) => {
      await member.send('JoinGroup', 3, { memberId: '', protocolType: 'connect' })
      return member.outcome(HEARTBEAT, 1)
    },
  ),
  input(
    `${HEARTBEAT} cannot upgrade a classic group with a malformed subscription`,
    'a join to a group whose member sent one byte',
    'GROUP_ID_NOT_FOUND',
    async (member) => {
      const protocols = [{ name: 'range', metadata: 'AA==' }]
      await member.send('JoinGroup', 3, { memberId: '', protocols })
      return member.outcome(HEARTBEAT, 1)
    },
  ),
]

const staticMembers: readonly Input[] = [
  memberInput(
    `${HEARTBEAT} rejects an instance ID that is in use`,
    'a join with the same instance id',
    'UNRELEASED_INSTANCE_ID',
    (member) => member.other('second', 'instance').outcome(HEARTBEAT, 1),
  ),
  {
    ...memberInput(
      `${HEARTBEAT} lets a static member rejoin with its own member ID`,
      'epoch 0 again',
      'NONE',
      (member) => member.other('first', 'instance').outcome(HEARTBEAT, 1),
    ),
    apache: 'UNRELEASED_INSTANCE_ID',
  },
  memberInput(
    `${HEARTBEAT} lets a static member return to a full group`,
    'epoch -2, then a join with a new member id',
    'NONE',
    async (member) => {
      await member.other('second').heartbeat()
      await member.heartbeat({ memberEpoch: -2 })
      return member.other('third', 'instance').outcome(HEARTBEAT, 1)
    },
  ),
  memberInput(
    `${HEARTBEAT} fences another member ID with the same instance ID`,
    'another member id',
    'FENCED_INSTANCE_ID',
    (member) => member.outcome(HEARTBEAT, 1, { memberId: 'second' }),
  ),
  memberInput(
    `${HEARTBEAT} rejects an unknown instance ID`,
    'another instance id',
    'UNKNOWN_MEMBER_ID',
    (member) => member.outcome(HEARTBEAT, 1, { instanceId: 'other' }),
  ),
  memberInput(
    'LeaveGroup removes a member of a consumer group by its instance ID',
    'no member id, then a heartbeat',
    'UNKNOWN_MEMBER_ID',
    async (member) => {
      await member.send('LeaveGroup', 5, { members: [{ groupInstanceId: 'instance' }] })
      return member.outcome(HEARTBEAT, 1)
    },
  ),
  memberInput(
    'LeaveGroup fences another member ID with the instance ID of a consumer group member',
    'another member id',
    'FENCED_INSTANCE_ID',
    (member) => member.other('second', 'instance').outcome('LeaveGroup', 5),
  ),
]

const classicRequests: readonly Input[] = [
  ...(['Heartbeat', 'SyncGroup'] as const).map((api) =>
    memberInput(
      `${api} rejects a member that uses the consumer protocol`,
      api,
      'UNKNOWN_MEMBER_ID',
      (member) => member.outcome(api, 4),
    ),
  ),
  memberInput(
    'JoinGroup rejects another protocol type in a consumer group',
    'the protocol type connect',
    'INCONSISTENT_GROUP_PROTOCOL',
    (member) => member.other('').outcome('JoinGroup', 3, { protocolType: 'connect' }),
  ),
  memberInput(
    'JoinGroup rejects a malformed subscription in a consumer group',
    'a subscription of one byte',
    'INCONSISTENT_GROUP_PROTOCOL',
    (member) =>
      member
        .other('')
        .outcome('JoinGroup', 3, { protocols: [{ name: 'range', metadata: 'AA==' }] }),
  ),
]

const administration: readonly Input[] = [
  memberInput(
    'OffsetCommit rejects an administrator while a consumer group has members',
    'no member id, epoch -1',
    'UNKNOWN_MEMBER_ID',
    (member) => member.other('').outcome('OffsetCommit', 9, { generationIdOrMemberEpoch: -1 }),
  ),
  memberInput(
    'TxnOffsetCommit accepts a producer that names no member of a consumer group',
    'no member id, generation -1',
    'NONE',
    async (member) => {
      const producer = await member.beginTransaction(member.groupId)
      return member
        .other('')
        .outcome('TxnOffsetCommit', 4, { ...producer, generationIdOrMemberEpoch: -1 })
    },
  ),
  input(
    'OffsetDelete rejects a topic that a regular expression subscribes to',
    'a matching topic',
    'GROUP_SUBSCRIBED_TO_TOPIC',
    async (member) => {
      await member.joinByRegex(`${member.topic.name}|other`)
      return member.outcome('OffsetDelete', 0)
    },
  ),
  {
    ...memberInput(
      'ConsumerGroupDescribe rejects a repeated group ID',
      'one group twice',
      'INVALID_REQUEST',
      (member) =>
        member.outcome('ConsumerGroupDescribe', 1, { groupIds: [member.groupId, member.groupId] }),
    ),
    apache: 'NONE',
  },
  input(
    'ConsumerGroupDescribe rejects an empty group ID',
    'an empty group id',
    'INVALID_GROUP_ID',
    (member) => member.outcome('ConsumerGroupDescribe', 1, { groupIds: [''] }),
  ),
]

export const consumerGroupInputs: readonly Input[] = [
  ...joins,
  ...staticMembers,
  ...classicRequests,
  ...administration,
]
