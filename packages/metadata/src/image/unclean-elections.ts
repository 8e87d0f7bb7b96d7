import type { NodeId, Uuid } from '@samsa/base'
import {
  type PartitionChangeRecord,
  partitionChangeRecordSchema,
  type RemoveTopicRecord,
  removeTopicRecordSchema,
} from '@samsa/protocol'
import type { MetadataRecord } from '@samsa/raft'

/** `leaderRecoveryState`: whether the leader may have lost records by its election. */
export const RECOVERED = 0
export const RECOVERING = 1

/**
 * The partitions that had an unclean leader election since this node was last in their ISR. The image cannot
 * answer that, because a leader reports within moments that it has recovered. So this follows the records,
 * including those that a node replays after it was down; an election inside a snapshot is not seen.
 */
export class UncleanElections {
  readonly #nodeId: NodeId
  readonly #byTopic: Map<Uuid, Set<number>>

  constructor(nodeId: NodeId) {
    this.#nodeId = nodeId
    this.#byTopic = new Map()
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
    const partitions = this.#byTopic.get(topicId)
    if (leaderRecoveryState === RECOVERING) {
      this.#byTopic.set(topicId, (partitions ?? new Set<number>()).add(partitionId))
    } else if (isr?.includes(this.#nodeId) === true) partitions?.delete(partitionId)
  }
}
