import { leaderEpoch, offset, ZERO_UUID } from '@samsa/base'
import {
  ErrorCode,
  voteApi,
  type VoteRequest,
  voteRequest,
  voteRequestTopicPartition,
  type VoteResponse,
  voteResponse,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { nodeEndpointsOf } from './endpoints.ts'
import { readLeaderInfo, writeLeaderInfo } from './leader-info.ts'
import {
  keyOf,
  METADATA_PARTITION,
  metadataPartitionOf,
  metadataTopics,
  validateTarget,
  voterKeyOf,
} from './partition.ts'
import type { WireApi } from './wire-api.ts'

const ENDPOINTS_VERSION = 1
/** First Vote version with pre-votes, which do not start a new epoch (KIP-996). */
const PRE_VOTE_VERSION = 2

export const voteWire: WireApi<core.VoteRequest, core.VoteResponse, VoteRequest, VoteResponse> = {
  api: voteApi,

  versionMin: ({ isPreVote }) => (isPreVote ? PRE_VOTE_VERSION : 0),

  writeRequest: ({ candidate, epoch, isPreVote, logEnd, voter }, { clusterId }) =>
    voteRequest({
      clusterId,
      voterId: voter?.id ?? -1,
      topics: metadataTopics(
        voteRequestTopicPartition({
          partitionIndex: METADATA_PARTITION,
          replicaEpoch: epoch,
          replicaId: candidate.id,
          replicaDirectoryId: candidate.directoryId,
          voterDirectoryId: voter?.directoryId ?? ZERO_UUID,
          lastOffsetEpoch: logEnd.epoch,
          lastOffset: logEnd.offset,
          preVote: isPreVote,
        }),
      ),
    }),

  readRequest({ clusterId, topics, voterId }, context) {
    const partition = metadataPartitionOf(topics)
    const errorCode = validateTarget(clusterId, partition, context)
    if (partition === undefined || errorCode !== ErrorCode.NONE) {
      return { errorResponse: voteResponse({ errorCode }) }
    }
    const { lastOffset, lastOffsetEpoch, preVote, replicaDirectoryId, replicaEpoch } = partition
    const request: core.VoteRequest = {
      api: 'Vote',
      epoch: leaderEpoch(replicaEpoch),
      candidate: keyOf(partition.replicaId, replicaDirectoryId),
      voter: voterKeyOf(voterId, partition.voterDirectoryId),
      logEnd: { offset: offset(lastOffset), epoch: leaderEpoch(lastOffsetEpoch) },
      isPreVote: preVote,
    }
    return { request }
  },

  writeResponse: (response, context, version) =>
    voteResponse({
      topics: metadataTopics({ ...writeLeaderInfo(response), voteGranted: response.isGranted }),
      nodeEndpoints: version >= ENDPOINTS_VERSION ? nodeEndpointsOf(response, context) : [],
    }),

  readResponse(message, context) {
    const isGranted = metadataPartitionOf(message.topics)?.voteGranted ?? false
    return { api: 'Vote', ...readLeaderInfo(message, context), isGranted }
  },
}
