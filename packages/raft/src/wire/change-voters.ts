import {
  addRaftVoterApi,
  type AddRaftVoterRequest,
  addRaftVoterRequest,
  type AddRaftVoterResponse,
  addRaftVoterResponse,
  ErrorCode,
  removeRaftVoterApi,
  type RemoveRaftVoterRequest,
  removeRaftVoterRequest,
  type RemoveRaftVoterResponse,
  removeRaftVoterResponse,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { readEndpoints, writeEndpoints } from './endpoints.ts'
import { codeOf, raftErrorOf } from './errors.ts'
import { isOfCluster, keyOf } from './partition.ts'
import type { WireApi, WireContext } from './wire-api.ts'

/** First AddRaftVoter version that can be acknowledged before the change is committed (KIP-1186). */
const EARLY_ACK_VERSION = 1

export const addRaftVoterWire: WireApi<
  core.AddRaftVoterRequest,
  core.ChangeVotersResponse,
  AddRaftVoterRequest,
  AddRaftVoterResponse
> = {
  api: addRaftVoterApi,

  versionMin: ({ ackWhenCommitted }) => (ackWhenCommitted ? 0 : EARLY_ACK_VERSION),

  writeRequest: ({ endpoints, ackWhenCommitted, timeoutMs, voter }, { clusterId }) =>
    addRaftVoterRequest({
      clusterId,
      timeoutMs,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: writeEndpoints(endpoints),
      ackWhenCommitted,
    }),

  readRequest(message, context) {
    const { ackWhenCommitted, clusterId, listeners, timeoutMs, voterDirectoryId, voterId } = message
    if (!isOfCluster(clusterId, context)) {
      return { errorResponse: addRaftVoterResponse(otherCluster(clusterId, context)) }
    }
    const request: core.AddRaftVoterRequest = {
      api: 'AddRaftVoter',
      voter: keyOf(voterId, voterDirectoryId),
      endpoints: readEndpoints(listeners),
      timeoutMs,
      ackWhenCommitted,
    }
    return { request }
  },

  writeResponse: (response) => addRaftVoterResponse(writeResult(response)),

  readResponse: ({ errorCode, errorMessage }) => ({
    api: 'AddRaftVoter',
    error: raftErrorOf(errorCode),
    message: errorMessage,
  }),
}

export const removeRaftVoterWire: WireApi<
  core.RemoveRaftVoterRequest,
  core.ChangeVotersResponse,
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse
> = {
  api: removeRaftVoterApi,

  versionMin: () => 0,

  writeRequest: ({ voter }, { clusterId }) =>
    removeRaftVoterRequest({
      clusterId,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
    }),

  readRequest({ clusterId, voterDirectoryId, voterId }, context) {
    if (!isOfCluster(clusterId, context)) {
      return { errorResponse: removeRaftVoterResponse(otherCluster(clusterId, context)) }
    }
    return { request: { api: 'RemoveRaftVoter', voter: keyOf(voterId, voterDirectoryId) } }
  },

  writeResponse: (response) => removeRaftVoterResponse(writeResult(response)),

  readResponse: ({ errorCode, errorMessage }) => ({
    api: 'RemoveRaftVoter',
    error: raftErrorOf(errorCode),
    message: errorMessage,
  }),
}

interface WireResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Builds the INCONSISTENT_CLUSTER_ID result for a voter change request. It includes an error message, because admin
 * tools send these requests.
 */
function otherCluster(requested: string | null, { clusterId }: WireContext): WireResult {
  const errorMessage = `The request is for cluster ${requested}, but this is cluster ${clusterId}.`
  return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage }
}

/** Encodes the result of a voter change. As in Apache Kafka, the error message is always set, to "NONE" on success. */
function writeResult({ error, message }: core.ChangeVotersResponse): WireResult {
  return { errorCode: codeOf(error), errorMessage: message ?? error }
}
