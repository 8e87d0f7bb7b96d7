import { leaderEpoch, nodeId, ZERO_UUID } from '@samsa/base'
import {
  endQuorumEpochApi,
  type EndQuorumEpochRequest,
  endQuorumEpochRequest,
  type EndQuorumEpochRequestTopicPartition,
  type EndQuorumEpochResponse,
  endQuorumEpochResponse,
  ErrorCode,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { nodeEndpointsOf, readEndpoints, writeEndpoints } from './endpoints.ts'
import { readLeaderInfo, writeLeaderInfo } from './leader-info.ts'
import {
  keyOf,
  METADATA_PARTITION,
  metadataPartitionOf,
  metadataTopics,
  validateTarget,
} from './partition.ts'
import type { WireApi } from './wire-api.ts'

const ENDPOINTS_VERSION = 1

export const endQuorumEpochWire: WireApi<
  core.EndQuorumEpochRequest,
  core.EndQuorumEpochResponse,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse
> = {
  api: endQuorumEpochApi,

  versionMin: () => 0,

  writeRequest: ({ epoch, leaderEndpoints, leaderId, successors }, { clusterId }) =>
    endQuorumEpochRequest({
      clusterId,
      topics: metadataTopics({
        partitionIndex: METADATA_PARTITION,
        leaderId,
        leaderEpoch: epoch,
        // Version 0 uses `preferredSuccessors`, and later versions use `preferredCandidates`.
        preferredSuccessors: successors.map(({ id }) => id),
        preferredCandidates: successors.map(({ directoryId, id }) => ({
          candidateId: id,
          candidateDirectoryId: directoryId,
          unknownTaggedFields: null,
        })),
        unknownTaggedFields: null,
      }),
      leaderEndpoints: writeEndpoints(leaderEndpoints),
    }),

  readRequest({ clusterId, leaderEndpoints, topics }, context) {
    const partition = metadataPartitionOf(topics)
    const errorCode = validateTarget(clusterId, partition, context)
    if (partition === undefined || errorCode !== ErrorCode.NONE) {
      return { errorResponse: endQuorumEpochResponse({ errorCode }) }
    }
    const request: core.EndQuorumEpochRequest = {
      api: 'EndQuorumEpoch',
      epoch: leaderEpoch(partition.leaderEpoch),
      leaderId: nodeId(partition.leaderId),
      leaderEndpoints: readEndpoints(leaderEndpoints),
      successors: successorsOf(partition),
    }
    return { request }
  },

  writeResponse: (response, context, version) =>
    endQuorumEpochResponse({
      topics: metadataTopics(writeLeaderInfo(response)),
      nodeEndpoints: version >= ENDPOINTS_VERSION ? nodeEndpointsOf(response, context) : [],
    }),

  readResponse: (message, context) => ({
    api: 'EndQuorumEpoch',
    ...readLeaderInfo(message, context),
  }),
}

function successorsOf({
  preferredCandidates,
  preferredSuccessors,
}: EndQuorumEpochRequestTopicPartition): readonly core.ReplicaKey[] {
  if (preferredCandidates.length === 0) {
    return preferredSuccessors.map((id) => keyOf(id, ZERO_UUID))
  }
  return preferredCandidates.map((candidate) =>
    keyOf(candidate.candidateId, candidate.candidateDirectoryId),
  )
}
