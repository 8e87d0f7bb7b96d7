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
import { partitionRules, type PartitionRulesLookup } from '../partition-rules.ts'

/** A broker's replica and the log directory that stores it. */
export interface DirectoryAssignment {
  readonly topicId: Uuid
  readonly partition: number
  readonly directoryId: Uuid
}

/**
 * Records which log directories hold a broker's replicas (KIP-858), after the broker has placed or moved them. A
 * replica in a failed directory leaves the ISR and loses leadership. A replica that has moved to an online
 * directory can lead its leaderless partition again.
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
      const assigner = new DirectoryAssigner(image, context, brokerId)
      for (const assignment of assignments) assigner.add(assignment)
      return { records: assigner.records, response: undefined, isAtomic: false }
    },
  }
}

/** Handles an AssignReplicasToDirs request like `assignDirectories`, with a result per replica. */
export function assignReplicasToDirs(
  request: AssignReplicasToDirsRequest,
): ControllerOperation<AssignReplicasToDirsResponse> {
  const brokerId = nodeId(request.brokerId)
  return {
    name: 'assignReplicasToDirs',
    decide(image, context) {
      const errorCode = validateRequest(image, request)
      if (errorCode !== ErrorCode.NONE) {
        return { records: [], response: assignReplicasToDirsResponse({ errorCode }) }
      }
      const assigner = new DirectoryAssigner(image, context, brokerId)
      const directories = request.directories.map(({ id, topics }) =>
        assignReplicasToDirsResponseDirectory({
          id,
          topics: topics.map(({ topicId, partitions }) =>
            assignReplicasToDirsResponseDirectoryTopic({
              topicId,
              partitions: partitions.map(({ partitionIndex: partition }) =>
                assignReplicasToDirsResponseDirectoryTopicPartition({
                  partitionIndex: partition,
                  errorCode: assigner.add({ topicId, partition, directoryId: id }),
                }),
              ),
            }),
          ),
        }),
      )
      const response = assignReplicasToDirsResponse({ directories })
      return { records: assigner.records, response, isAtomic: false }
    },
  }
}

function validateRequest(
  { cluster, features }: MetadataImage,
  { brokerId, brokerEpoch }: AssignReplicasToDirsRequest,
): number {
  if (!hasDirectoryAssignment(features.metadataVersion)) return ErrorCode.UNSUPPORTED_VERSION
  const isCurrent = cluster.brokers.get(nodeId(brokerId))?.epoch === brokerEpoch
  return isCurrent ? ErrorCode.NONE : ErrorCode.STALE_BROKER_EPOCH
}

/** Collects the partition change records for one broker's directory assignments. */
class DirectoryAssigner {
  readonly records: MetadataRecord[] = []
  readonly #image: MetadataImage
  readonly #brokerId: NodeId
  readonly #rulesFor: PartitionRulesLookup

  constructor(image: MetadataImage, context: DecisionContext, brokerId: NodeId) {
    this.#image = image
    this.#brokerId = brokerId
    this.#rulesFor = partitionRules(image, context)
  }

  /** Assigns one replica to a log directory. Returns an error code if the broker has no such replica. */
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
      ...this.#rulesFor(topic, partitionId, moved),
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
   * Whether the replica's log directory was lost while other replicas have the committed records. If so, the broker
   * may have recreated the replica empty, so the replica must leave the ELR even after a clean shutdown.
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
