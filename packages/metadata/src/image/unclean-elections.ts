import type { NodeId, Uuid } from '@samsa/base'
import {
  type PartitionChangeRecord,
  partitionChangeRecordSchema,
  type RemoveTopicRecord,
  removeTopicRecordSchema,
} from '@samsa/protocol'
import type { MetadataRecord } from '@samsa/raft'
import type { MetadataImage } from './image.ts'

/** Values of `leaderRecoveryState`. RECOVERING means that the leader was elected uncleanly and may lack records. */
export const RECOVERED = 0
export const RECOVERING = 1

/**
 * Tracks the partitions that may have had an unclean leader election since this node was last in their ISR. The
 * metadata image shows such an election only for moments, until the new leader reports that it has recovered. So
 * this class watches the individual metadata records, including those replayed after a restart.
 */
export class UncleanElections {
  readonly #nodeId: NodeId
  readonly #byTopic = new Map<Uuid, Set<number>>()

  constructor(nodeId: NodeId) {
    this.#nodeId = nodeId
  }

  has(topicId: Uuid, partition: number): boolean {
    return this.#byTopic.get(topicId)?.has(partition) === true
  }

  replay({ type, message }: MetadataRecord): void {
    if (type === removeTopicRecordSchema.type) {
      this.#byTopic.delete((message as RemoveTopicRecord).topicId)
    }
    if (type !== partitionChangeRecordSchema.type) return
    const { topicId, partitionId, isr, leaderRecoveryState } = message as PartitionChangeRecord
    if (leaderRecoveryState === RECOVERING) this.#add(topicId, partitionId)
    else if (isr?.includes(this.#nodeId) === true) this.#byTopic.get(topicId)?.delete(partitionId)
  }

  /**
   * A metadata snapshot does not show past leader elections. So assume an unclean one for each partition where this
   * node is in neither the ISR nor the ELR.
   */
  loadSnapshot({ topics }: MetadataImage): void {
    this.#byTopic.clear()
    for (const { id, partitions } of topics.values()) {
      for (const [index, { replicas, isr, eligibleLeaderReplicas }] of partitions.entries()) {
        const isTrusted =
          isr.includes(this.#nodeId) || eligibleLeaderReplicas.includes(this.#nodeId)
        if (replicas.includes(this.#nodeId) && !isTrusted) this.#add(id, index)
      }
    }
  }

  #add(topicId: Uuid, partition: number): void {
    this.#byTopic.set(topicId, (this.#byTopic.get(topicId) ?? new Set<number>()).add(partition))
  }
}
