import type { LeaderEpoch, NodeId, Uuid } from '@samsa/base'
import {
  type AlterPartitionRequest,
  alterPartitionRequest,
  type AlterPartitionRequestTopicPartition,
  alterPartitionRequestTopicPartition,
  type AlterPartitionResponse,
} from '@samsa/protocol'
import { UNKNOWN_BROKER_EPOCH } from '../partition/role/follower-progress.ts'
import { followerIn, type InSyncProposal, type Leading } from '../partition/role/role.ts'
import type { ProposalResult } from './proposals.ts'

/** An ISR change that a partition's leader proposes. */
export interface ProposedChange {
  readonly topicId: Uuid
  readonly partition: number
  readonly role: Leading
  readonly proposal: InSyncProposal
}

/** Builds an AlterPartition request (v3 and later), which lists every ISR member with its broker epoch. */
export function buildAlterPartitionRequest(
  brokerId: NodeId,
  brokerEpoch: number,
  changes: readonly ProposedChange[],
): AlterPartitionRequest {
  const byTopic = Map.groupBy(changes, ({ topicId }) => topicId)
  const epochIn = (proposal: InSyncProposal, id: NodeId): number =>
    id === brokerId ? brokerEpoch : (followerIn(proposal, id)?.brokerEpoch ?? UNKNOWN_BROKER_EPOCH)
  const changeOf = (change: ProposedChange): AlterPartitionRequestTopicPartition => {
    const { partition: partitionIndex, role, proposal } = change
    return alterPartitionRequestTopicPartition({
      partitionIndex,
      leaderEpoch: role.epoch,
      partitionEpoch: role.partitionEpoch,
      newIsrWithEpochs: proposal.inSync.map((id) => ({
        brokerId: id,
        brokerEpoch: epochIn(proposal, id),
        unknownTaggedFields: null,
      })),
    })
  }
  const topics = [...byTopic].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(changeOf),
    unknownTaggedFields: null,
  }))
  return alterPartitionRequest({ brokerId, brokerEpoch, topics })
}

/**
 * Indexes an AlterPartition response. The returned function gives a partition's result, or undefined if it has
 * none.
 */
export function indexResults(
  response: AlterPartitionResponse,
): (topicId: Uuid, partition: number) => ProposalResult | undefined {
  const results = new Map<string, ProposalResult>()
  for (const { topicId, partitions } of response.topics) {
    for (const { partitionIndex, errorCode, leaderEpoch, partitionEpoch, isr } of partitions) {
      results.set(`${topicId} ${partitionIndex}`, {
        errorCode,
        leaderEpoch: leaderEpoch as LeaderEpoch,
        partitionEpoch,
        inSync: isr as NodeId[],
      })
    }
  }
  return (topicId, partition) => results.get(`${topicId} ${partition}`)
}
