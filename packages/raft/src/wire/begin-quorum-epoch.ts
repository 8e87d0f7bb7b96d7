import { leaderEpoch, nodeId, ZERO_UUID } from '@samsa/base'
import {
  beginQuorumEpochApi,
  type BeginQuorumEpochRequest,
  beginQuorumEpochRequest,
  type BeginQuorumEpochResponse,
  beginQuorumEpochResponse,
  ErrorCode,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { nodeEndpointsOf, readEndpoints, writeEndpoints } from './endpoints.ts'
import { readLeaderInfo, writeLeaderInfo } from './leader-info.ts'
import {
  METADATA_PARTITION,
  metadataPartitionOf,
  metadataTopics,
  validateTarget,
  voterKeyOf,
} from './partition.ts'
import type { WireApi } from './wire-api.ts'

const ENDPOINTS_VERSION = 1

export const beginQuorumEpochWire: WireApi<
  core.BeginQuorumEpochRequest,
  core.BeginQuorumEpochResponse,
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse
> = {
  api: beginQuorumEpochApi,

  versionMin: () => 0,

  writeRequest: ({ epoch, leaderEndpoints, leaderId, voter }, { clusterId }) =>
    beginQuorumEpochRequest({
      clusterId,
      voterId: voter?.id ?? -1,
      topics: metadataTopics({
        partitionIndex: METADATA_PARTITION,
        voterDirectoryId: voter?.directoryId ?? ZERO_UUID,
        leaderId,
        leaderEpoch: epoch,
        unknownTaggedFields: null,
      }),
      leaderEndpoints: writeEndpoints(leaderEndpoints),
    }),

  readRequest({ clusterId, leaderEndpoints, topics, voterId }, context) {
    const partition = metadataPartitionOf(topics)
    const errorCode = validateTarget(clusterId, partition, context)
    if (partition === undefined || errorCode !== ErrorCode.NONE) {
      return { errorResponse: beginQuorumEpochResponse({ errorCode }) }
    }
    const request: core.BeginQuorumEpochRequest = {
      api: 'BeginQuorumEpoch',
      epoch: leaderEpoch(partition.leaderEpoch),
      leaderId: nodeId(partition.leaderId),
      leaderEndpoints: readEndpoints(leaderEndpoints),
      voter: voterKeyOf(voterId, partition.voterDirectoryId),
    }
    return { request }
  },

  writeResponse: (response, context, version) =>
    beginQuorumEpochResponse({
      topics: metadataTopics(writeLeaderInfo(response)),
      nodeEndpoints: version >= ENDPOINTS_VERSION ? nodeEndpointsOf(response, context) : [],
    }),

  readResponse: (message, context) => ({
    api: 'BeginQuorumEpoch',
    ...readLeaderInfo(message, context),
  }),
}
