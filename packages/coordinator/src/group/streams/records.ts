import {
  type GroupCoordinatorKey,
  type StreamsGroupCurrentMemberAssignmentValue,
  streamsGroupCurrentMemberAssignmentValue,
  type StreamsGroupCurrentMemberAssignmentValueTaskIds,
  type StreamsGroupMemberMetadataValue,
  streamsGroupMemberMetadataValue,
  type StreamsGroupMetadataValue,
  streamsGroupMetadataValue,
  streamsGroupTargetAssignmentMemberValue,
  streamsGroupTargetAssignmentMetadataValue,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import type { GroupRecord } from '../group-records.ts'
import { LEAVE_EPOCH } from '../modern/member.ts'
import { decodeGroupValue, ModernRecords } from '../modern/records.ts'
import {
  type CurrentTasks,
  decodePairs,
  encodeEndpoint,
  encodePairs,
  NO_CURRENT_TASKS,
  type StreamsMemberMetadata,
  type StreamsMemberState,
} from './member.ts'
import type { EpochDetails, StreamsGroup } from './streams-group.ts'
import {
  decodeTasks,
  type EncodedTasks,
  encodeTasks,
  formatTaskId,
  type TaskId,
  type Tasks,
} from './tasks.ts'
import { Topology } from './topology.ts'

export const STREAMS_GROUP_KEY = 17
const MEMBER_KEY = 19
const ASSIGNMENT_EPOCH_KEY = 20
const TARGET_KEY = 21
const CURRENT_KEY = 22
const TOPOLOGY_KEY = 23

/** The member states in the order of their stored codes, which start at 1. */
const storedStates: readonly StreamsMemberState[] = ['Stable', 'UnrevokedTasks', 'UnreleasedTasks']

type StreamsGroupKey = Extract<GroupCoordinatorKey, { readonly type: 17 | 19 | 20 | 21 | 22 | 23 }>

export function isStreamsGroupKey(key: GroupCoordinatorKey): key is StreamsGroupKey {
  return key.type === STREAMS_GROUP_KEY || (key.type >= MEMBER_KEY && key.type <= TOPOLOGY_KEY)
}

/** Encodes the records of one streams group. */
export class StreamsRecords extends ModernRecords<Tasks> {
  groupEpoch(epoch: number, metadataHash: bigint, details: EpochDetails): CoordinatorRecord {
    const lastAssignmentConfigs = encodePairs(details.assignmentConfigs)
    const value = { ...details, epoch, metadataHash, lastAssignmentConfigs }
    return this.encode(STREAMS_GROUP_KEY, {}, streamsGroupMetadataValue(value))
  }

  assignmentEpoch(assignmentEpoch: number, assignmentTimestamp: number): CoordinatorRecord {
    const value = { assignmentEpoch, assignmentTimestamp }
    return this.encode(ASSIGNMENT_EPOCH_KEY, {}, streamsGroupTargetAssignmentMetadataValue(value))
  }

  topology(topology: Topology): GroupRecord {
    return { ...this.encode(TOPOLOGY_KEY, {}, topology.value), topology }
  }

  member(memberId: string, metadata: StreamsMemberMetadata): CoordinatorRecord {
    const value = streamsGroupMemberMetadataValue({
      ...metadata,
      userEndpoint: metadata.userEndpoint && encodeEndpoint(metadata.userEndpoint),
      clientTags: encodePairs(metadata.clientTags),
    })
    return this.encode(MEMBER_KEY, { memberId }, value)
  }

  target(memberId: string, target: Tasks): CoordinatorRecord {
    const value = streamsGroupTargetAssignmentMemberValue(encodeTasks(target))
    return this.encode(TARGET_KEY, { memberId }, value)
  }

  current(memberId: string, current: CurrentTasks): CoordinatorRecord {
    const [assigned, revoking] = [encodeTasks(current.assigned), encodeTasks(current.revoking)]
    const withEpochs = (tasks: EncodedTasks): StreamsGroupCurrentMemberAssignmentValueTaskIds => ({
      ...tasks,
      assignmentEpochs: tasks.partitions.map((partition) =>
        current.activeSince.get(formatTaskId(tasks.subtopologyId, partition))!,
      ),
    })
    const value = streamsGroupCurrentMemberAssignmentValue({
      memberEpoch: current.epoch,
      previousMemberEpoch: current.previousEpoch,
      state: storedStates.indexOf(current.state) + 1,
      activeTasks: assigned.activeTasks.map(withEpochs),
      standbyTasks: assigned.standbyTasks.map(withoutEpochs),
      warmupTasks: assigned.warmupTasks.map(withoutEpochs),
      activeTasksPendingRevocation: revoking.activeTasks.map(withEpochs),
      standbyTasksPendingRevocation: revoking.standbyTasks.map(withoutEpochs),
      warmupTasksPendingRevocation: revoking.warmupTasks.map(withoutEpochs),
    })
    return this.encode(CURRENT_KEY, { memberId }, value)
  }

  /** Returns the tombstones that delete a member. Apache Kafka cannot load the log if they come in another order. */
  memberTombstones(memberId: string): CoordinatorRecord[] {
    const types = [CURRENT_KEY, TARGET_KEY, MEMBER_KEY] as const
    return types.map((type) => this.encode(type, { memberId }, null))
  }

  /** Returns the tombstones that delete the group. Replaying the last one removes the group. */
  groupTombstones(group: StreamsGroup): CoordinatorRecord[] {
    const types = [ASSIGNMENT_EPOCH_KEY, TOPOLOGY_KEY, STREAMS_GROUP_KEY] as const
    return [
      ...group.members.keys().flatMap((memberId) => this.memberTombstones(memberId)),
      ...types.map((type) => this.encode(type, {}, null)),
    ]
  }
}

function withoutEpochs(tasks: EncodedTasks): StreamsGroupCurrentMemberAssignmentValueTaskIds {
  return { ...tasks, assignmentEpochs: [] }
}

/** Applies a record to its group. The tombstone of the group epoch removes the group, and is left to the caller. */
export function replayStreamsRecord(
  group: StreamsGroup,
  key: StreamsGroupKey,
  { value, topology }: GroupRecord,
): void {
  if (value === null) return replayTombstone(group, key)
  switch (key.type) {
    case STREAMS_GROUP_KEY:
      return replayGroupEpoch(group, decodeGroupValue(key.type, value))
    case ASSIGNMENT_EPOCH_KEY: {
      const { assignmentEpoch, assignmentTimestamp } = decodeGroupValue(key.type, value)
      return group.changeEpochs({ assignmentEpoch, assignedMs: assignmentTimestamp })
    }
    case TOPOLOGY_KEY:
      return group.setTopology(topology ?? new Topology(decodeGroupValue(key.type, value)))
    case MEMBER_KEY:
      return group.setMetadata(
        key.message.memberId,
        decodeMetadata(decodeGroupValue(key.type, value)),
      )
    case TARGET_KEY:
      return group.targets.set(key.message.memberId, decodeTasks(decodeGroupValue(key.type, value)))
    case CURRENT_KEY:
      return group.setCurrent(
        key.message.memberId,
        decodeCurrent(decodeGroupValue(key.type, value)),
      )
  }
}

function replayGroupEpoch(group: StreamsGroup, value: StreamsGroupMetadataValue): void {
  group.changeEpochs({ groupEpoch: value.epoch, metadataHash: value.metadataHash })
  group.details.set({
    validatedTopologyEpoch: value.validatedTopologyEpoch,
    assignmentConfigs: decodePairs(value.lastAssignmentConfigs ?? []),
    storedDescriptionTopologyEpoch: value.storedDescriptionTopologyEpoch,
    failedDescriptionTopologyEpoch: value.failedDescriptionTopologyEpoch,
  })
}

function replayTombstone(group: StreamsGroup, key: StreamsGroupKey): void {
  if (key.type === MEMBER_KEY) group.removeMember(key.message.memberId)
  else if (key.type === TARGET_KEY) group.targets.delete(key.message.memberId)
  else if (key.type === TOPOLOGY_KEY) group.setTopology(undefined)
  else if (key.type === ASSIGNMENT_EPOCH_KEY) {
    group.changeEpochs({ assignmentEpoch: -1, assignedMs: 0 })
  } else if (key.type === CURRENT_KEY && group.members.has(key.message.memberId)) {
    group.setCurrent(key.message.memberId, { ...NO_CURRENT_TASKS, epoch: LEAVE_EPOCH })
  }
}

function decodeMetadata(value: StreamsGroupMemberMetadataValue): StreamsMemberMetadata {
  const { unknownTaggedFields: _unknown, clientTags, ...fields } = value
  return { ...fields, clientTags: decodePairs(clientTags) }
}

function decodeCurrent(value: StreamsGroupCurrentMemberAssignmentValue): CurrentTasks {
  const activeSince = new Map<TaskId, number>()
  for (const tasks of [...value.activeTasks, ...value.activeTasksPendingRevocation]) {
    for (const [at, partition] of tasks.partitions.entries()) {
      // Records from before Kafka 4.2 have no assignment epochs, so the member epoch stands in for them.
      const since = tasks.assignmentEpochs?.[at] ?? Math.max(value.memberEpoch, 0)
      activeSince.set(formatTaskId(tasks.subtopologyId, partition), since)
    }
  }
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    // Treat an unknown member state from a newer release as still revoking, which safely waits for the member to report
    // the tasks that it owns.
    state: storedStates[value.state - 1] ?? 'UnrevokedTasks',
    assigned: decodeTasks(value),
    revoking: decodeTasks({
      activeTasks: value.activeTasksPendingRevocation,
      standbyTasks: value.standbyTasksPendingRevocation,
      warmupTasks: value.warmupTasksPendingRevocation,
    }),
    activeSince,
  }
}
