import type { NodeId } from '@samsa/base'
import {
  ErrorCode,
  isInternalTopic,
  metadataResponseTopic,
  type MetadataResponseTopic,
  type MetadataResponseTopicPartition,
  metadataResponseTopicPartition,
} from '@samsa/protocol'
import type { HostedTopic } from '@samsa/replica'
import type { PartitionImage, TopicImage } from '@samsa/metadata'
import type { ListenerView } from './listener-view.ts'

/** Version-dependent behavior of the Metadata response. */
export interface MetadataFlavor {
  /**
   * Whether replicas on offline brokers are omitted and their partition gets REPLICA_NOT_AVAILABLE, as in Metadata
   * v0.
   */
  readonly hidesUnavailable: boolean
  /**
   * Whether a partition whose leader lacks the client's listener gets LISTENER_NOT_FOUND (v6+) instead of
   * LEADER_NOT_AVAILABLE.
   */
  readonly namesMissingListener: boolean
}

/** Shares the metadata image's arrays without copying. This is safe because responses are never modified. */
const shared = (ids: readonly NodeId[]): number[] => ids as readonly number[] as number[]

/**
 * The leader id reported to clients; −1 if the leader lacks the client's listener, or is this node and is still
 * opening the log. Metadata and DescribeTopicPartitions must agree, because clients use either.
 */
export function reportedLeader(
  { leader }: PartitionImage,
  view: ListenerView,
  isOpening: boolean,
): number {
  return view.hasListener(leader) && !isOpening ? leader : -1
}

/** Builds a topic's entry in a Metadata response. `hosted` holds the topic's replicas on this node. */
export function topicMetadata(
  topic: TopicImage,
  view: ListenerView,
  flavor: MetadataFlavor,
  hosted: HostedTopic | undefined,
): MetadataResponseTopic {
  const { name, id, partitions } = topic
  return metadataResponseTopic({
    name,
    topicId: id,
    isInternal: isInternalTopic(name),
    partitions: partitions.map((partition, index) =>
      partitionMetadata(partition, index, view, flavor, hosted?.isOpening(index) === true),
    ),
  })
}

function partitionMetadata(
  partition: PartitionImage,
  partitionIndex: number,
  view: ListenerView,
  flavor: MetadataFlavor,
  isOpening: boolean,
): MetadataResponseTopicPartition {
  const { leader, replicas, isr } = partition
  const hidden = (ids: readonly NodeId[]): readonly NodeId[] =>
    flavor.hidesUnavailable ? ids.filter((id) => view.isAlive(id)) : ids
  const [shownReplicas, shownIsr] = [hidden(replicas), hidden(isr)]
  const leaderId = reportedLeader(partition, view, isOpening)
  const isLeaderKnown = leaderId >= 0
  const isComplete = shownReplicas.length === replicas.length && shownIsr.length === isr.length
  return metadataResponseTopicPartition({
    errorCode: isOpening
      ? ErrorCode.LEADER_NOT_AVAILABLE
      : errorOf(isLeaderKnown, isComplete, view.isRegistered(leader), flavor),
    partitionIndex,
    leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: shared(shownReplicas),
    isrNodes: shared(shownIsr),
    offlineReplicas: shared(view.offlineReplicas(partition)),
  })
}

function errorOf(
  isLeaderKnown: boolean,
  isComplete: boolean,
  isLeaderRegistered: boolean,
  flavor: MetadataFlavor,
): number {
  if (isLeaderKnown) return isComplete ? ErrorCode.NONE : ErrorCode.REPLICA_NOT_AVAILABLE
  return isLeaderRegistered && flavor.namesMissingListener
    ? ErrorCode.LISTENER_NOT_FOUND
    : ErrorCode.LEADER_NOT_AVAILABLE
}
