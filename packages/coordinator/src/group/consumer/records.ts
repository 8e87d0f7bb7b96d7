import {
  type ConsumerGroupCurrentMemberAssignmentValue,
  consumerGroupCurrentMemberAssignmentValue,
  type ConsumerGroupCurrentMemberAssignmentValueTopicPartitions,
  type ConsumerGroupMemberMetadataValue,
  consumerGroupMemberMetadataValue,
  consumerGroupMetadataValue,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetAssignmentMemberValue,
  consumerGroupTargetAssignmentMetadataValue,
  type GroupCoordinatorKey,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import { type Assignment, toAssignment, toTopicPartitions } from '../modern/assignment.ts'
import { LEAVE_EPOCH, sortTopics } from '../modern/member.ts'
import { decodeGroupValue, ModernRecords } from '../modern/records.ts'
import type { ConsumerGroup, ResolvedRegex } from './consumer-group.ts'
import {
  type CurrentAssignment,
  type EpochAssignment,
  type MemberMetadata,
  memberStates,
  NOT_ASSIGNED,
} from './member.ts'

export const GROUP_EPOCH_KEY = 3
/**
 * Key type of the partition metadata record that Kafka 4.0 wrote before the metadata hash replaced it. Samsa only
 * deletes such records.
 */
const PARTITION_METADATA_KEY = 4
const MEMBER_KEY = 5
const ASSIGNMENT_EPOCH_KEY = 6
const TARGET_KEY = 7
const CURRENT_KEY = 8
const REGEX_KEY = 16

type KeyType = 3 | 4 | 5 | 6 | 7 | 8 | 16

export type ConsumerGroupKey = Extract<GroupCoordinatorKey, { readonly type: KeyType }>

export function isConsumerGroupKey(key: GroupCoordinatorKey): key is ConsumerGroupKey {
  return (key.type >= GROUP_EPOCH_KEY && key.type <= CURRENT_KEY) || key.type === REGEX_KEY
}

/** Encodes the records of one consumer group. */
export class ConsumerRecords extends ModernRecords<Assignment> {
  groupEpoch(epoch: number, metadataHash: bigint): CoordinatorRecord {
    return this.encode(GROUP_EPOCH_KEY, {}, consumerGroupMetadataValue({ epoch, metadataHash }))
  }

  assignmentEpoch(assignmentEpoch: number, assignmentTimestamp: number): CoordinatorRecord {
    const value = { assignmentEpoch, assignmentTimestamp }
    return this.encode(ASSIGNMENT_EPOCH_KEY, {}, consumerGroupTargetAssignmentMetadataValue(value))
  }

  member(memberId: string, metadata: MemberMetadata): CoordinatorRecord {
    const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs, classic } = metadata
    const value = consumerGroupMemberMetadataValue({
      instanceId,
      rackId,
      clientId,
      clientHost,
      subscribedTopicNames: [...metadata.topics],
      subscribedTopicRegex: metadata.regex,
      rebalanceTimeoutMs,
      serverAssignor: metadata.assignor,
      classicMemberMetadata: classic && {
        sessionTimeoutMs: classic.sessionTimeoutMs,
        supportedProtocols: classic.protocols.map((each) => ({
          ...each,
          unknownTaggedFields: null,
        })),
        unknownTaggedFields: null,
      },
    })
    return this.encode(MEMBER_KEY, { memberId }, value)
  }

  target(memberId: string, target: Assignment): CoordinatorRecord {
    const topicPartitions = toTopicPartitions(target)
    const value = consumerGroupTargetAssignmentMemberValue({ topicPartitions })
    return this.encode(TARGET_KEY, { memberId }, value)
  }

  current(memberId: string, current: CurrentAssignment): CoordinatorRecord {
    const value = consumerGroupCurrentMemberAssignmentValue({
      memberEpoch: current.epoch,
      previousMemberEpoch: current.previousEpoch,
      state: memberStates.indexOf(current.state),
      assignedPartitions: encodeEpochs(current.assigned),
      partitionsPendingRevocation: encodeEpochs(current.revoking),
    })
    return this.encode(CURRENT_KEY, { memberId }, value)
  }

  regex(regularExpression: string, resolved: ResolvedRegex | null): CoordinatorRecord {
    const value =
      resolved &&
      consumerGroupRegularExpressionValue({
        topics: [...resolved.topics],
        version: resolved.metadataOffset,
        timestamp: resolved.resolvedMs,
      })
    return this.encode(REGEX_KEY, { regularExpression }, value)
  }

  /** Returns the tombstones that delete a member. Apache Kafka cannot load the log if they come in another order. */
  memberTombstones(memberId: string): CoordinatorRecord[] {
    const types = [CURRENT_KEY, TARGET_KEY, MEMBER_KEY] as const
    return types.map((type) => this.encode(type, { memberId }, null))
  }

  /**
   * Returns the tombstones that delete the group and its members. The group epoch's tombstone must be last, because
   * replaying it removes the group.
   */
  groupTombstones(group: ConsumerGroup): CoordinatorRecord[] {
    return [
      ...group.members.keys().flatMap((memberId) => this.memberTombstones(memberId)),
      this.encode(ASSIGNMENT_EPOCH_KEY, {}, null),
      ...group.resolvedRegexes.keys().map((regex) => this.regex(regex, null)),
      this.encode(PARTITION_METADATA_KEY, {}, null),
      this.encode(GROUP_EPOCH_KEY, {}, null),
    ]
  }
}

/** Applies a record to its group. The tombstone of the group epoch removes the group, and is left to the caller. */
export function replayConsumerRecord(
  group: ConsumerGroup,
  key: ConsumerGroupKey,
  { value }: CoordinatorRecord,
): void {
  if (value === null) return replayTombstone(group, key)
  switch (key.type) {
    case GROUP_EPOCH_KEY: {
      const { epoch, metadataHash } = decodeGroupValue(key.type, value)
      return group.changeEpochs({ groupEpoch: epoch, metadataHash })
    }
    case ASSIGNMENT_EPOCH_KEY: {
      const { assignmentEpoch, assignmentTimestamp } = decodeGroupValue(key.type, value)
      return group.changeEpochs({ assignmentEpoch, assignedMs: assignmentTimestamp })
    }
    case MEMBER_KEY:
      return group.setMetadata(
        key.message.memberId,
        decodeMetadata(decodeGroupValue(key.type, value)),
      )
    case TARGET_KEY: {
      const { topicPartitions } = decodeGroupValue(key.type, value)
      return group.targets.set(key.message.memberId, toAssignment(topicPartitions))
    }
    case CURRENT_KEY:
      return group.setCurrent(
        key.message.memberId,
        decodeCurrent(decodeGroupValue(key.type, value)),
      )
    case REGEX_KEY: {
      const { topics, version, timestamp } = decodeGroupValue(key.type, value)
      const resolved = { topics: topics.toSorted(), metadataOffset: version, resolvedMs: timestamp }
      return group.setResolvedRegex(key.message.regularExpression, resolved)
    }
    case PARTITION_METADATA_KEY:
      return undefined
  }
}

function replayTombstone(group: ConsumerGroup, key: ConsumerGroupKey): void {
  if (key.type === MEMBER_KEY) group.removeMember(key.message.memberId)
  else if (key.type === TARGET_KEY) group.targets.delete(key.message.memberId)
  else if (key.type === REGEX_KEY) group.setResolvedRegex(key.message.regularExpression, undefined)
  else if (key.type === ASSIGNMENT_EPOCH_KEY) {
    group.changeEpochs({ assignmentEpoch: -1, assignedMs: 0 })
  } else if (key.type === CURRENT_KEY && group.members.has(key.message.memberId)) {
    group.setCurrent(key.message.memberId, { ...NOT_ASSIGNED, epoch: LEAVE_EPOCH })
  }
}

function decodeMetadata(value: ConsumerGroupMemberMetadataValue): MemberMetadata {
  const { instanceId, rackId, clientId, clientHost, rebalanceTimeoutMs } = value
  const classic = value.classicMemberMetadata
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    topics: sortTopics(value.subscribedTopicNames),
    regex: value.subscribedTopicRegex ?? '',
    rebalanceTimeoutMs,
    assignor: value.serverAssignor,
    // A record without the tagged field for classic members decodes with an empty protocol list, so an empty list
    // means that the member is not classic.
    classic:
      classic === null || classic.supportedProtocols.length === 0
        ? null
        : { sessionTimeoutMs: classic.sessionTimeoutMs, protocols: classic.supportedProtocols },
  }
}

function decodeCurrent(value: ConsumerGroupCurrentMemberAssignmentValue): CurrentAssignment {
  const epoch = value.memberEpoch
  return {
    epoch,
    previousEpoch: value.previousMemberEpoch,
    // Treat an unknown member state from a newer release as still revoking, which safely waits for the member to report
    // the partitions that it owns.
    state: memberStates[value.state] ?? 'UnrevokedPartitions',
    assigned: decodeEpochs(value.assignedPartitions, epoch),
    revoking: decodeEpochs(value.partitionsPendingRevocation, epoch),
  }
}

function encodeEpochs(
  assignment: EpochAssignment,
): ConsumerGroupCurrentMemberAssignmentValueTopicPartitions[] {
  return toTopicPartitions(assignment).map((topic) => {
    const epochs = assignment.get(topic.topicId)!
    return { ...topic, assignmentEpochs: topic.partitions.map((index) => epochs.get(index)!) }
  })
}

/** Records from before Kafka 4.3 have no assignment epochs, so the member epoch stands in for them. */
function decodeEpochs(
  topics: readonly ConsumerGroupCurrentMemberAssignmentValueTopicPartitions[],
  memberEpoch: number,
): EpochAssignment {
  const withPartitions = topics.filter(({ partitions }) => partitions.length > 0)
  return new Map(
    withPartitions.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(
        partitions.map((index, at) => [index, assignmentEpochs?.[at] ?? Math.max(memberEpoch, 0)]),
      ),
    ]),
  )
}
