import type { RawConsumer } from '../inputs/raw-consumer.ts'
import { buildTopology, RawStreamsMember } from '../inputs/raw-streams-member.ts'

async function joinAndCommit(member: RawStreamsMember): Promise<RawStreamsMember> {
  await (await member.heartbeat()).send('OffsetCommit', 9)
  return member
}

/**
 * The streams group states in which requests are tested. Each function takes a new member of a new group, brings the
 * group into that state, and returns the member that will send the request. The topology has one task, which stays
 * with its first owner, so that no response depends on the assignor's choice of a member.
 */
const states = {
  'a joining streams member': (member) => Promise.resolve(member),
  'a streams group member': joinAndCommit,
  'a streams member with an older epoch': async (member) => {
    const { epoch } = await joinAndCommit(member)
    return Object.assign(await member.heartbeat({ rackId: 'rack' }), { epoch })
  },
  'a streams member with a future epoch': async (member) =>
    Object.assign(await joinAndCommit(member), { epoch: 99 }),
  'an unknown streams member': async (member) =>
    Object.assign(await joinAndCommit(member), { memberId: 'unknown' }),
  'a streams member with an endpoint and tags': (member) =>
    member.heartbeat({
      userEndpoint: { host: 'application', port: 8080 },
      clientTags: [{ key: 'zone', value: 'a' }],
    }),
  'a streams member with a stale topology': async (member) => {
    const topology = buildTopology([{ sourceTopics: [member.topic.name] }], 1)
    await member.other('second').heartbeat({ topology })
    return member.heartbeat()
  },
  'a missing source topic': (member) =>
    member.heartbeat({ topology: buildTopology([{ sourceTopics: ['missing-source'] }]) }),
  'a streams application that shuts down': async (member) => {
    await member.heartbeat()
    const failed = await member.other('second').heartbeat()
    await failed.heartbeat({ memberEpoch: -1, shutdownApplication: true })
    return member
  },
  'a static streams member that has left': async (member) => {
    await (await member.other('static', 'instance').heartbeat()).heartbeat({ memberEpoch: -2 })
    return member.other('restarted', 'instance')
  },
  'an empty streams group': async (member) =>
    (await joinAndCommit(member)).heartbeat({ memberEpoch: -1 }),
  'a streams member that joins a classic group': async (member) => {
    await member.other('').joinClassic()
    return member
  },
} satisfies Record<string, (member: RawStreamsMember) => Promise<RawStreamsMember>>
type State = keyof typeof states

const ofGroup: readonly State[] = ['a streams group member', 'an empty streams group']
const ofEpoch: readonly State[] = [
  ...ofGroup,
  'a streams member with an older epoch',
  'a streams member with a future epoch',
  'an unknown streams member',
]

/** For each API, the streams group states that can affect its response. */
const statesByApi: Readonly<Record<string, readonly State[]>> = {
  StreamsGroupHeartbeat: Object.keys(states) as State[],
  StreamsGroupDescribe: Object.keys(states) as State[],
  StreamsGroupTopologyDescriptionUpdate: ['a streams group member'],
  OffsetCommit: ofEpoch,
  OffsetFetch: ofEpoch,
  TxnOffsetCommit: ofEpoch,
  ListGroups: [...ofGroup, 'a missing source topic'],
  DescribeGroups: ofGroup,
  DeleteGroups: ofGroup,
  OffsetDelete: ofGroup,
}

/** A group state's name, and a function that brings a new group into that state and returns the member to send from. */
export type GroupState = readonly [
  name: string,
  setUp: (member: RawConsumer) => Promise<RawConsumer>,
]

/** Lists the streams group states in which an API is tested. */
export function listStreamsGroupStates(api: string): GroupState[] {
  return (statesByApi[api] ?? []).map((state): GroupState => [
    state,
    ({ to, groupId, topic }) => states[state](new RawStreamsMember(to, groupId, topic)),
  ])
}
