import type { NodeId } from '@samsa/base'
import {
  ErrorCode,
  isInternalTopic,
  metadataResponseTopic,
  type MetadataResponseTopic,
  type MetadataResponseTopicPartition,
  metadataResponseTopicPartition,
} from '@samsa/protocol'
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
 * The leader id reported to clients; −1 if the leader lacks the client's listener. Metadata and
 * DescribeTopicPartitions must agree, because clients use either. A leader that is still opening the log is reported
 * too, because some clients, such as kafka-go, connect to the first leader id they see, even if it is −1.
 */
export function reportedLeader({ leader }: PartitionImage, view: ListenerView): number {
  return view.hasListener(leader) ? leader : -1
}

/** Builds a topic's entry in a Metadata response. */
export function topicMetadata(
  topic: TopicImage,
  view: ListenerView,
  flavor: MetadataFlavor,
): MetadataResponseTopic {
  const { name, id, partitions } = topic
  return metadataResponseTopic({
    name,
    topicId: id,
    isInternal: isInternalTopic(name),
    partitions: partitions.map((partition, index) =>
      partitionMetadata(partition, index, view, flavor),
    ),
  })
}

function partitionMetadata(
  partition: PartitionImage,
  partitionIndex: number,
  view: ListenerView,
  flavor: MetadataFlavor,
): MetadataResponseTopicPartition {
  const { leader, replicas, isr } = partition
  const hidden = (ids: readonly NodeId[]): readonly NodeId[] =>
    flavor.hidesUnavailable ? ids.filter((id) => view.isAlive(id)) : ids
  const [shownReplicas, shownIsr] = [hidden(replicas), hidden(isr)]
  const leaderId = reportedLeader(partition, view)
  const isLeaderKnown = leaderId >= 0
  const isComplete = shownReplicas.length === replicas.length && shownIsr.length === isr.length
  return metadataResponseTopicPartition({
    errorCode: errorOf(isLeaderKnown, isComplete, view.isRegistered(leader), flavor),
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
