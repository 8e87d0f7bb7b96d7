import {
  ErrorCode,
  type OffsetDeleteRequest,
  type OffsetDeleteResponse,
  offsetDeleteResponse,
} from '@samsa/protocol'
import type { CoordinatorRecord, WriteResult } from '../../runtime/operation.ts'
import { offsetTombstone } from '../group-records.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import { LATEST } from './offset-store.ts'

/**
 * Deletes offsets of topics that no group member subscribes to (KIP-496). A partition without an offset is not an
 * error. Nothing is deleted while the group has members that are not consumers, because their subscriptions are
 * unknown.
 */
export function deleteOffsets(
  shard: GroupShard,
  { groupId, topics }: OffsetDeleteRequest,
): WriteResult<OffsetDeleteResponse> {
  const groupError = validateOffsetDelete(shard, groupId)
  if (groupError !== ErrorCode.NONE) {
    return { records: [], response: offsetDeleteResponse({ errorCode: groupError }) }
  }
  const records: CoordinatorRecord[] = []
  const subscribed = shard.exclusiveGroup(groupId)?.consumedTopics()
  const results = topics.map(({ name, partitions }) => {
    const isRead = subscribed?.has(name) ?? isSubscribed(shard, groupId, name)
    const errorCode = isRead ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE
    for (const { partitionIndex } of partitions) {
      if (isRead || !hasOffset(shard, groupId, name, partitionIndex)) continue
      records.push(offsetTombstone(groupId, name, partitionIndex, shard.writer))
    }
    return {
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    }
  })
  return { records, response: offsetDeleteResponse({ topics: results }) }
}

function validateOffsetDelete(shard: GroupShard, groupId: string): number {
  const type = shard.groups.get(groupId)?.type
  if (type === undefined || type === 'share') return ErrorCode.GROUP_ID_NOT_FOUND
  const isKnown =
    shard.isEmpty(groupId) ||
    shard.exclusiveGroup(groupId) !== undefined ||
    shard.live.get(groupId)?.group.isConsumerGroup === true
  return isKnown ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP
}

function isSubscribed(shard: GroupShard, groupId: string, topic: string): boolean {
  const group = shard.live.get(groupId)?.group
  if (group === undefined) return false
  return group.topics?.has(topic) ?? group.isConsumerGroup
}

function hasOffset(
  { offsets, transactions }: GroupShard,
  groupId: string,
  topic: string,
  partition: number,
): boolean {
  return (
    offsets.get(groupId, topic, partition, LATEST) !== undefined ||
    transactions.isPending(groupId, topic, partition)
  )
}
