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
import type { Question } from './question.ts'

/** The state of the metadata log, which differs between any two clusters. */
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
  const answer = await connection.send(describeQuorumApi, 2, describeQuorumRequest({ topics }))
  const { currentVoters, highWatermark, leaderEpoch } = answer.topics[0]!.partitions[0]!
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

/** Log contents differ between clusters, so only the presence of records is compared. */
const fetches: Question = async (client) => {
  const { epoch, highWatermark } = await quorumOf(client)
  const asked = { currentLeaderEpoch: epoch, fetchOffset: highWatermark, lastFetchedEpoch: epoch }
  const requests = [
    fetch({ ...asked, fetchOffset: 0, lastFetchedEpoch: 0 }),
    fetch({ ...asked, fetchOffset: highWatermark + 1000 }),
    fetch({ ...asked, fetchOffset: -1 }),
    fetch({ ...asked, lastFetchedEpoch: -1 }),
    fetch({ ...asked, lastFetchedEpoch: epoch + 1 }),
    fetch({ ...asked, currentLeaderEpoch: epoch - 1, lastFetchedEpoch: 0 }),
    fetch({ ...asked, currentLeaderEpoch: epoch + 1 }),
    fetch({ ...asked, partition: 1 }),
    fetch(asked, { maxWaitMs: -1 }),
    fetch(asked, { clusterId: OTHER_CLUSTER }),
    fetch(asked, {}, OTHER_DIRECTORY),
    fetchRequest(),
  ]
  const answers: unknown[] = []
  // These versions identify topics only by name.
  for (let version = fetchApi.versionMin; version < 13; version++) {
    const topics = [
      fetchRequestTopic({ topic: CLUSTER_METADATA, partitions: [fetchRequestTopicPartition()] }),
    ]
    const answer = await client.connection.send(fetchApi, version, fetchRequest({ topics }))
    answers.push([version, answer])
  }
  for (let version = 13; version <= fetchApi.versionMaxStable; version++) {
    for (const request of requests) {
      const { responses, ...answer } = await client.connection.send(fetchApi, version, request)
      const partitions = responses.flatMap((topic) => topic.partitions)
      const told = partitions.map(({ records, divergingEpoch, ...partition }) => ({
        ...partition,
        hasRecords: (records?.sizeBytes ?? 0) > 0,
        isDiverging: divergingEpoch.epoch >= 0,
      }))
      answers.push([version, requests.indexOf(request), { ...answer, told }])
    }
  }
  return answers
}

/** Compares only error codes, because the messages differ. */
const removals: Question = async (client) => {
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

const updates: Question = async (client) => {
  const { directoryId: voterDirectoryId, epoch } = await quorumOf(client)
  const listener = updateRaftVoterRequestListener({ name: 'CONTROLLER', host: 'h', port: 1 })
  const range = { minSupportedVersion: 0, maxSupportedVersion: 1, unknownTaggedFields: null }
  const asked = {
    currentLeaderEpoch: epoch,
    voterId: 9,
    voterDirectoryId,
    listeners: [listener],
    kRaftVersionFeature: range,
  }
  const answers: unknown[] = []
  for (const request of [
    asked,
    { ...asked, currentLeaderEpoch: epoch - 1 },
    { ...asked, currentLeaderEpoch: epoch + 1 },
    { ...asked, voterId: 1, voterDirectoryId: OTHER_DIRECTORY },
    { ...asked, voterId: 1, voterDirectoryId: ZERO_UUID },
    { ...asked, voterId: -1 },
    { ...asked, listeners: [] },
    { ...asked, kRaftVersionFeature: { ...range, minSupportedVersion: 2 } },
  ]) {
    const message = updateRaftVoterRequest({ clusterId: null, ...request })
    const answer = await client.connection.send(updateRaftVoterApi, 0, message)
    answers.push([answers.length, answer])
  }
  return answers
}

/** Named probes for the requests that metadata log replicas send to the leader. None of them changes state. */
export const quorumQuestions: readonly (readonly [what: string, question: Question])[] = [
  ['the metadata log', fetches],
  ['voter removals', removals],
  ['voter endpoint updates', updates],
]
