import { NO_NODE_ID } from '@samsa/base'
import type {
  MetadataDelta,
  MetadataImage,
  MetadataPublisher,
  PartitionImage,
} from '@samsa/metadata'

/** What a controller counts over all partitions of the cluster, kept as metadata changes. */
export class ControllerTotals implements MetadataPublisher {
  readonly name = 'controller totals'
  partitions: number
  /** Without a leader. */
  offlinePartitions: number
  /** With a leader, and fewer replicas in sync than they have, not counting those that are being added. */
  underReplicatedPartitions: number
  /** Led by another replica than the first. */
  imbalancedPartitions: number
  /** Leaders that were not in sync, and may have lost records. */
  uncleanElections: number
  /** Leaders that were not in sync, and have all records (KIP-966). */
  eligibleElections: number

  constructor() {
    this.partitions = 0
    this.offlinePartitions = 0
    this.underReplicatedPartitions = 0
    this.imbalancedPartitions = 0
    this.uncleanElections = 0
    this.eligibleElections = 0
  }

  publish({ before, topics }: MetadataDelta, _image: MetadataImage): void {
    for (const { id } of topics.deleted) {
      for (const partition of before.topics.byId(id)?.partitions ?? []) this.#add(partition, -1)
    }
    for (const { partitions, topic } of topics.changed) {
      const known = before.topics.byId(topic.id)?.partitions
      for (const index of partitions) {
        const [was, is] = [known?.[index], topic.partitions[index]!]
        if (was !== undefined) this.#replace(was, is)
        this.#add(is, 1)
      }
    }
  }

  #replace(was: PartitionImage, { leader }: PartitionImage): void {
    this.#add(was, -1)
    if (leader === was.leader || leader === NO_NODE_ID || was.isr.includes(leader)) return
    if (was.eligibleLeaderReplicas.includes(leader)) this.eligibleElections++
    else this.uncleanElections++
  }

  #add({ addingReplicas, isr, leader, replicas }: PartitionImage, sign: 1 | -1): void {
    this.partitions += sign
    if (leader === NO_NODE_ID) this.offlinePartitions += sign
    else if (isr.length < replicas.length - addingReplicas.length)
      this.underReplicatedPartitions += sign
    if (leader !== replicas[0]) this.imbalancedPartitions += sign
  }
}
