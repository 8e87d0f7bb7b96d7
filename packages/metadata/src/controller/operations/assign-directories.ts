import { type NodeId, nodeId, type Uuid } from '@samsa/base'
import {
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsResponse,
  assignReplicasToDirsResponse,
  assignReplicasToDirsResponseDirectory,
  assignReplicasToDirsResponseDirectoryTopic,
  assignReplicasToDirsResponseDirectoryTopicPartition,
  ErrorCode,
} from '@samsa/protocol'
import { isDirectoryOnline, isReplicaOnDisk } from '../../image/directory-ids.ts'
import type { MetadataImage, PartitionImage } from '../../image/image.ts'
import { hasDirectoryAssignment } from '../../image/metadata-version.ts'
import type { ControllerOperation, DecisionContext, MetadataRecord } from '../controller.ts'
import { partitionChange } from '../partition-change.ts'
import { partitionRules, type RuledPartition } from '../partition-rules.ts'

/** A replica of a broker, and the log directory that it lies in. */
export interface DirectoryAssignment {
  readonly topicId: Uuid
  readonly partition: number
  readonly directoryId: Uuid
}

/**
 * A broker says where its replicas lie (KIP-858): it may have chosen the directory itself, or moved them.
 * A replica in a directory that is lost leaves the ISR and leads nothing; where a partition has no leader
 * for that reason, a replica that has moved elsewhere can lead it again.
 */
export function assignDirectories(
  brokerId: NodeId,
  assignments: readonly DirectoryAssignment[],
): ControllerOperation<void> {
  return {
    name: 'assignDirectories',
    decide(image, context) {
      if (!hasDirectoryAssignment(image.features.metadataVersion)) {
        return { records: [], response: undefined }
      }
      const assigning = new Assigning(image, context, brokerId)
      for (const assignment of assignments) assigning.add(assignment)
      return { records: assigning.records, response: undefined, isAtomic: false }
    },
  }
}

/** The same as a request that others send, each replica with its outcome. */
export function assignReplicasToDirs(
  request: AssignReplicasToDirsRequest,
): ControllerOperation<AssignReplicasToDirsResponse> {
  const brokerId = nodeId(request.brokerId)
  return {
    name: 'assignReplicasToDirs',
    decide(image, context) {
      const errorCode = refusalOf(image, request)
      if (errorCode !== ErrorCode.NONE) {
        return { records: [], response: assignReplicasToDirsResponse({ errorCode }) }
      }
      const assigning = new Assigning(image, context, brokerId)
      const directories = request.directories.map(({ id, topics }) =>
        assignReplicasToDirsResponseDirectory({
          id,
          topics: topics.map(({ topicId, partitions }) =>
            assignReplicasToDirsResponseDirectoryTopic({
              topicId,
              partitions: partitions.map(({ partitionIndex: partition }) =>
                assignReplicasToDirsResponseDirectoryTopicPartition({
                  partitionIndex: partition,
                  errorCode: assigning.add({ topicId, partition, directoryId: id }),
                }),
              ),
            }),
          ),
        }),
      )
      const response = assignReplicasToDirsResponse({ directories })
      return { records: assigning.records, response, isAtomic: false }
    },
  }
}

function refusalOf(
  { cluster, features }: MetadataImage,
  { brokerId, brokerEpoch }: AssignReplicasToDirsRequest,
): number {
  if (!hasDirectoryAssignment(features.metadataVersion)) return ErrorCode.UNSUPPORTED_VERSION
  const isCurrent = cluster.brokers.get(nodeId(brokerId))?.epoch === brokerEpoch
  return isCurrent ? ErrorCode.NONE : ErrorCode.STALE_BROKER_EPOCH
}

/** Gathers the changes that the assignments of one broker come to. */
class Assigning {
  readonly records: MetadataRecord[]
  readonly #image: MetadataImage
  readonly #brokerId: NodeId
  readonly #ruled: RuledPartition

  constructor(image: MetadataImage, context: DecisionContext, brokerId: NodeId) {
    this.records = []
    this.#image = image
    this.#brokerId = brokerId
    this.#ruled = partitionRules(image, context)
  }

  /** An error code where the broker has no such replica. */
  add({ topicId, partition: partitionId, directoryId }: DirectoryAssignment): number {
    const topic = this.#image.topics.byId(topicId)
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID
    const partition = topic.partitions[partitionId]
    if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const index = partition.replicas.indexOf(this.#brokerId)
    if (index < 0) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    if (partition.directories[index] === directoryId) return ErrorCode.NONE
    const targetDirectories = partition.directories.with(index, directoryId)
    const moved = { ...partition, directories: targetDirectories }
    const record = partitionChange({
      ...this.#ruled(topic, partitionId, moved),
      targetDirectories,
      uncleanReplica: this.#mayBeEmpty(partition) ? this.#brokerId : undefined,
      targetIsr: this.#isOnline(directoryId)
        ? partition.isr
        : partition.isr.filter((id) => id !== this.#brokerId),
    })
    if (record !== undefined) this.records.push(record)
    return ErrorCode.NONE
  }

  /**
   * The replica's directory was lost, and others have the committed records. The broker may have begun the
   * replica anew, so it is no eligible leader any more, however cleanly the broker had stopped.
   */
  #mayBeEmpty(partition: PartitionImage): boolean {
    if (isReplicaOnDisk(this.#image.cluster.brokers.get(this.#brokerId), partition)) return false
    return [...partition.isr, ...partition.eligibleLeaderReplicas].some(
      (id) => id !== this.#brokerId,
    )
  }

  #isOnline(directoryId: Uuid): boolean {
    const broker = this.#image.cluster.brokers.get(this.#brokerId)
    return broker === undefined || isDirectoryOnline(broker, directoryId)
  }
}
