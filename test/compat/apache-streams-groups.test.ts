/** Compares streams groups (KIP-1071) with Apache Kafka's, request by request. */
import { ZERO_UUID } from '@samsa/base'
import type { JsonObject } from '@samsa/protocol/schema'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { eventually } from '../support/eventually.ts'
import { outcomeOf } from '../support/inputs/outcome.ts'
import { rawConsumerConfigs } from '../support/inputs/raw-consumer.ts'
import { untilAccepted } from '../support/inputs/raw-producer.ts'
import {
  buildTopology,
  NO_TASKS,
  RawStreamsMember,
  rawStreamsMemberConfigs,
  STREAMS_HEARTBEAT,
} from '../support/inputs/raw-streams-member.ts'
import { TargetBroker } from '../support/inputs/target-broker.ts'
import { RawConnection } from '../support/raw-connection.ts'
import { CLOSED, sendRequestOn } from '../support/schema-client.ts'
import { addressOf, BothBrokers, type Outcomes } from './support/both-brokers.ts'
import { comparable } from './support/comparable.ts'
import { type Mask, type RandomSequence, runRandomSequences } from './support/random-sequences.ts'

type TaskIds = { subtopologyId: string; partitions: number[] }
type Assignment = { activeTasks: TaskIds[]; standbyTasks: TaskIds[]; warmupTasks: TaskIds[] }
type DescribedMember = {
  memberId: string
  memberEpoch: number
  instanceId: string | null
  assignment: Assignment
  targetAssignment: Assignment
}
type DescribedGroup = { groupState: string; groupEpoch: number; members: DescribedMember[] }

const DESCRIBE = 'StreamsGroupDescribe'
const STEPS = 30
const WAITING_INTERVAL_MS_MAX = 500
const partitionCounts = {
  one: 1,
  'one-more': 1,
  'one-changelog': 1,
  three: 3,
  'three-changelog': 3,
  'three-repartition': 3,
  five: 5,
}

let both: BothBrokers
let brokers: Outcomes<TargetBroker>
let connections: Outcomes<RawConnection>

beforeAll(async () => {
  both = await BothBrokers.start([
    ...rawConsumerConfigs,
    ...rawStreamsMemberConfigs,
    // `samsa dev` has a shorter default.
    'group.streams.heartbeat.interval.ms=5000',
    'group.streams.num.standby.replicas=1',
    // With warm-up replicas enabled, a rejected static member makes Apache Kafka revoke the accepted member's tasks.
    'group.streams.num.warmup.replicas=0',
    'offsets.topic.num.partitions=2',
    'transaction.state.log.num.partitions=1',
  ])
  const topics = Object.entries(partitionCounts).map(([name, numPartitions]) => ({
    name,
    numPartitions,
    replicationFactor: 1,
  }))
  brokers = await both.each(async ({ bootstrap }) => {
    const broker = new TargetBroker(addressOf(bootstrap))
    const request = { topics, timeoutMs: 10_000 }
    await untilAccepted('CreateTopics', () => broker.send('CreateTopics', 7, request))
    // The coordinator's topic is created after the others, so a loaded coordinator knows all of them.
    await broker.coordinatorsReady()
    return broker
  })
  connections = await both.each(({ bootstrap }) => RawConnection.open(addressOf(bootstrap)))
})

afterAll(() => both.dispose())

const changelog = (name: string, replicationFactor: number = 0): JsonObject => ({
  stateChangelogTopics: [
    { name, replicationFactor, topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] },
  ],
})
const copartitioned = (...sourceTopics: string[]): JsonObject => ({
  sourceTopics,
  copartitionGroups: [{ sourceTopics: [0, 1] }],
})

/** Topologies by name. One that is not ready has no tasks. */
const topologies: Readonly<Record<string, { tasks: number; subtopologies: JsonObject[] }>> = {
  stateless: { tasks: 1, subtopologies: [{ sourceTopics: ['one'] }] },
  stateful: { tasks: 1, subtopologies: [{ sourceTopics: ['one'], ...changelog('one-changelog') }] },
  joining: {
    tasks: 1,
    subtopologies: [{ ...copartitioned('one', 'one-more'), ...changelog('one-changelog') }],
  },
  merging: { tasks: 5, subtopologies: [{ sourceTopics: ['one', 'three', 'five'] }] },
  repartitioning: {
    tasks: 11,
    subtopologies: [
      { sourceTopics: ['three'], repartitionSinkTopics: ['three-repartition'] },
      { repartitionSourceTopics: [{ name: 'three-repartition' }], ...changelog('three-changelog') },
      { sourceTopics: ['five'] },
    ],
  },
  'missing sources': { tasks: 0, subtopologies: [{ sourceTopics: ['one', 'e', 'd', 'c', 'b'] }] },
  'wrongly copartitioned': { tasks: 0, subtopologies: [copartitioned('one', 'three')] },
  'wrongly partitioned changelog': {
    tasks: 0,
    subtopologies: [{ sourceTopics: ['one'], ...changelog('three-changelog') }],
  },
  'changelog with too many replicas': {
    tasks: 0,
    subtopologies: [{ sourceTopics: ['one'], ...changelog('never-created', 9) }],
  },
}

/** The epoch of the topology that members usually join with, so that 0 is stale. */
const TOPOLOGY_EPOCH = 1
const reading = (fields: JsonObject, epoch: number = TOPOLOGY_EPOCH): JsonObject => ({
  topology: buildTopology([{ sourceTopics: ['one-more'], ...fields }], epoch),
})

/** A description of a request, and its fields that differ from those of the member's typical request. */
type Change = readonly [description: string, fields: JsonObject]

const invalidFields: readonly Change[] = [
  ['a blank member ID', { memberId: ' ' }],
  ['an empty instance ID', { instanceId: '' }],
  ['an empty rack', { rackId: '' }],
  ['epoch -3', { memberEpoch: -3 }],
  ['one null task list', { ...NO_TASKS, warmupTasks: null }],
]

const metadataChanges: readonly Change[] = [
  ['a rack', { rackId: 'rack' }],
  ['a shared process', { processId: 'shared' }],
  ['a tag', { clientTags: [{ key: 'zone', value: 'a' }] }],
  ['another rebalance timeout', { rebalanceTimeoutMs: 900_000 }],
]

/**
 * Changes to a join. They include no shutdown request and no task offsets, because Apache Kafka forgets both if the
 * join creates the group.
 */
const joinChanges: readonly Change[] = [
  ['no topology', { topology: null }],
  ['no rebalance timeout', { rebalanceTimeoutMs: -1 }],
  ['a task', { activeTasks: [{ subtopologyId: '0', partitions: [0] }] }],
  ['another topology', reading({})],
  ['a stale topology', reading({}, TOPOLOGY_EPOCH - 1)],
  ['a newer topology', reading({}, TOPOLOGY_EPOCH + 1)],
  ['a regular expression', reading({ sourceTopicRegex: ['o.*'] })],
  ['an invalid topic name', reading({ repartitionSinkTopics: ['a b'] })],
  ['an internal topic of Kafka', reading({ sourceTopics: ['__consumer_offsets'] })],
  ['a sized changelog', reading({ stateChangelogTopics: [{ name: 'c', partitions: 1 }] })],
  ['an unwritten repartition topic', reading({ repartitionSourceTopics: [{ name: 'r' }] })],
  ['epoch 2', { memberEpoch: 2, topology: null }],
  ['epoch -1', { memberEpoch: -1, topology: null }],
  ['epoch -2', { memberEpoch: -2, topology: null }],
]

function listMemberChanges({ epoch, tasks, topology }: RawStreamsMember): Change[] {
  const offsets = (offset: number) => [{ subtopologyId: '0', partition: 0, offset }]
  const owning = (subtopologyId: string, partition: number) => ({
    ...NO_TASKS,
    activeTasks: [{ subtopologyId, partitions: [partition] }],
  })
  return [
    ['epoch -1', { memberEpoch: -1 }],
    ['epoch -2', { memberEpoch: -2 }],
    ['epoch -1 and a shutdown request', { memberEpoch: -1, shutdownApplication: true }],
    ['a shutdown request', { shutdownApplication: true }],
    ['a future epoch', { memberEpoch: epoch + 1 }],
    ['an older epoch', { memberEpoch: epoch - 1 }],
    ['an older epoch and its tasks', { memberEpoch: epoch - 1, ...tasks }],
    ['epoch 0', { ...NO_TASKS, memberEpoch: 0, rebalanceTimeoutMs: 900_000, topology }],
    ['a topology', { topology }],
    ['no instance ID', { instanceId: null }],
    ['an unknown instance ID', { instanceId: 'unknown' }],
    ['no tasks', NO_TASKS],
    ['task 0_0', owning('0', 0)],
    ['task 0_5', owning('0', 5)],
    ['an unknown subtopology', owning('unknown', 0)],
    ['task offsets', { taskOffsets: offsets(5) }],
    ['task end offsets', { taskEndOffsets: offsets(7) }],
  ]
}

function listOtherRequests({
  groupId,
  epoch,
}: RawStreamsMember): (readonly [api: string, version: number, change: Change])[] {
  const typical: Change = ['typical fields', {}]
  const admin = { memberId: '', groupInstanceId: null, generationIdOrMemberEpoch: -1 }
  const details = { includeAuthorizedOperations: true, includeTopologyDescription: true }
  return [
    [DESCRIBE, 0, typical],
    [DESCRIBE, 1, ['all details', { ...details, groupIds: [groupId, 'unknown', ''] }]],
    ['StreamsGroupTopologyDescriptionUpdate', 0, typical],
    ['ListGroups', 5, typical],
    ['ListGroups', 5, ['a type', { typesFilter: ['Streams'] }]],
    ['ListGroups', 4, ['states', { statesFilter: ['not_ready', 'Stable', 'ASSIGNING'] }]],
    ['DeleteGroups', 3, typical],
    ['OffsetCommit', 8, typical],
    ['OffsetCommit', 9, typical],
    ['OffsetCommit', 9, ['an older epoch', { generationIdOrMemberEpoch: epoch - 1 }]],
    ['OffsetCommit', 9, ['a future epoch', { generationIdOrMemberEpoch: epoch + 1 }]],
    ['OffsetCommit', 9, ['no member', admin]],
    ['OffsetFetch', 7, typical],
    ['OffsetFetch', 9, typical],
    ['OffsetFetch', 9, ['no member', { groups: [{ groupId, topics: null }] }]],
    ['OffsetDelete', 0, typical],
    ['JoinGroup', 3, ['no member ID', { memberId: '' }]],
  ]
}

const maskStreams: Mask = (field, value) => {
  if (field === 'endpointInformationEpoch') return undefined
  if (field === 'partitionsByUserEndpoint') return value ?? []
  // A failed topic creation is reported only once the controller has responded.
  if (field === 'statusDetail') return (value as string).replace(/; Creation failed.*/s, '')
  // Apache Kafka describes the partition counts of internal topics only after the group's second write.
  return field === 'partitions' && typeof value === 'number' ? undefined : value
}

const maskClassicMemberIds: Mask = (field, value) =>
  field === 'memberId' || field === 'leader' ? value !== '' : value

async function sendToBoth(
  api: string,
  version: number,
  request: JsonObject,
): Promise<Outcomes<JsonObject>> {
  const [theirs, ours] = await Promise.all([
    sendRequestOn(connections.theirs, api, version, request),
    sendRequestOn(connections.ours, api, version, request),
  ])
  if (theirs === CLOSED || ours === CLOSED)
    throw new Error(`${ours === CLOSED ? 'Samsa' : 'Apache Kafka'} closed the connection on ${api}`)
  return { theirs, ours }
}

const groupOf = (response: JsonObject): DescribedGroup =>
  (response['groups'] as [DescribedGroup])[0]

/** Whether two groups have the same target assignments, but for different members. The assignor may choose those. */
function differInChoice(one: DescribedGroup, other: DescribedGroup): boolean {
  const listTargets = ({ members }: DescribedGroup): string[] =>
    members
      .toSorted((a, b) => a.memberId.localeCompare(b.memberId))
      .map(({ targetAssignment }) => JSON.stringify(comparable(targetAssignment)))
  const [ones, others] = [listTargets(one), listTargets(other)]
  return ones.join() !== others.join() && ones.toSorted().join() === others.toSorted().join()
}

/** A group that gets the same requests on both brokers. Its members follow Apache Kafka's responses. */
class ComparedGroup {
  readonly #sequence: RandomSequence
  readonly #members: readonly RawStreamsMember[]
  readonly #isReady: boolean
  /** Apache Kafka's members after the last step. */
  #described: readonly DescribedMember[] = []

  constructor(sequence: RandomSequence) {
    const name = sequence.pick(Object.keys(topologies))
    const { tasks, subtopologies } = topologies[name]!
    const topic = { name: sequence.pick(['one', 'one', 'three']), topicId: ZERO_UUID }
    const first = new RawStreamsMember(brokers.theirs, `random-${sequence.seed}`, topic)
    first.topology = buildTopology(subtopologies, TOPOLOGY_EPOCH)
    const statics = [first.other('static-1', 'instance'), first.other('static-2', 'instance')]
    // The brokers may divide several tasks differently, so those go to one member at a time.
    this.#members =
      tasks > 1 ? sequence.pick([[first], statics]) : [first, first.other('second'), ...statics]
    this.#sequence = sequence
    this.#isReady = tasks > 0
    sequence.beginStep(`topology "${name}", offsets of topic ${topic.name}`)
  }

  /** Sends a random request. Returns false if the brokers' groups then differ, so that the sequence must end. */
  async step(): Promise<boolean> {
    const sequence = this.#sequence
    const member = sequence.pick(this.#members)
    const [api, version, [description, fields]] =
      sequence.fraction() < 0.7
        ? ([STREAMS_HEARTBEAT, sequence.integer(2), this.#chooseHeartbeat(member)] as const)
        : sequence.pick(listOtherRequests(member))
    const request = member.request(api, version, fields)
    if (api === STREAMS_HEARTBEAT && this.#isStaticRejoin(request)) return true
    const action = api === STREAMS_HEARTBEAT ? (member.epoch === 0 ? 'join' : 'heartbeat') : api
    sequence.beginStep(`${member.memberId}: ${action} v${version} with ${description}`)
    const responses = await sendToBoth(api, version, request)
    if (api === 'JoinGroup') await leaveClassicGroup(member.groupId, responses)

    const described = await sendToBoth(DESCRIBE, 1, { groupIds: [member.groupId] })
    const group = groupOf(described.theirs)
    if (differInChoice(group, groupOf(described.ours))) return false
    this.#described = group.members
    if (api === STREAMS_HEARTBEAT && outcomeOf(responses.theirs) === 'NONE') {
      member.applyHeartbeat(responses.theirs)
      allowHeartbeatDifferences(request, responses, group)
    }
    if (api === 'ListGroups') {
      for (const response of [responses.theirs, responses.ours]) {
        const groups = response['groups'] as JsonObject[]
        response['groups'] = groups.filter(({ groupId }) => groupId === member.groupId)
      }
    }
    const mask = api === 'JoinGroup' ? maskClassicMemberIds : maskStreams
    sequence.compare(api, request, responses, mask)
    return sequence.compare(`${DESCRIBE} after ${api}`, request, described, maskStreams)
  }

  #chooseHeartbeat(member: RawStreamsMember): Change {
    const sequence = this.#sequence
    const isJoining = member.epoch === 0
    const draw = sequence.fraction()
    if (draw < 0.05) return sequence.pick(invalidFields)
    if (draw < 0.15) return sequence.pick(metadataChanges)
    // Apache Kafka fails with UNKNOWN_SERVER_ERROR on an endpoint while source topics are missing or wrong.
    if (draw < 0.25 && this.#isReady)
      return ['an endpoint', { userEndpoint: { host: member.memberId, port: 8080 } }]
    if (isJoining) return draw < 0.5 ? sequence.pick(joinChanges) : ['typical fields', {}]
    // Samsa drops the offsets of tasks that cannot be assigned.
    const isCompared = ([name]: Change): boolean => this.#isReady || !name.endsWith('offsets')
    if (draw < 0.7) return sequence.pick(listMemberChanges(member).filter(isCompared))
    return draw < 0.8 ? ['null task lists', {}] : ['its tasks', member.tasks]
  }

  /** Whether a static member joins with its own member ID without having left, which only Samsa accepts. */
  #isStaticRejoin({ memberId, memberEpoch }: JsonObject): boolean {
    const known = this.#described.find((member) => member.memberId === memberId)
    if (known === undefined || known.instanceId === null) return false
    return memberEpoch === 0 && known.memberEpoch !== -2
  }
}

/** Removes the member that a successful JoinGroup added, so that a streams member can convert the group back. */
async function leaveClassicGroup(groupId: string, joined: Outcomes<JsonObject>): Promise<void> {
  for (const side of ['theirs', 'ours'] as const) {
    const { errorCode, memberId = '' } = joined[side]
    if (errorCode === 0)
      await sendRequestOn(connections[side], 'LeaveGroup', 2, { groupId, memberId })
  }
}

/** Changes Apache Kafka's heartbeat response to the one that Samsa may send instead (docs/differences.md). */
function allowHeartbeatDifferences(
  request: JsonObject,
  { theirs, ours }: Outcomes<JsonObject>,
  { groupState, members }: DescribedGroup,
): void {
  const intervalMs = Number(ours['heartbeatIntervalMs'])
  if (groupState !== 'Stable' && intervalMs > 0 && intervalMs <= WAITING_INTERVAL_MS_MAX)
    theirs['heartbeatIntervalMs'] = intervalMs
  const member = members.find(({ memberId }) => memberId === request['memberId'])
  const isResent = theirs['activeTasks'] === null && ours['activeTasks'] !== null
  if (isResent && Array.isArray(request['activeTasks'])) Object.assign(theirs, member?.assignment)
}

test('random streams group requests get the same responses from both brokers', async () => {
  const sequences = 150
  let completed = 0
  const outcomes = await runRandomSequences(sequences, async (sequence) => {
    const group = new ComparedGroup(sequence)
    for (let step = 0; step < STEPS; step++) if (!(await group.step())) return
    completed++
  })
  // A sequence ends early if the assignors choose different members. Sticky assignors rarely have a choice.
  expect(completed).toBeGreaterThan(0.8 * sequences)
  expect(outcomes).toEqual(
    expect.arrayContaining([
      `${STREAMS_HEARTBEAT} NONE`,
      `${STREAMS_HEARTBEAT} FENCED_MEMBER_EPOCH`,
      `${STREAMS_HEARTBEAT} UNRELEASED_INSTANCE_ID`,
      `${STREAMS_HEARTBEAT} STREAMS_INVALID_TOPOLOGY`,
      'OffsetCommit NONE',
      'OffsetCommit STALE_MEMBER_EPOCH',
      'DeleteGroups NONE',
      'JoinGroup NONE',
      'JoinGroup INCONSISTENT_GROUP_PROTOCOL',
    ]),
  )
})

const listTasks = (tasks: readonly TaskIds[]): string[] =>
  tasks.flatMap(({ subtopologyId, partitions }) => partitions.map((id) => `${subtopologyId}_${id}`))

/** Sends heartbeats until the group is stable, and returns what does not depend on the assignor's choice of members. */
async function converge(members: readonly RawStreamsMember[]): Promise<JsonObject> {
  const group = await eventually(`${members[0]!.groupId} is stable`, async () => {
    for (const member of members) {
      await member.heartbeat(member.tasks)
      const owned = members.flatMap(({ tasks }) => listTasks(tasks['activeTasks'] as TaskIds[]))
      expect(owned, 'no task is active on two members').toEqual([...new Set(owned)])
    }
    const described = (await members[0]!.describeGroup()) as DescribedGroup
    return described.groupState === 'Stable' ? described : undefined
  })
  const active = group.members.map(({ assignment }) => listTasks(assignment.activeTasks))
  const standby = group.members.map(({ assignment }) => listTasks(assignment.standbyTasks))
  return {
    groupEpoch: group.groupEpoch,
    activeTasks: active.flat(),
    activeCounts: active.map(({ length }) => length),
    standbyTasks: standby.flat(),
    standbysBesideTheirActive: standby.flatMap((tasks, index) =>
      tasks.filter((task) => active[index]!.includes(task)),
    ),
  }
}

test('members that join and leave converge on equally balanced assignments on both brokers', async () => {
  let membersMax = 0
  await runRandomSequences(12, async (sequence) => {
    const name = sequence.pick(['stateful', 'merging', 'repartitioning', 'repartitioning'])
    const createMembers = (broker: TargetBroker): RawStreamsMember[] => {
      const topic = { name: 'one', topicId: ZERO_UUID }
      const first = new RawStreamsMember(broker, `converging-${sequence.seed}`, topic)
      first.topology = buildTopology(topologies[name]!.subtopologies)
      return [first, ...['second', 'third', 'fourth', 'fifth'].map((id) => first.other(id))]
    }
    const sides = [createMembers(brokers.theirs), createMembers(brokers.ours)] as const
    sequence.beginStep(`topology "${name}"`)
    for (let step = 0; step < 8; step++) {
      const toggled = Array.from({ length: 1 + sequence.integer(3) }, () => sequence.integer(5))
      sequence.beginStep(`members ${toggled.join(', ')} join or leave`)
      const run = async (members: readonly RawStreamsMember[]): Promise<JsonObject> => {
        for (const index of toggled) {
          const member = members[index]!
          await member.heartbeat(member.epoch === 0 ? {} : { memberEpoch: -1 })
        }
        const joined = members.filter(({ epoch }) => epoch > 0)
        membersMax = Math.max(membersMax, joined.length)
        return joined.length === 0 ? {} : converge(joined)
      }
      const [theirs, ours] = await Promise.all([run(sides[0]), run(sides[1])])
      if (!sequence.compare('assignment', { toggled }, { theirs, ours })) return
    }
  })
  expect(membersMax).toBeGreaterThan(3)
})

test('both brokers create internal topics with the same partition counts and configs', async () => {
  const topicConfigs = [{ key: 'retention.ms', value: '-1' }]
  const topology = buildTopology([
    { sourceTopics: ['three'], repartitionSinkTopics: ['derived', 'fixed'] },
    {
      repartitionSourceTopics: [{ name: 'derived', topicConfigs }],
      ...changelog('derived-changelog'),
    },
    {
      repartitionSourceTopics: [{ name: 'fixed', partitions: 2 }],
      ...changelog('fixed-changelog', 1),
    },
  ])
  const names = ['derived', 'derived-changelog', 'fixed', 'fixed-changelog']
  const run = async (broker: TargetBroker) => {
    const member = new RawStreamsMember(broker, 'creating', { name: 'three', topicId: ZERO_UUID })
    const joined = await member.send(STREAMS_HEARTBEAT, 1, { topology })
    member.applyHeartbeat(joined)
    const { activeTasks } = await converge([member])
    const topics: string[] = []
    for (const name of names) {
      const metadata = await untilAccepted('Metadata', () =>
        broker.send('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false }),
      )
      const resources = [{ resourceType: 2, resourceName: name, configurationKeys: null }]
      const described = await untilAccepted('DescribeConfigs', () =>
        broker.send('DescribeConfigs', 4, { resources }),
      )
      const [{ partitions }] = metadata['topics'] as [{ partitions: JsonObject[] }]
      const [{ configs }] = described['results'] as [
        { configs: { name: string; value: string; configSource: number }[] },
      ]
      // Source 1 is the topic's own config.
      const own = configs.filter(({ configSource }) => configSource === 1)
      topics.push([name, partitions.length, ...own.map((it) => `${it.name}=${it.value}`)].join(' '))
    }
    const statusCodes = (joined['status'] as JsonObject[]).map(({ statusCode }) => statusCode)
    const described = (await member.describeGroup())['topology']
    return { topics, group: comparable({ statusCodes, activeTasks, described }) }
  }
  const [theirs, ours] = await Promise.all([run(brokers.theirs), run(brokers.ours)])
  expect(ours).toEqual(theirs)
  expect(ours.topics).toEqual([
    'derived 3 retention.ms=-1',
    'derived-changelog 3 cleanup.policy=compact',
    'fixed 2',
    'fixed-changelog 2 cleanup.policy=compact',
  ])
})
