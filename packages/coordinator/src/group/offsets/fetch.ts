import { ZERO_UUID, type Uuid } from '@samsa/base'
import {
  ErrorCode,
  offsetFetchResponseGroup,
  type OffsetFetchRequestGroup,
  type OffsetFetchResponseGroup,
  type OffsetFetchResponseGroupTopic,
  type OffsetFetchResponseGroupTopicPartition,
} from '@samsa/protocol'
import { isOtherTopic, type StoredOffset } from '../group-records.ts'
import { validateMemberFetch } from '../modern/validate-offsets.ts'
import type { GroupShard } from '../shard/group-shard.ts'

/** Which version of the offsets an OffsetFetch request reads. */
export interface OffsetFetchView {
  /**
   * Which version of the stored offsets to read: the committed version, or `LATEST` to include uncommitted writes.
   * With `LATEST`, the response must wait until those writes commit.
   */
  readonly epoch: number
  /** KIP-447: report offsets of open transactions as UNSTABLE_OFFSET_COMMIT. */
  readonly requireStable: boolean
}

/** Fetches the offsets of one group. An unknown group has no offsets and is not an error. */
export function fetchOffsets(
  shard: GroupShard,
  { groupId, memberId, memberEpoch, topics }: OffsetFetchRequestGroup,
  view: OffsetFetchView,
): OffsetFetchResponseGroup {
  // Validate the member against the latest group state, even if uncommitted, so that the check uses its newest
  // member epoch.
  const group = shard.exclusiveGroup(groupId)
  const errorCode = group && validateMemberFetch(group, memberId, memberEpoch)
  if (errorCode !== undefined && errorCode !== ErrorCode.NONE) {
    return offsetFetchResponseGroup({ groupId, errorCode })
  }
  if (topics === null) {
    return offsetFetchResponseGroup({ groupId, topics: allOffsets(shard, groupId, view) })
  }
  const found = topics.map(({ name, topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((partition) => {
      const stored = shard.offsets.get(groupId, name, partition, view.epoch)
      const isOther = stored !== undefined && isOtherTopic(stored.topicId, topicId)
      if (isPending(shard, groupId, name, partition, view)) return unstableResult(partition)
      return stored === undefined || isOther
        ? noOffsetResult(partition)
        : offsetResult(partition, stored)
    }),
    unknownTaggedFields: null,
  }))
  return offsetFetchResponseGroup({ groupId, topics: found })
}

function allOffsets(
  shard: GroupShard,
  groupId: string,
  view: OffsetFetchView,
): OffsetFetchResponseGroupTopic[] {
  const topics: OffsetFetchResponseGroupTopic[] = []
  let last: OffsetFetchResponseGroupTopic | undefined
  // Comparing with the previous topic is enough to group the offsets, because all offsets of one topic come
  // consecutively.
  for (const { topic, partition, stored } of shard.offsets.entries(groupId, view.epoch)) {
    if (last?.name !== topic) {
      last = { name: topic, topicId: ZERO_UUID, partitions: [], unknownTaggedFields: null }
      topics.push(last)
    }
    last.partitions.push(
      isPending(shard, groupId, topic, partition, view)
        ? unstableResult(partition)
        : offsetResult(partition, stored),
    )
  }
  return topics
}

function isPending(
  { transactions }: GroupShard,
  groupId: string,
  topic: string,
  partition: number,
  { requireStable }: OffsetFetchView,
): boolean {
  return requireStable && transactions.isPending(groupId, topic, partition)
}

function offsetResult(
  partitionIndex: number,
  stored: StoredOffset,
): OffsetFetchResponseGroupTopicPartition {
  return {
    partitionIndex,
    committedOffset: stored.committedOffset,
    committedLeaderEpoch: stored.leaderEpoch,
    metadata: stored.metadata,
    errorCode: ErrorCode.NONE,
    unknownTaggedFields: null,
  }
}

/** The result for a partition without an offset, with an optional error code. */
export function noOffsetResult(
  partitionIndex: number,
  errorCode: number = ErrorCode.NONE,
): OffsetFetchResponseGroupTopicPartition {
  return {
    partitionIndex,
    committedOffset: -1n,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode,
    unknownTaggedFields: null,
  }
}

function unstableResult(partitionIndex: number): OffsetFetchResponseGroupTopicPartition {
  return noOffsetResult(partitionIndex, ErrorCode.UNSTABLE_OFFSET_COMMIT)
}

/** The result for a topic whose partitions all have no offset and the same error code. */
export function offsetFetchTopicError(
  name: string,
  topicId: Uuid,
  partitionIndexes: readonly number[],
  errorCode: number,
): OffsetFetchResponseGroupTopic {
  return {
    name,
    topicId,
    partitions: partitionIndexes.map((partition) => noOffsetResult(partition, errorCode)),
    unknownTaggedFields: null,
  }
}
