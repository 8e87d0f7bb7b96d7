import {
  type GroupCoordinatorKey,
  shareGroupCurrentMemberAssignmentValue,
  shareGroupMemberMetadataValue,
  shareGroupMetadataValue,
  shareGroupStatePartitionMetadataValue,
  shareGroupStatePartitionMetadataValueTopicInfo,
  type ShareGroupStatePartitionMetadataValueTopicPartitionsInfo,
  shareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMetadataValue,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import type { GroupRecord } from '../group-records.ts'
import {
  type Assignment,
  NO_PARTITIONS,
  toAssignment,
  toTopicPartitions,
} from '../modern/assignment.ts'
import { LEAVE_EPOCH, sortTopics } from '../modern/member.ts'
import { decodeGroupValue, ModernRecords } from '../modern/records.ts'
import type { ShareAssignment, ShareGroup, ShareMemberMetadata } from './share-group.ts'
import { NO_STATE_PARTITIONS, type StatePartitions, type StateTopics } from './state-partitions.ts'

const MEMBER_KEY = 10
export const SHARE_GROUP_KEY = 11
const ASSIGNMENT_EPOCH_KEY = 12
const TARGET_KEY = 13
const CURRENT_KEY = 14
const STATE_PARTITIONS_KEY = 15

/** The stored code of the only state that a member of a share group has. */
const STABLE = 0

export type ShareGroupKey = Extract<
  GroupCoordinatorKey,
  { readonly type: 10 | 11 | 12 | 13 | 14 | 15 }
>

export function isShareGroupKey(key: GroupCoordinatorKey): key is ShareGroupKey {
  return key.type >= MEMBER_KEY && key.type <= STATE_PARTITIONS_KEY
}

/** Encodes the records of one share group. */
export class ShareRecords extends ModernRecords<Assignment> {
  groupEpoch(epoch: number, metadataHash: bigint): CoordinatorRecord {
    return this.encode(SHARE_GROUP_KEY, {}, shareGroupMetadataValue({ epoch, metadataHash }))
  }

  assignmentEpoch(assignmentEpoch: number, assignmentTimestamp: number): CoordinatorRecord {
    const value = { assignmentEpoch, assignmentTimestamp }
    return this.encode(ASSIGNMENT_EPOCH_KEY, {}, shareGroupTargetAssignmentMetadataValue(value))
  }

  member(
    memberId: string,
    { rackId, clientId, clientHost, topics }: ShareMemberMetadata,
  ): CoordinatorRecord {
    const value = { rackId, clientId, clientHost, subscribedTopicNames: [...topics] }
    return this.encode(MEMBER_KEY, { memberId }, shareGroupMemberMetadataValue(value))
  }

  target(memberId: string, target: Assignment): CoordinatorRecord {
    const value = { topicPartitions: toTopicPartitions(target) }
    return this.encode(TARGET_KEY, { memberId }, shareGroupTargetAssignmentMemberValue(value))
  }

  current(memberId: string, current: ShareAssignment): CoordinatorRecord {
    const value = shareGroupCurrentMemberAssignmentValue({
      memberEpoch: current.epoch,
      previousMemberEpoch: current.previousEpoch,
      state: STABLE,
      assignedPartitions: toTopicPartitions(current.assigned),
    })
    return this.encode(CURRENT_KEY, { memberId }, value)
  }

  statePartitions(statePartitions: StatePartitions): GroupRecord {
    const { initializing, initialized, deleting } = statePartitions
    const value = shareGroupStatePartitionMetadataValue({
      initializingTopics: encodeTopics(initializing),
      initializedTopics: encodeTopics(initialized),
      deletingTopics: Array.from(deleting, ([topicId, topicName]) =>
        shareGroupStatePartitionMetadataValueTopicInfo({ topicId, topicName }),
      ),
    })
    return { ...this.encode(STATE_PARTITIONS_KEY, {}, value), statePartitions }
  }

  /** Returns the tombstones that delete a member. Apache Kafka cannot load the log if they come in another order. */
  memberTombstones(memberId: string): CoordinatorRecord[] {
    const types = [CURRENT_KEY, TARGET_KEY, MEMBER_KEY] as const
    return types.map((type) => this.encode(type, { memberId }, null))
  }

  /** Returns the tombstones that delete an empty group. Replaying the last one removes the group. */
  groupTombstones(): CoordinatorRecord[] {
    const types = [ASSIGNMENT_EPOCH_KEY, STATE_PARTITIONS_KEY, SHARE_GROUP_KEY] as const
    return types.map((type) => this.encode(type, {}, null))
  }
}

/** Applies a record to its group. The tombstone of the group epoch removes the group, and is left to the caller. */
export function replayShareRecord(
  group: ShareGroup,
  key: ShareGroupKey,
  { value, statePartitions }: GroupRecord,
): void {
  if (value === null) return replayTombstone(group, key)
  switch (key.type) {
    case SHARE_GROUP_KEY: {
      const { epoch, metadataHash } = decodeGroupValue(key.type, value)
      return group.changeEpochs({ groupEpoch: epoch, metadataHash })
    }
    case ASSIGNMENT_EPOCH_KEY: {
      const { assignmentEpoch, assignmentTimestamp } = decodeGroupValue(key.type, value)
      return group.changeEpochs({ assignmentEpoch, assignedMs: assignmentTimestamp })
    }
    case MEMBER_KEY: {
      const { rackId, clientId, clientHost, subscribedTopicNames } = decodeGroupValue(
        key.type,
        value,
      )
      const topics = sortTopics(subscribedTopicNames)
      return group.setMetadata(key.message.memberId, { rackId, clientId, clientHost, topics })
    }
    case TARGET_KEY: {
      const { topicPartitions } = decodeGroupValue(key.type, value)
      return group.targets.set(key.message.memberId, toAssignment(topicPartitions))
    }
    case CURRENT_KEY: {
      const stored = decodeGroupValue(key.type, value)
      return group.setCurrent(key.message.memberId, {
        epoch: stored.memberEpoch,
        previousEpoch: stored.previousMemberEpoch,
        assigned: toAssignment(stored.assignedPartitions),
      })
    }
    case STATE_PARTITIONS_KEY: {
      if (statePartitions !== undefined) return group.statePartitions.set(statePartitions)
      const stored = decodeGroupValue(key.type, value)
      return group.statePartitions.set({
        initializing: decodeTopics(stored.initializingTopics),
        initialized: decodeTopics(stored.initializedTopics),
        deleting: new Map(
          stored.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName]),
        ),
      })
    }
  }
}

function replayTombstone(group: ShareGroup, key: ShareGroupKey): void {
  if (key.type === MEMBER_KEY) group.removeMember(key.message.memberId)
  else if (key.type === TARGET_KEY) group.targets.delete(key.message.memberId)
  else if (key.type === STATE_PARTITIONS_KEY) group.statePartitions.set(NO_STATE_PARTITIONS)
  else if (key.type === ASSIGNMENT_EPOCH_KEY) {
    group.changeEpochs({ assignmentEpoch: -1, assignedMs: 0 })
  } else if (key.type === CURRENT_KEY && group.members.has(key.message.memberId)) {
    const left = { epoch: LEAVE_EPOCH, previousEpoch: LEAVE_EPOCH, assigned: NO_PARTITIONS }
    group.setCurrent(key.message.memberId, left)
  }
}

function encodeTopics(
  topics: StateTopics,
): ShareGroupStatePartitionMetadataValueTopicPartitionsInfo[] {
  return Array.from(topics, ([topicId, { name, partitions }]) => ({
    topicId,
    topicName: name,
    partitions: [...partitions],
    unknownTaggedFields: null,
  }))
}

function decodeTopics(
  topics: readonly ShareGroupStatePartitionMetadataValueTopicPartitionsInfo[],
): StateTopics {
  return new Map(
    topics
      .filter(({ partitions }) => partitions.length > 0)
      .map(({ topicId, topicName, partitions }) => [
        topicId,
        { name: topicName, partitions: new Set(partitions) },
      ]),
  )
}
