import { leaderEpoch } from '@samsa/base'
import {
  ErrorCode,
  updateRaftVoterApi,
  type UpdateRaftVoterRequest,
  updateRaftVoterRequest,
  type UpdateRaftVoterResponse,
  updateRaftVoterResponse,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import {
  leaderEndpointsOf,
  leaderIdOf,
  nodeEndpointsOf,
  readEndpoints,
  writeEndpoints,
} from './endpoints.ts'
import { codeOf, raftErrorOf } from './errors.ts'
import { isOfCluster, keyOf } from './partition.ts'
import type { WireApi } from './wire-api.ts'

export const updateRaftVoterWire: WireApi<
  core.UpdateRaftVoterRequest,
  core.UpdateRaftVoterResponse,
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse
> = {
  api: updateRaftVoterApi,

  versionMin: () => 0,

  writeRequest: ({ endpoints, epoch, kraftVersionMax, kraftVersionMin, voter }, { clusterId }) =>
    updateRaftVoterRequest({
      clusterId,
      currentLeaderEpoch: epoch,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: writeEndpoints(endpoints),
      kRaftVersionFeature: {
        minSupportedVersion: kraftVersionMin,
        maxSupportedVersion: kraftVersionMax,
        unknownTaggedFields: null,
      },
    }),

  readRequest(message, context) {
    const { clusterId, kRaftVersionFeature, listeners, voterDirectoryId, voterId } = message
    if (!isOfCluster(clusterId, context)) {
      return {
        errorResponse: updateRaftVoterResponse({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }),
      }
    }
    const request: core.UpdateRaftVoterRequest = {
      api: 'UpdateRaftVoter',
      epoch: leaderEpoch(message.currentLeaderEpoch),
      voter: keyOf(voterId, voterDirectoryId),
      endpoints: readEndpoints(listeners),
      kraftVersionMin: kRaftVersionFeature.minSupportedVersion,
      kraftVersionMax: kRaftVersionFeature.maxSupportedVersion,
    }
    return { request }
  },

  writeResponse(response, context) {
    const { epoch, error, leaderId } = response
    const [endpoint] = nodeEndpointsOf(response, context)
    return updateRaftVoterResponse({
      errorCode: codeOf(error),
      currentLeader: {
        leaderId,
        leaderEpoch: epoch,
        host: endpoint?.host ?? '',
        port: endpoint?.port ?? 0,
        unknownTaggedFields: null,
      },
    })
  },

  readResponse({ currentLeader, errorCode }, context) {
    const { host, leaderId, port } = currentLeader
    return {
      api: 'UpdateRaftVoter',
      error: raftErrorOf(errorCode),
      epoch: leaderEpoch(currentLeader.leaderEpoch),
      leaderId: leaderIdOf(leaderId),
      leaderEndpoints: leaderEndpointsOf(leaderId, [{ nodeId: leaderId, host, port }], context),
    }
  },
}
