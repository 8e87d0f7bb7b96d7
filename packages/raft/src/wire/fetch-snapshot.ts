import { leaderEpoch, offset } from '@samsa/base'
import {
  CLUSTER_METADATA,
  EMPTY_BYTES,
  ErrorCode,
  fetchSnapshotApi,
  type FetchSnapshotRequest,
  fetchSnapshotRequest,
  type FetchSnapshotRequestTopicPartition,
  type FetchSnapshotResponse,
  fetchSnapshotResponse,
  type FetchSnapshotResponseTopicPartition,
  fetchSnapshotResponseTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { leaderEndpointsOf, leaderIdOf, nodeEndpointsOf } from './endpoints.ts'
import { codeOf, raftErrorOf } from './errors.ts'
import { emptyLeaderInfo } from './leader-info.ts'
import { responseBytesMax, isOfCluster, keyOf, METADATA_PARTITION } from './partition.ts'
import type { WireApi } from './wire-api.ts'

const ENDPOINTS_VERSION = 1

export const fetchSnapshotWire: WireApi<
  core.FetchSnapshotRequest,
  core.FetchSnapshotResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse
> = {
  api: fetchSnapshotApi,

  versionMin: () => 0,

  writeRequest: ({ bytesMax, epoch, position, replica, snapshot }, { clusterId }) =>
    fetchSnapshotRequest({
      clusterId,
      replicaId: replica.id,
      maxBytes: bytesMax,
      topics: topicsOf({
        partition: METADATA_PARTITION,
        currentLeaderEpoch: epoch,
        snapshotId: writeId(snapshot),
        position,
        replicaDirectoryId: replica.directoryId,
        unknownTaggedFields: null,
      }),
    }),

  readRequest({ clusterId, maxBytes, replicaId, topics }, context) {
    if (!isOfCluster(clusterId, context)) {
      return {
        errorResponse: fetchSnapshotResponse({ errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }),
      }
    }
    const [topic] = topics
    const [partition] = topic?.partitions ?? []
    if (topic === undefined || partition === undefined || topics.length > 1) {
      return { errorResponse: fetchSnapshotResponse({ errorCode: ErrorCode.INVALID_REQUEST }) }
    }
    if (topic.name !== CLUSTER_METADATA || partition.partition !== METADATA_PARTITION) {
      return { errorResponse: unknownPartition(topic.name, partition.partition) }
    }
    const request: core.FetchSnapshotRequest = {
      api: 'FetchSnapshot',
      epoch: leaderEpoch(partition.currentLeaderEpoch),
      replica: keyOf(replicaId, partition.replicaDirectoryId),
      snapshot: readId(partition.snapshotId),
      position: partition.position,
      bytesMax: responseBytesMax(maxBytes),
    }
    return { request }
  },

  writeResponse: (response, context, version) =>
    fetchSnapshotResponse({
      topics: topicsOf(writeResponsePartition(response)),
      nodeEndpoints: version >= ENDPOINTS_VERSION ? nodeEndpointsOf(response, context) : [],
    }),

  readResponse({ errorCode, nodeEndpoints, topics }, context, { epoch }) {
    // When a FetchSnapshot fails, Apache Kafka 4.3 returns UNKNOWN_SERVER_ERROR instead of the real reason. Treat
    // it as SNAPSHOT_NOT_FOUND, because restarting the snapshot download is correct for any reason.
    if (errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) {
      const notFound = {
        ...emptyLeaderInfo(errorCode),
        error: 'SNAPSHOT_NOT_FOUND',
        epoch,
      } as const
      return { api: 'FetchSnapshot', ...notFound, ...nothingFetched }
    }
    const [topic] = topics
    const [partition] = topic?.partitions ?? []
    const isMeant = topic?.name === CLUSTER_METADATA && partition?.index === METADATA_PARTITION
    if (errorCode !== ErrorCode.NONE || partition === undefined || !isMeant) {
      return { api: 'FetchSnapshot', ...emptyLeaderInfo(errorCode), ...nothingFetched }
    }
    const { currentLeader, position, size, snapshotId, unalignedRecords } = partition
    return {
      api: 'FetchSnapshot',
      error: raftErrorOf(partition.errorCode),
      epoch: leaderEpoch(currentLeader.leaderEpoch),
      leaderId: leaderIdOf(currentLeader.leaderId),
      leaderEndpoints: leaderEndpointsOf(currentLeader.leaderId, nodeEndpoints, context),
      snapshot: readId(snapshotId),
      sizeBytes: size,
      position,
      // The decoder always returns a records field as a single buffer, so the first buffer is the whole snapshot
      // chunk.
      bytes: unalignedRecords.pieces[0] ?? EMPTY_BYTES,
    }
  },
}

const nothingFetched = {
  snapshot: { offset: offset(0), epoch: leaderEpoch(0) },
  sizeBytes: 0,
  position: 0,
  bytes: EMPTY_BYTES,
} as const

function topicsOf<Partition>(
  partition: Partition,
  name: string = CLUSTER_METADATA,
): {
  name: string
  partitions: Partition[]
  unknownTaggedFields: null
}[] {
  return [{ name, partitions: [partition], unknownTaggedFields: null }]
}

function unknownPartition(name: string, index: number): FetchSnapshotResponse {
  const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const partition = fetchSnapshotResponseTopicPartition({ index, errorCode })
  return fetchSnapshotResponse({ topics: topicsOf(partition, name) })
}

/** Encodes a FetchSnapshot response's partition entry. After an error, it has no snapshot fields. */
function writeResponsePartition(
  response: core.FetchSnapshotResponse,
): FetchSnapshotResponseTopicPartition {
  const { bytes, epoch, error, leaderId, position, sizeBytes, snapshot } = response
  const piece = {
    snapshotId: writeId(snapshot),
    size: sizeBytes,
    position,
    unalignedRecords: recordsOf(bytes),
  }
  return fetchSnapshotResponseTopicPartition({
    index: METADATA_PARTITION,
    errorCode: codeOf(error),
    currentLeader: { leaderId, leaderEpoch: epoch, unknownTaggedFields: null },
    ...(error === 'NONE' ? piece : {}),
  })
}

type WireId = FetchSnapshotRequestTopicPartition['snapshotId']

function writeId({ epoch, offset: endOffset }: core.OffsetAndEpoch): WireId {
  return { endOffset, epoch, unknownTaggedFields: null }
}

function readId({ endOffset, epoch }: WireId): core.OffsetAndEpoch {
  return { offset: offset(endOffset), epoch: leaderEpoch(epoch) }
}
