import type { NodeId, Uuid } from '@samsa/base'
import type { PartitionAssignments, AssignedPartition } from '@samsa/log'
import type { MetadataImage, PartitionImage, TopicImage } from './image.ts'

/** A node's partitions, grouped by the log directory that the metadata assigns them to. */
export type PartitionsByDirectory = ReadonlyMap<
  Uuid,
  readonly { readonly topic: string; readonly partition: number }[]
>

export function partitionsByDirectory(image: MetadataImage, nodeId: NodeId): PartitionsByDirectory {
  return Map.groupBy(placedOn(image, nodeId), ({ directoryId }) => directoryId)
}

function* placedOn({ topics }: MetadataImage, nodeId: NodeId): Generator<AssignedPartition> {
  for (const topic of topics.ascending('')) {
    for (const partition of topic.partitions.keys()) {
      const placed = placeOf(topic, partition, nodeId)
      if (placed !== undefined) yield placed
    }
  }
}

/** The directory assignments of a node's partitions according to one metadata image. */
export class PlacedPartitions implements PartitionAssignments {
  readonly missing: ReadonlyMap<Uuid, string>
  readonly dropped: ReadonlyMap<Uuid, string>
  readonly #image: MetadataImage
  readonly #nodeId: NodeId
  readonly #known: ReadonlySet<Uuid>

  constructor(
    image: MetadataImage,
    nodeId: NodeId,
    known: Iterable<Uuid>,
    { missing, dropped }: Pick<PartitionAssignments, 'missing' | 'dropped'>,
  ) {
    this.#image = image
    this.#nodeId = nodeId
    this.#known = new Set([...known, ...(image.cluster.brokers.get(nodeId)?.directories ?? [])])
    this.missing = missing
    this.dropped = dropped
  }

  all(): Iterable<AssignedPartition> {
    return placedOn(this.#image, this.#nodeId)
  }

  byName(name: string, partition: number): AssignedPartition | undefined {
    return placeOf(this.#image.topics.byName(name), partition, this.#nodeId)
  }

  /**
   * Whether a log directory ID belongs to this broker. Before `metadata.version` 3.7, brokers registered no
   * directories, so for such a broker every ID counts as known.
   */
  knows(directoryId: Uuid): boolean {
    const broker = this.#image.cluster.brokers.get(this.#nodeId)
    return this.#known.has(directoryId) || broker?.directories.length === 0
  }
}

/**
 * Whether this node must fetch the partition from other replicas before it can lead. That is so if the ISR is not
 * empty and this node is in neither the ISR nor the ELR.
 */
export function isHeldByOthers(partition: PartitionImage, nodeId: NodeId): boolean {
  const { eligibleLeaderReplicas, isr } = partition
  return isr.length > 0 && !isr.includes(nodeId) && !eligibleLeaderReplicas.includes(nodeId)
}

function placeOf(
  topic: TopicImage | undefined,
  index: number,
  nodeId: NodeId,
): AssignedPartition | undefined {
  const partition = topic?.partitions[index]
  const directoryId = partition?.directories[partition.replicas.indexOf(nodeId)]
  if (topic === undefined || directoryId === undefined) return undefined
  const { addingReplicas, replicas } = partition!
  return {
    topic: topic.name,
    topicId: topic.id,
    partition: index,
    directoryId,
    isHeldElsewhere: isHeldByOthers(partition!, nodeId),
    isOnlyReplica: replicas.every((id) => id === nodeId || addingReplicas.includes(id)),
  }
}
