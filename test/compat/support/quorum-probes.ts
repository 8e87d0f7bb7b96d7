import { METADATA_TOPIC_ID, uuid, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  CLUSTER_METADATA,
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
  fetchApi,
  type FetchRequest,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  type FetchRequestTopicPartition,
  removeRaftVoterApi,
  removeRaftVoterRequest,
  updateRaftVoterApi,
  updateRaftVoterRequest,
  updateRaftVoterRequestListener,
} from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'
import type { Probe } from './probe.ts'

/** The values that the test reads from the KRaft quorum, because they differ between any two clusters. */
interface Quorum {
  readonly epoch: number
  readonly highWatermark: number
  readonly directoryId: Uuid
}

const OTHER_CLUSTER = 'kqOKPINjT-yTfHZBQ4Vb9w'
const OTHER_DIRECTORY = uuid('LXhJPt2FVoAU9poXTy9PZw')

async function quorumOf({ connection }: PlainClient): Promise<Quorum> {
  const partitions = [describeQuorumRequestTopicPartition()]
  const topics = [describeQuorumRequestTopic({ topicName: CLUSTER_METADATA, partitions })]
  const response = await connection.send(describeQuorumApi, 2, describeQuorumRequest({ topics }))
  const { currentVoters, highWatermark, leaderEpoch } = response.topics[0]!.partitions[0]!
  const directoryId = currentVoters[0]!.replicaDirectoryId
  return { epoch: leaderEpoch, highWatermark, directoryId }
}

function fetch(
  partition: Partial<FetchRequestTopicPartition>,
  rest: Partial<FetchRequest> = {},
  topicId: Uuid = METADATA_TOPIC_ID,
): FetchRequest {
  const partitions = [fetchRequestTopicPartition(partition)]
  return fetchRequest({ topics: [fetchRequestTopic({ topicId, partitions })], ...rest })
}

/**
 * Sends Fetch requests for the metadata log. Its contents differ between clusters, so only the presence of records
 * is compared.
 */
const fetches: Probe = async (client) => {
  const { epoch, highWatermark } = await quorumOf(client)
  const base = { currentLeaderEpoch: epoch, fetchOffset: highWatermark, lastFetchedEpoch: epoch }
  const requests = [
    fetch({ ...base, fetchOffset: 0, lastFetchedEpoch: 0 }),
    fetch({ ...base, fetchOffset: highWatermark + 1000 }),
    fetch({ ...base, fetchOffset: -1 }),
    fetch({ ...base, lastFetchedEpoch: -1 }),
    fetch({ ...base, lastFetchedEpoch: epoch + 1 }),
    fetch({ ...base, currentLeaderEpoch: epoch - 1, lastFetchedEpoch: 0 }),
    fetch({ ...base, currentLeaderEpoch: epoch + 1 }),
    fetch({ ...base, partition: 1 }),
    fetch(base, { maxWaitMs: -1 }),
    fetch(base, { clusterId: OTHER_CLUSTER }),
    fetch(base, {}, OTHER_DIRECTORY),
    fetchRequest(),
  ]
  const results: unknown[] = []
  // Fetch versions below 13 identify topics only by name.
  for (let version = fetchApi.versionMin; version < 13; version++) {
    const topics = [
      fetchRequestTopic({ topic: CLUSTER_METADATA, partitions: [fetchRequestTopicPartition()] }),
    ]
    const response = await client.connection.send(fetchApi, version, fetchRequest({ topics }))
    results.push([version, response])
  }
  for (let version = 13; version <= fetchApi.versionMaxStable; version++) {
    for (const request of requests) {
      const { responses, ...response } = await client.connection.send(fetchApi, version, request)
      const partitions = responses.flatMap((topic) => topic.partitions)
      const summaries = partitions.map(({ records, divergingEpoch, ...partition }) => ({
        ...partition,
        hasRecords: (records?.sizeBytes ?? 0) > 0,
        isDiverging: divergingEpoch.epoch >= 0,
      }))
      results.push([version, requests.indexOf(request), { ...response, summaries }])
    }
  }
  return results
}

/**
 * Sends requests to remove KRaft voters. Only the error codes are compared, because Samsa's error messages differ
 * from Apache Kafka's.
 */
const removals: Probe = async (client) => {
  const { directoryId } = await quorumOf(client)
  const codes: unknown[] = []
  for (const request of [
    { voterId: 1, voterDirectoryId: directoryId },
    { voterId: 1, voterDirectoryId: OTHER_DIRECTORY },
    { voterId: 9, voterDirectoryId: OTHER_DIRECTORY },
    { voterId: 1, voterDirectoryId: ZERO_UUID },
    { voterId: -1, voterDirectoryId: directoryId },
    { voterId: 1, voterDirectoryId: directoryId, clusterId: OTHER_CLUSTER },
  ]) {
    const message = removeRaftVoterRequest({ clusterId: null, ...request })
    const { errorCode } = await client.connection.send(removeRaftVoterApi, 0, message)
    codes.push([codes.length, errorCode])
  }
  return codes
}

const updates: Probe = async (client) => {
  const { directoryId: voterDirectoryId, epoch } = await quorumOf(client)
  const listener = updateRaftVoterRequestListener({ name: 'CONTROLLER', host: 'h', port: 1 })
  const range = { minSupportedVersion: 0, maxSupportedVersion: 1, unknownTaggedFields: null }
  const base = {
    currentLeaderEpoch: epoch,
    voterId: 9,
    voterDirectoryId,
    listeners: [listener],
    kRaftVersionFeature: range,
  }
  const responses: unknown[] = []
  for (const request of [
    base,
    { ...base, currentLeaderEpoch: epoch - 1 },
    { ...base, currentLeaderEpoch: epoch + 1 },
    { ...base, voterId: 1, voterDirectoryId: OTHER_DIRECTORY },
    { ...base, voterId: 1, voterDirectoryId: ZERO_UUID },
    { ...base, voterId: -1 },
    { ...base, listeners: [] },
    { ...base, kRaftVersionFeature: { ...range, minSupportedVersion: 2 } },
  ]) {
    const message = updateRaftVoterRequest({ clusterId: null, ...request })
    const response = await client.connection.send(updateRaftVoterApi, 0, message)
    responses.push([responses.length, response])
  }
  return responses
}

/**
 * Request sequences that a metadata log replica might send to the KRaft leader, for comparing Samsa's responses
 * with Apache Kafka's. None of them changes state.
 */
export const quorumProbes: readonly (readonly [what: string, question: Probe])[] = [
  ['the metadata log', fetches],
  ['voter removals', removals],
  ['voter endpoint updates', updates],
]
