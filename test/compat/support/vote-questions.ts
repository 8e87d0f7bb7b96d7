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
const STRANGER = 7
const ELSEWHERE = 'greetings'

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

/** Returns the leader epoch of the connected node. */
async function epochOf({ connection }: PlainClient): Promise<number> {
  const partitions = [fetchRequestTopicPartition({ currentLeaderEpoch: 0, lastFetchedEpoch: 0 })]
  const topics = [fetchRequestTopic({ topicId: METADATA_TOPIC_ID, partitions })]
  const { responses } = await connection.send(fetchApi, 17, fetchRequest({ topics }))
  return responses[0]!.partitions[0]!.currentLeader.leaderEpoch
}

/**
 * Sends competing election requests, in every version, to node `id`, the leader and only voter, and returns its
 * responses. Checks that its epoch is unchanged afterwards.
 */
export async function answersToRivals(
  client: PlainClient,
  id: number,
): Promise<readonly unknown[]> {
  const epoch = await epochOf(client)
  const answers: unknown[] = []
  const ask = async <Request, Response>(
    api: Api<Request, Response>,
    ...requests: readonly Request[]
  ): Promise<void> => {
    for (let version = api.versionMin; version <= api.versionMaxStable; version++) {
      for (const [index, request] of requests.entries()) {
        const answer = await client.connection.send(api, version, request)
        answers.push([api.name, version, index, ownMasked(answer, id)])
      }
    }
  }
  const standing = { replicaEpoch: epoch, replicaId: STRANGER, lastOffset: 1_000_000 }
  await ask(
    voteApi,
    vote({ ...standing, lastOffsetEpoch: epoch - 1 }),
    vote({ ...standing, lastOffsetEpoch: epoch }),
    vote({ ...standing, lastOffset: -1 }),
    vote({ ...standing, replicaId: -1 }),
    vote(standing, { clusterId: OTHER_CLUSTER }),
    vote(standing, {}, ELSEWHERE),
    vote({ ...standing, partitionIndex: 1 }),
    vote({ ...standing, voterDirectoryId: OTHER_DIRECTORY }, { voterId: id }),
    vote(standing, { voterId: STRANGER }),
  )
  await ask(
    beginQuorumEpochApi,
    begin({ leaderEpoch: epoch - 1, leaderId: STRANGER }),
    begin({ leaderEpoch: epoch, leaderId: -1 }),
    begin({ leaderEpoch: epoch, leaderId: STRANGER }, { clusterId: OTHER_CLUSTER }),
    begin({ leaderEpoch: epoch, leaderId: STRANGER, partitionIndex: 1 }),
  )
  await ask(
    endQuorumEpochApi,
    end({ leaderEpoch: epoch - 1, leaderId: STRANGER }),
    end({ leaderEpoch: epoch, leaderId: -1 }),
    end({ leaderEpoch: epoch, leaderId: STRANGER }, { clusterId: OTHER_CLUSTER }),
    end({ leaderEpoch: epoch, leaderId: STRANGER, partitionIndex: 1 }),
  )
  // A pre-vote.
  const last = voteApi.versionMaxStable
  const asking = vote({ ...standing, lastOffsetEpoch: epoch, preVote: true })
  answers.push(ownMasked(await client.connection.send(voteApi, last, asking), id))
  if ((await epochOf(client)) !== epoch) throw new Error('the leader epoch has changed')
  return answers
}

/** Masks the ID, epoch and address, which differ between two leaders. */
function ownMasked(answer: unknown, id: number): unknown {
  const text = JSON.stringify(answer, (key, value: unknown) => {
    if (key === 'leaderEpoch' || key === 'port' || key === 'host') return 'OWN'
    return (key === 'leaderId' || key === 'nodeId') && value === id ? 'SELF' : value
  })
  return JSON.parse(text) as unknown
}
