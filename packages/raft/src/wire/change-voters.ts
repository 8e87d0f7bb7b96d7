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
import type { WireApi, WireTerms } from './wire-api.ts'

/** First AddRaftVoter version that can be acknowledged before the change is committed (KIP-1186). */
const EARLY_ANSWER_VERSION = 1

export const addRaftVoterWire: WireApi<
  core.AddRaftVoterRequest,
  core.ChangeVotersResponse,
  AddRaftVoterRequest,
  AddRaftVoterResponse
> = {
  api: addRaftVoterApi,

  versionMin: ({ isAnsweredWhenCommitted }) => (isAnsweredWhenCommitted ? 0 : EARLY_ANSWER_VERSION),

  writeRequest: ({ endpoints, isAnsweredWhenCommitted, timeoutMs, voter }, { clusterId }) =>
    addRaftVoterRequest({
      clusterId,
      timeoutMs,
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      listeners: writeEndpoints(endpoints),
      ackWhenCommitted: isAnsweredWhenCommitted,
    }),

  readRequest(message, terms) {
    const { ackWhenCommitted, clusterId, listeners, timeoutMs, voterDirectoryId, voterId } = message
    if (!isOfCluster(clusterId, terms)) {
      return { refusal: addRaftVoterResponse(otherCluster(clusterId, terms)) }
    }
    const request: core.AddRaftVoterRequest = {
      api: 'AddRaftVoter',
      voter: keyOf(voterId, voterDirectoryId),
      endpoints: readEndpoints(listeners),
      timeoutMs,
      isAnsweredWhenCommitted: ackWhenCommitted,
    }
    return { request }
  },

  writeResponse: (response) => addRaftVoterResponse(writeAnswer(response)),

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

  readRequest({ clusterId, voterDirectoryId, voterId }, terms) {
    if (!isOfCluster(clusterId, terms)) {
      return { refusal: removeRaftVoterResponse(otherCluster(clusterId, terms)) }
    }
    return { request: { api: 'RemoveRaftVoter', voter: keyOf(voterId, voterDirectoryId) } }
  },

  writeResponse: (response) => removeRaftVoterResponse(writeAnswer(response)),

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

/** Admin tools send these requests, so the error includes a message. */
function otherCluster(asked: string | null, { clusterId }: WireTerms): WireResult {
  const errorMessage = `The request is for cluster ${asked}, but this is cluster ${clusterId}.`
  return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage }
}

/** Apache Kafka always sets the error message, to "NONE" on success. */
function writeAnswer({ error, message }: core.ChangeVotersResponse): WireResult {
  return { errorCode: codeOf(error), errorMessage: message ?? error }
}
