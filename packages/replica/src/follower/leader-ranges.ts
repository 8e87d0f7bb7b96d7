import { type NodeId, offset, partitionName } from '@samsa/base'
import type { ClientConnection } from '@samsa/client/connection'
import {
  ErrorCode,
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestTopic,
  type ListOffsetsRequestTopic,
  listOffsetsRequestTopicPartition,
  type ListOffsetsResponseTopicPartition,
} from '@samsa/protocol'
import type { PartitionFetcher } from './partition-fetcher.ts'

const LATEST = -1n
export const EARLIEST = -2n

/**
 * Requests the log start and end offsets of the given partitions from their leader, and passes each result to that
 * partition's fetcher. Rejects with `ClientError`.
 */
export async function requestLeaderRanges(
  connection: ClientConnection,
  nodeId: NodeId,
  replications: readonly PartitionFetcher[],
): Promise<void> {
  const requestAt = (timestamp: bigint): Promise<OffsetsByName> =>
    listOffsets(connection, nodeId, replications, timestamp)
  // Request the leader's end offset before its start offset. Within one leader epoch, its log can only grow between
  // the two requests.
  const [ends, starts] = await Promise.all([requestAt(LATEST), requestAt(EARLIEST)])
  for (const replication of replications) {
    const end = ends.get(replication.name)
    const start = starts.get(replication.name)
    const errorCode = end?.errorCode || start?.errorCode
    if (end === undefined || start === undefined || errorCode !== ErrorCode.NONE) {
      replication.onLeaderRangeError(errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)
    } else {
      const [startOffset, endOffset] = [offset(start.offset), offset(end.offset)]
      replication.onLeaderRange({ startOffset, endOffset })
    }
  }
}

type OffsetsByName = ReadonlyMap<string, ListOffsetsResponseTopicPartition>

export async function listOffsets(
  connection: ClientConnection,
  nodeId: NodeId,
  replications: readonly PartitionFetcher[],
  timestamp: bigint,
): Promise<OffsetsByName> {
  const topics = new Map<string, ListOffsetsRequestTopic>()
  for (const { index, leaderEpoch, partition } of replications) {
    const name = partition.topic
    let topic = topics.get(name)
    if (topic === undefined) topics.set(name, (topic = listOffsetsRequestTopic({ name })))
    topic.partitions.push(
      listOffsetsRequestTopicPartition({
        partitionIndex: index,
        currentLeaderEpoch: leaderEpoch,
        timestamp,
      }),
    )
  }
  const request = listOffsetsRequest({ replicaId: nodeId, topics: [...topics.values()] })
  const version = connection.versionOf(listOffsetsApi)
  const response = await connection.send(listOffsetsApi, version, request)
  const found = new Map<string, ListOffsetsResponseTopicPartition>()
  for (const { name, partitions } of response.topics) {
    for (const one of partitions) found.set(partitionName(name, one.partitionIndex), one)
  }
  return found
}
