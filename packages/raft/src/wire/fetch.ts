import { leaderEpoch, METADATA_TOPIC_ID, NO_NODE_ID, NO_OFFSET, offset } from '@samsa/base'
import {
  CLUSTER_METADATA,
  EMPTY_BYTES,
  ErrorCode,
  fetchApi,
  type FetchRequest,
  fetchRequest,
  type FetchResponse,
  fetchResponse,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { leaderEndpointsOf, leaderIdOf, nodeEndpointsOf } from './endpoints.ts'
import { raftErrorOf } from './errors.ts'
import {
  highWatermarkOf,
  partitionById,
  pointOf,
  writeRequestPartition,
  writeResponsePartition,
} from './fetch-partition.ts'
import { emptyLeaderInfo } from './leader-info.ts'
import { responseBytesMax, keyOf, validateTarget } from './partition.ts'
import type { WireApi } from './wire-api.ts'

/** First Fetch version with topic ids. The metadata log is identified only by its topic id. */
const TOPIC_ID_VERSION = 13
const REPLICA_STATE_VERSION = 15
const ENDPOINTS_VERSION = 17

export const fetchWire: WireApi<
  core.FetchRequest,
  core.FetchResponse,
  FetchRequest,
  FetchResponse
> = {
  api: fetchApi,

  versionMin: () => TOPIC_ID_VERSION,

  writeRequest(request, { clusterId }, version) {
    const { bytesMax, replica, waitMsMax } = request
    const hasState = version >= REPLICA_STATE_VERSION
    const replicaState = { replicaId: replica.id, replicaEpoch: -1, unknownTaggedFields: null }
    return fetchRequest({
      clusterId,
      ...(hasState ? { replicaState } : { replicaId: replica.id }),
      maxWaitMs: waitMsMax,
      maxBytes: bytesMax,
      topics: [
        {
          topic: CLUSTER_METADATA,
          topicId: METADATA_TOPIC_ID,
          partitions: [writeRequestPartition(request)],
          unknownTaggedFields: null,
        },
      ],
    })
  },

  readRequest(message, context) {
    const { clusterId, maxBytes, maxWaitMs, replicaId, replicaState, topics } = message
    const partition = partitionById(topics, ({ partition: index }) => index)
    const errorCode = validateTarget(clusterId, partition, context)
    if (partition === undefined || errorCode !== ErrorCode.NONE) {
      return { errorResponse: fetchResponse({ errorCode }) }
    }
    const { currentLeaderEpoch, fetchOffset, highWatermark, lastFetchedEpoch } = partition
    const id = replicaId === NO_NODE_ID ? replicaState.replicaId : replicaId
    const request: core.FetchRequest = {
      api: 'Fetch',
      epoch: leaderEpoch(currentLeaderEpoch),
      replica: keyOf(id, partition.replicaDirectoryId),
      logEnd: { offset: offset(fetchOffset), epoch: leaderEpoch(lastFetchedEpoch) },
      highWatermark: highWatermarkOf(highWatermark),
      waitMsMax: maxWaitMs,
      bytesMax: responseBytesMax(maxBytes),
    }
    return { request }
  },

  writeResponse: (response, context, version) =>
    fetchResponse({
      responses: [
        {
          topic: CLUSTER_METADATA,
          topicId: METADATA_TOPIC_ID,
          partitions: [writeResponsePartition(response)],
          unknownTaggedFields: null,
        },
      ],
      nodeEndpoints:
        version >= ENDPOINTS_VERSION
          ? nodeEndpointsOf(response, context).map((node) => ({ ...node, rack: null }))
          : [],
    }),

  readResponse({ errorCode, nodeEndpoints, responses }, context) {
    const partition = partitionById(responses, ({ partitionIndex }) => partitionIndex)
    if (errorCode !== ErrorCode.NONE || partition === undefined) {
      return { api: 'Fetch', ...emptyLeaderInfo(errorCode), ...nothingFetched }
    }
    const { currentLeader, divergingEpoch, highWatermark, logStartOffset, snapshotId } = partition
    const [diverging, snapshot] = [pointOf(divergingEpoch), pointOf(snapshotId)]
    if (diverging === undefined || snapshot === undefined) {
      return { api: 'Fetch', ...emptyLeaderInfo(errorCode), ...nothingFetched }
    }
    return {
      api: 'Fetch',
      error: raftErrorOf(partition.errorCode),
      epoch: leaderEpoch(currentLeader.leaderEpoch),
      leaderId: leaderIdOf(currentLeader.leaderId),
      leaderEndpoints: leaderEndpointsOf(currentLeader.leaderId, nodeEndpoints, context),
      highWatermark: offset(highWatermark),
      logStartOffset: offset(logStartOffset),
      diverging,
      snapshot,
      // The decoder always returns a records field as a single buffer, so the first buffer has all the batches.
      records: partition.records?.pieces[0] ?? EMPTY_BYTES,
    }
  },
}

const nothingFetched = {
  highWatermark: NO_OFFSET,
  logStartOffset: NO_OFFSET,
  diverging: null,
  snapshot: null,
  records: EMPTY_BYTES,
} as const
