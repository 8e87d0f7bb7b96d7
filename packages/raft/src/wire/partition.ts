import { type NodeId, nodeId, type Uuid } from '@samsa/base'
import { CLUSTER_METADATA, ErrorCode, type UnknownTaggedField } from '@samsa/protocol'
import type { ReplicaKey } from '../core/index.ts'
import type { WireContext } from './wire-api.ts'

/** A topic entry as it appears in most KRaft requests and responses. */
export interface Topic<Partition> {
  topicName: string
  partitions: Partition[]
  unknownTaggedFields: UnknownTaggedField[] | null
}

/**
 * Maximum response size, except for a single larger batch. Equals Kafka's default
 * `controller.quorum.fetch.max.bytes`.
 */
const RESPONSE_BYTES_MAX = 1_048_576

/** Limits the response size that a Fetch or FetchSnapshot request asks for. */
export function responseBytesMax(wanted: number): number {
  return Math.min(Math.max(wanted, 0), RESPONSE_BYTES_MAX)
}

/** The metadata log has a single partition. */
export const METADATA_PARTITION = 0

export function metadataTopics<Partition>(partition: Partition): Topic<Partition>[] {
  return [{ topicName: CLUSTER_METADATA, partitions: [partition], unknownTaggedFields: null }]
}

/** Returns the metadata log's partition entry; undefined unless it is the message's only entry. */
export function metadataPartitionOf<Partition extends { readonly partitionIndex: number }>(
  topics: readonly Topic<Partition>[],
): Partition | undefined {
  const [topic] = topics
  if (topics.length !== 1 || topic?.topicName !== CLUSTER_METADATA) return undefined
  const [partition] = topic.partitions
  const isOnly = topic.partitions.length === 1 && partition?.partitionIndex === METADATA_PARTITION
  return isOnly ? partition : undefined
}

/** Returns an error code if the request is for another cluster or is not solely for the metadata log. */
export function validateTarget(
  clusterId: string | null,
  partition: object | undefined,
  context: WireContext,
): number {
  if (!isOfCluster(clusterId, context)) return ErrorCode.INCONSISTENT_CLUSTER_ID
  return partition === undefined ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE
}

/** Whether a request is meant for this cluster. A request without a cluster ID matches any cluster. */
export function isOfCluster(requested: string | null, { clusterId }: WireContext): boolean {
  return requested === null || requested === clusterId
}

/** Returns the ID and directory ID of the voter that a request is addressed to; null if it names none. */
export function voterKeyOf(id: number, directoryId: Uuid): ReplicaKey | null {
  return id < 0 ? null : keyOf(id, directoryId)
}

export function keyOf(id: number, directoryId: Uuid): { id: NodeId; directoryId: Uuid } {
  return { id: nodeId(id), directoryId }
}
