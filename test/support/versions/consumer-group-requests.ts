import type { JsonObject } from '@samsa/protocol/schema'
import { RawConsumer } from '../inputs/raw-consumer.ts'
import type { TargetBroker } from '../inputs/target-broker.ts'
import { type GroupState, listStreamsGroupStates } from './streams-group-states.ts'

/**
 * The group states in which requests are tested. Each function takes a new member of a new group, brings the group into
 * that state, and returns the member that will send the request.
 */
const states = {
  'a joining consumer': (member) => Promise.resolve(member),
  'a consumer group member': joinAndCommit,
  'a member with an older epoch': async (member) => {
    const { epoch } = await joinAndCommit(member)
    await member.heartbeat({ subscribedTopicNames: [member.topic.name, 'missing'] })
    return Object.assign(member, { epoch })
  },
  'a member with a future epoch': async (member) =>
    Object.assign(await joinAndCommit(member), { epoch: 99 }),
  'an unknown member': async (member) =>
    Object.assign(await joinAndCommit(member), { memberId: 'unknown' }),
  'a reconciling consumer group': async (member) => {
    // The range assignor gives the only partition to the member ID that sorts first.
    await member.other('second').heartbeat({ serverAssignor: 'range' })
    await member.heartbeat({ serverAssignor: 'range' })
    return member
  },
  'a member that must revoke a partition': async (member) => {
    const owner = await member.other('second').heartbeat({ serverAssignor: 'range' })
    await member.heartbeat({ serverAssignor: 'range' })
    return owner.heartbeat()
  },
  'a regular expression that matches nothing': (member) =>
    member.heartbeat({ subscribedTopicNames: null, subscribedTopicRegex: 'nothing' }),
  'a static member that has left': async (member) =>
    (await joinAndCommit(member.other('static', 'instance'))).heartbeat({ memberEpoch: -2 }),
  'an empty consumer group': async (member) => {
    await (await joinAndCommit(member)).heartbeat({ memberEpoch: -1 })
    return member
  },
  'a classic member of a consumer group': async (member) => {
    await joinAndCommit(member)
    return member.other('').joinClassic()
  },
  'a consumer that joins a classic group': async (member) => {
    await member.other('').joinClassic()
    return member
  },
} satisfies Record<string, (member: RawConsumer) => Promise<RawConsumer>>
type State = keyof typeof states

async function joinAndCommit(member: RawConsumer): Promise<RawConsumer> {
  await (await member.heartbeat()).send('OffsetCommit', 9)
  return member
}

const ofGroup: readonly State[] = ['a consumer group member', 'an empty consumer group']
const ofMember: readonly State[] = [
  ...ofGroup,
  'an unknown member',
  'a static member that has left',
  'a classic member of a consumer group',
]
const ofEpoch: readonly State[] = [
  ...ofMember,
  'a member with an older epoch',
  'a member with a future epoch',
  'a member that must revoke a partition',
]

/** For each API, the consumer group states that can affect its response. */
const statesByApi: Readonly<Record<string, readonly State[]>> = {
  ConsumerGroupHeartbeat: Object.keys(states) as State[],
  ConsumerGroupDescribe: Object.keys(states) as State[],
  OffsetCommit: ofEpoch,
  OffsetFetch: ofEpoch,
  TxnOffsetCommit: ofEpoch,
  LeaveGroup: ofMember,
  ListGroups: [...ofGroup, 'a reconciling consumer group'],
  DescribeGroups: ofGroup,
  DeleteGroups: ofGroup,
  OffsetDelete: ofGroup,
}
/**
 * Matches the APIs whose requests do not change a group's membership, so that all their versions can be tested on the
 * same group.
 */
const keepsMembers = /Describe|^List|OffsetCommit|OffsetFetch/

/**
 * Yields a request builder for each state of a consumer or streams group in which the API is tested, and nothing for
 * other APIs. The last argument is a prefix for the group IDs. Removes all members from the groups at the end.
 */
export async function* consumerGroupRequests(
  peer: TargetBroker,
  api: string,
  own: string,
): AsyncGenerator<readonly [state: string, build: (version: number) => Promise<JsonObject>]> {
  const members = new Map<string, RawConsumer>()
  const tested = [
    ...(statesByApi[api] ?? []).map((state): GroupState => [state, states[state]]),
    ...listStreamsGroupStates(api),
  ]
  for (const [index, [state, setUp]] of tested.entries()) {
    const topic = await peer.topic(own)
    const build = async (version: number): Promise<JsonObject> => {
      const id = `${own} group ${index}${keepsMembers.test(api) ? '' : ` v${version}`}`
      const member = members.get(id) ?? (await setUp(new RawConsumer(peer, id, topic)))
      members.set(id, member)
      const producer =
        api === 'TxnOffsetCommit' ? await member.beginTransaction(`${id} v${version}`) : {}
      return member.request(api, version, producer)
    }
    yield [state, build]
  }
  for (const member of members.values()) await member.emptyGroup()
}
