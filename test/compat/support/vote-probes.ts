import { METADATA_TOPIC_ID, uuid } from '@samsa/base'
import {
  type Api,
  beginQuorumEpochApi,
  type BeginQuorumEpochRequest,
  beginQuorumEpochRequest,
  beginQuorumEpochRequestTopic,
  beginQuorumEpochRequestTopicPartition,
  type BeginQuorumEpochRequestTopicPartition,
  CLUSTER_METADATA,
  endQuorumEpochApi,
  type EndQuorumEpochRequest,
  endQuorumEpochRequest,
  endQuorumEpochRequestTopic,
  endQuorumEpochRequestTopicPartition,
  type EndQuorumEpochRequestTopicPartition,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  voteApi,
  type VoteRequest,
  voteRequest,
  voteRequestTopic,
  voteRequestTopicPartition,
  type VoteRequestTopicPartition,
} from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'

const OTHER_CLUSTER = 'kqOKPINjT-yTfHZBQ4Vb9w'
const OTHER_DIRECTORY = uuid('kqOKPINjT-yTfHZBQ4Vb9w')
const NON_VOTER = 7
const OTHER_TOPIC = 'greetings'

function vote(
  partition: Partial<VoteRequestTopicPartition>,
  rest: Partial<VoteRequest> = {},
  topicName: string = CLUSTER_METADATA,
): VoteRequest {
  const partitions = [voteRequestTopicPartition(partition)]
  return voteRequest({ topics: [voteRequestTopic({ topicName, partitions })], ...rest })
}

function begin(
  partition: Partial<BeginQuorumEpochRequestTopicPartition>,
  rest: Partial<BeginQuorumEpochRequest> = {},
): BeginQuorumEpochRequest {
  const partitions = [beginQuorumEpochRequestTopicPartition(partition)]
  const topics = [beginQuorumEpochRequestTopic({ topicName: CLUSTER_METADATA, partitions })]
  return beginQuorumEpochRequest({ topics, ...rest })
}

function end(
  partition: Partial<EndQuorumEpochRequestTopicPartition>,
  rest: Partial<EndQuorumEpochRequest> = {},
): EndQuorumEpochRequest {
  const partitions = [endQuorumEpochRequestTopicPartition(partition)]
  const topics = [endQuorumEpochRequestTopic({ topicName: CLUSTER_METADATA, partitions })]
  return endQuorumEpochRequest({ topics, ...rest })
}

/** Returns the KRaft leader epoch that the connected node reports. */
async function epochOf({ connection }: PlainClient): Promise<number> {
  const partitions = [fetchRequestTopicPartition({ currentLeaderEpoch: 0, lastFetchedEpoch: 0 })]
  const topics = [fetchRequestTopic({ topicId: METADATA_TOPIC_ID, partitions })]
  const { responses } = await connection.send(fetchApi, 17, fetchRequest({ topics }))
  return responses[0]!.partitions[0]!.currentLeader.leaderEpoch
}

/**
 * Sends competing election requests, in every version, to a KRaft leader that is the only voter, and returns its
 * responses. Checks that its epoch is unchanged afterwards.
 */
export async function probeElections(client: PlainClient, id: number): Promise<readonly unknown[]> {
  const epoch = await epochOf(client)
  const responses: unknown[] = []
  const send = async <Request, Response>(
    api: Api<Request, Response>,
    ...requests: readonly Request[]
  ): Promise<void> => {
    for (let version = api.versionMin; version <= api.versionMaxStable; version++) {
      for (const [index, request] of requests.entries()) {
        const response = await client.connection.send(api, version, request)
        responses.push([api.name, version, index, maskLeader(response, id)])
      }
    }
  }
  const candidacy = { replicaEpoch: epoch, replicaId: NON_VOTER, lastOffset: 1_000_000 }
  await send(
    voteApi,
    vote({ ...candidacy, lastOffsetEpoch: epoch - 1 }),
    vote({ ...candidacy, lastOffsetEpoch: epoch }),
    vote({ ...candidacy, lastOffset: -1 }),
    vote({ ...candidacy, replicaId: -1 }),
    vote(candidacy, { clusterId: OTHER_CLUSTER }),
    vote(candidacy, {}, OTHER_TOPIC),
    vote({ ...candidacy, partitionIndex: 1 }),
    vote({ ...candidacy, voterDirectoryId: OTHER_DIRECTORY }, { voterId: id }),
    vote(candidacy, { voterId: NON_VOTER }),
  )
  await send(
    beginQuorumEpochApi,
    begin({ leaderEpoch: epoch - 1, leaderId: NON_VOTER }),
    begin({ leaderEpoch: epoch, leaderId: -1 }),
    begin({ leaderEpoch: epoch, leaderId: NON_VOTER }, { clusterId: OTHER_CLUSTER }),
    begin({ leaderEpoch: epoch, leaderId: NON_VOTER, partitionIndex: 1 }),
  )
  await send(
    endQuorumEpochApi,
    end({ leaderEpoch: epoch - 1, leaderId: NON_VOTER }),
    end({ leaderEpoch: epoch, leaderId: -1 }),
    end({ leaderEpoch: epoch, leaderId: NON_VOTER }, { clusterId: OTHER_CLUSTER }),
    end({ leaderEpoch: epoch, leaderId: NON_VOTER, partitionIndex: 1 }),
  )
  const last = voteApi.versionMaxStable
  const preVoteRequest = vote({ ...candidacy, lastOffsetEpoch: epoch, preVote: true })
  responses.push(maskLeader(await client.connection.send(voteApi, last, preVoteRequest), id))
  if ((await epochOf(client)) !== epoch) throw new Error('the leader epoch has changed')
  return responses
}

/** Masks the node ID, epoch and address in a response, so that responses from two KRaft leaders can be compared. */
function maskLeader(response: unknown, id: number): unknown {
  const text = JSON.stringify(response, (key, value: unknown) => {
    if (key === 'leaderEpoch' || key === 'port' || key === 'host') return 'OWN'
    return (key === 'leaderId' || key === 'nodeId') && value === id ? 'SELF' : value
  })
  return JSON.parse(text) as unknown
}
