import { type NodeId, type Uuid } from '@samsa/base'
import { partitionRecord, partitionRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { directoryForNewReplica } from '../../image/directory-ids.ts'
import type { ClusterImage, MetadataImage } from '../../image/image.ts'
import { hasDirectoryAssignment, partitionRecordVersion } from '../../image/metadata-version.ts'

/**
 * An active broker is registered, unfenced and not in controlled shutdown. Only active brokers may join an ISR or
 * lead.
 */
export function isActive(cluster: ClusterImage, id: NodeId): boolean {
  const broker = cluster.brokers.get(id)
  return broker !== undefined && !broker.isFenced && !broker.inControlledShutdown
}

/** Builds a new partition's record. The ISR is its active replicas, and the first of them is the leader. */
export function newPartitionRecord(
  image: MetadataImage,
  topicId: Uuid,
  partition: number,
  replicas: readonly NodeId[],
): MetadataRecord {
  const { cluster, features } = image
  const level = features.metadataVersion
  const isr = replicas.filter((id) => isActive(cluster, id))
  const directories = hasDirectoryAssignment(level)
    ? replicas.map((id) => directoryForNewReplica(cluster.brokers.get(id)))
    : []
  return metadataRecord(
    partitionRecordSchema,
    partitionRecord({
      partitionId: partition,
      topicId,
      replicas: [...replicas],
      isr,
      leader: isr[0]!,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories,
    }),
    partitionRecordVersion(level),
  )
}
