import { leaderEpoch, nodeId } from '@samsa/base'
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsRequestTopic,
  alterPartitionReassignmentsRequestTopicPartition,
  type AnyApi,
  type Api,
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
  electLeadersApi,
  electLeadersRequest,
  electLeadersRequestTopicPartition,
  ErrorCode,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsRequestTopic,
  unregisterBrokerApi,
  unregisterBrokerRequest,
  unregisterControllerApi,
  unregisterControllerRequest,
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '@samsa/protocol'
import { describe, expect, test } from 'vitest'
import { fenceBroker, unfenceBroker } from '@samsa/metadata'
import { AdminNode, type AdminNodeOptions, allowing } from './support/admin-node.ts'

const TIMEOUT_MS = 1000

/**
 * Creates a test node with a two-partition topic `t`. Partition 0 has the replicas [1, 2], and partition 1 has [2, 1].
 */
async function nodeWithTopic(options: AdminNodeOptions = {}): Promise<AdminNode> {
  const node = new AdminNode({ brokers: 2, ...options })
  const assignments = [
    [1, 2],
    [2, 1],
  ].map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds, unknownTaggedFields: null }))
  const topic = createTopicsRequestTopic({
    name: 't',
    numPartitions: -1,
    replicationFactor: -1,
    assignments,
  })
  const request = createTopicsRequest({ timeoutMs: TIMEOUT_MS, topics: [topic] })
  await node.ask(createTopicsApi, 7, request)
  return node
}

function elections(electionType: number, partitions: readonly number[] | null) {
  const topic = electLeadersRequestTopicPartition({
    topic: 't',
    partitions: [...(partitions ?? [])],
  })
  const topicPartitions = partitions === null ? null : [topic]
  return electLeadersRequest({ electionType, topicPartitions, timeoutMs: TIMEOUT_MS })
}

function move(replicas: readonly number[] | null) {
  const asked = { partitionIndex: 0, replicas: replicas === null ? null : [...replicas] }
  const partitions = [alterPartitionReassignmentsRequestTopicPartition(asked)]
  const topics = [alterPartitionReassignmentsRequestTopic({ name: 't', partitions })]
  return alterPartitionReassignmentsRequest({ timeoutMs: TIMEOUT_MS, topics })
}

function quorum(topicName: string = '__cluster_metadata') {
  const partitions = [describeQuorumRequestTopicPartition({ partitionIndex: 0 })]
  return describeQuorumRequest({ topics: [describeQuorumRequestTopic({ topicName, partitions })] })
}

function features(feature: string, maxVersionLevel: number) {
  const featureUpdates = [updateFeaturesRequestFeatureUpdate({ feature, maxVersionLevel })]
  return updateFeaturesRequest({ featureUpdates })
}

/** All error codes in a response, outermost first. */
function codes(value: unknown): number[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, it]) =>
    key === 'errorCode' ? [it as number] : codes(it),
  )
}

type Versions = Pick<AnyApi, 'versionMin' | 'versionMaxStable'>

const versions = ({ versionMin, versionMaxStable }: Versions): number[] =>
  Array.from({ length: versionMaxStable - versionMin + 1 }, (_, index) => versionMin + index)

describe('ElectLeaders', () => {
  test('every version elects the preferred leader once it is in the ISR', async () => {
    for (const version of versions(electLeadersApi)) {
      using node = await nodeWithTopic()
      const leaders = (): unknown =>
        node.bench.image.topics.byName('t')!.partitions.map(({ leader }) => leader)
      expect(codes(await node.ask(electLeadersApi, version, elections(0, [0, 1, 2])))).toEqual([
        ErrorCode.NONE,
        ErrorCode.ELECTION_NOT_NEEDED,
        ErrorCode.ELECTION_NOT_NEEDED,
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      ])
      node.bench.run(fenceBroker(nodeId(1)))
      node.bench.run(unfenceBroker(nodeId(1)))
      expect(leaders()).toEqual([2, 2])
      // The preferred leader election fails, because broker 1 has left the ISR and this test runs no replication to
      // bring it back.
      const all = await node.ask(electLeadersApi, version, elections(0, null))
      expect(codes(all)).toEqual([ErrorCode.NONE, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE])
    }
  })

  test('a timeout of 0 returns REQUEST_TIMED_OUT, also at the top level from v1', async () => {
    using node = await nodeWithTopic()
    const request = { ...elections(0, [0]), timeoutMs: 0 }
    const timedOut = ErrorCode.REQUEST_TIMED_OUT
    expect(codes(await node.ask(electLeadersApi, 0, request))).toEqual([0, timedOut])
    expect(codes(await node.ask(electLeadersApi, 1, request))).toEqual([timedOut, timedOut])
    const nothing = { ...request, topicPartitions: [] }
    expect(codes(await node.ask(electLeadersApi, 2, nothing))).toEqual([ErrorCode.NONE])
  })
})

describe('partition reassignments', () => {
  test('a reassignment to an offline broker is listed until it is cancelled', async () => {
    for (const version of versions(alterPartitionReassignmentsApi)) {
      using node = await nodeWithTopic({ brokers: 3 })
      node.bench.run(fenceBroker(nodeId(3)))
      const alter = (replicas: readonly number[] | null) =>
        node.ask(alterPartitionReassignmentsApi, version, move(replicas))
      const list = async (topics: readonly string[] | null = null) => {
        const asked = topics?.map((name) =>
          listPartitionReassignmentsRequestTopic({ name, partitionIndexes: [0, 1, 2] }),
        )
        const request = listPartitionReassignmentsRequest({ topics: asked ?? null })
        return (await node.ask(listPartitionReassignmentsApi, 0, request)).topics
      }
      expect(await list()).toEqual([])
      expect(codes(await alter([1, 3]))).toEqual([0, 0])
      const moving = { replicas: [1, 3, 2], addingReplicas: [3], removingReplicas: [2] }
      expect(await list()).toMatchObject([{ name: 't', partitions: [moving] }])
      expect(await list(['t', 'other'])).toMatchObject([{ name: 't', partitions: [moving] }])
      expect(await list(['other'])).toEqual([])
      expect(codes(await alter(null))).toEqual([0, 0])
      expect(await list()).toEqual([])
      expect(codes(await alter(null))).toEqual([0, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS])
    }
  })
})

describe('DescribeQuorum', () => {
  test("every version returns the leader, epoch and log end offsets, and v2 the voters' addresses", async () => {
    using node = await nodeWithTopic()
    for (const version of versions(describeQuorumApi)) {
      const { errorCode, topics, nodes } = await node.ask(describeQuorumApi, version, quorum())
      const end = node.bench.raft.highWatermark()
      expect(errorCode).toBe(ErrorCode.NONE)
      const seenMs = version === 0 ? -1 : 5000
      expect(topics[0]!.partitions).toMatchObject([
        {
          errorCode: ErrorCode.NONE,
          leaderId: 1,
          leaderEpoch: 1,
          highWatermark: end,
          currentVoters: [{ replicaId: 1, logEndOffset: end, lastCaughtUpTimestamp: seenMs }],
          observers: [],
        },
      ])
      expect(nodes.map((it) => it.nodeId)).toEqual(version < 2 ? [] : [1])
    }
  })

  test('a broker returns REQUEST_TIMED_OUT if the quorum leader does not respond', async () => {
    using node = await nodeWithTopic()
    node.bench.raft.leaderAndEpoch = () => ({ leaderId: nodeId(2), epoch: leaderEpoch(7) })
    const reported = await node.ask(describeQuorumApi, 2, quorum())
    expect(codes(reported)).toEqual([ErrorCode.REQUEST_TIMED_OUT])
  })

  test('any partition other than the metadata log returns UNKNOWN_TOPIC_OR_PARTITION', async () => {
    using node = await nodeWithTopic()
    const other = await node.ask(describeQuorumApi, 2, quorum('t'))
    expect(codes(other)).toEqual([ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION])
    const both = { ...quorum(), topics: [...quorum().topics, ...quorum('t').topics] }
    const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    expect(codes(await node.ask(describeQuorumApi, 2, both))).toEqual([0, unknown, unknown])
  })
})

describe('UpdateFeatures', () => {
  test('results are per feature up to v1 and top-level only after that', async () => {
    using node = await nodeWithTopic()
    for (const version of versions(updateFeaturesApi)) {
      const answer = await node.ask(updateFeaturesApi, version, features('metadata.version', 30))
      expect(codes(answer)).toEqual(version < 2 ? [0, 0] : [0])
      const refused = await node.ask(updateFeaturesApi, version, features('future.version', 1))
      expect(codes(refused)).toEqual([ErrorCode.INVALID_UPDATE_VERSION])
      expect(refused.errorMessage).toContain('Local controller 1 does not support this feature.')
    }
  })
})

test('an unregistered broker is gone from the metadata, and can be unregistered only once', async () => {
  using node = await nodeWithTopic()
  const request = unregisterBrokerRequest({ brokerId: 2 })
  expect(codes(await node.ask(unregisterBrokerApi, 0, request))).toEqual([ErrorCode.NONE])
  expect([...node.bench.image.cluster.brokers.keys()]).toEqual([1])
  const again = await node.ask(unregisterBrokerApi, 0, request)
  expect(again).toMatchObject({
    errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED,
    errorMessage: 'Broker ID 2 is not currently registered',
  })
})

test('an unauthorized client gets CLUSTER_AUTHORIZATION_FAILED, in every version', async () => {
  using node = new AdminNode({ authorizer: allowing('read topic t') })
  async function expectRefused<Request>(api: Api<Request, unknown>, request: Request) {
    for (const version of versions(api)) {
      const answer = await node.ask(api, version, request)
      const reported = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
      expect(codes(answer), `${api.name} v${version}`).toContain(reported)
    }
  }
  await expectRefused(electLeadersApi, elections(0, [0]))
  await expectRefused(alterPartitionReassignmentsApi, move([1]))
  await expectRefused(listPartitionReassignmentsApi, listPartitionReassignmentsRequest())
  await expectRefused(describeQuorumApi, quorum())
  await expectRefused(updateFeaturesApi, features('metadata.version', 30))
  await expectRefused(unregisterBrokerApi, unregisterBrokerRequest({ brokerId: 1 }))
  await expectRefused(unregisterControllerApi, unregisterControllerRequest({ controllerId: 2 }))
  expect(node.bench.image.cluster.brokers.size).toBe(1)
})
