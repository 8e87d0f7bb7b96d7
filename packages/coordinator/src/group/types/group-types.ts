import { ErrorCode, type GroupCoordinatorKey, type Writer } from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import type { SnapshotRegistry } from '../../runtime/snapshot-registry.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import {
  ConsumerRecords,
  GROUP_EPOCH_KEY,
  isConsumerGroupKey,
  replayConsumerRecord,
} from '../consumer/records.ts'
import { validateMemberCommit } from '../modern/validate-offsets.ts'
import type { CommitAttempt } from '../offsets/commit-attempt.ts'
import {
  isShareGroupKey,
  replayShareRecord,
  SHARE_GROUP_KEY,
  ShareRecords,
} from '../share/records.ts'
import type { GroupRecord } from '../group-records.ts'
import { ShareGroup } from '../share/share-group.ts'
import {
  isStreamsGroupKey,
  replayStreamsRecord,
  STREAMS_GROUP_KEY,
  StreamsRecords,
} from '../streams/records.ts'
import { StreamsGroup } from '../streams/streams-group.ts'
import { classicType } from './classic.ts'
import type { Group, GroupType } from './group-type.ts'

export const groupTypes: { readonly [Stored in Group as Stored['type']]: GroupType<Stored> } = {
  classic: classicType,
  consumer: defineModernType({
    type: 'consumer',
    groupClass: ConsumerGroup,
    recordsClass: ConsumerRecords,
    isOwnKey: isConsumerGroupKey,
    groupEpochKey: GROUP_EPOCH_KEY,
    replayRecord: replayConsumerRecord,
    validateCommit: validateMemberCommit,
  }),
  share: defineModernType({
    type: 'share',
    groupClass: ShareGroup,
    recordsClass: ShareRecords,
    isOwnKey: isShareGroupKey,
    groupEpochKey: SHARE_GROUP_KEY,
    replayRecord: replayShareRecord,
    // A share group has no committed offsets.
    validateCommit: () => ErrorCode.GROUP_ID_NOT_FOUND,
  }),
  streams: defineModernType({
    type: 'streams',
    groupClass: StreamsGroup,
    recordsClass: StreamsRecords,
    isOwnKey: isStreamsGroupKey,
    groupEpochKey: STREAMS_GROUP_KEY,
    replayRecord: replayStreamsRecord,
    validateCommit: validateMemberCommit,
  }),
}

/** The result's methods must be called with the same group. */
export function groupTypeOf(group: Group): GroupType<Group> {
  return groupTypes[group.type]
}

/** How a type of group with a server-side assignment differs from the others. */
interface ModernTypeSpec<Stored extends Group, Key extends GroupCoordinatorKey> {
  /** The group type, which is also its protocol type. */
  readonly type: Stored['type']
  readonly groupClass: new (registry: SnapshotRegistry, groupId: string) => Stored
  readonly recordsClass: new (
    groupId: string,
    writer: Writer,
  ) => { groupTombstones(group: Stored): CoordinatorRecord[] }
  readonly isOwnKey: (key: GroupCoordinatorKey) => key is Key
  /** The key type whose tombstone removes the group. */
  readonly groupEpochKey: number
  readonly replayRecord: (group: Stored, key: Key, record: GroupRecord) => void
  readonly validateCommit: (group: Stored, commit: CommitAttempt) => number
}

function defineModernType<
  Stored extends ConsumerGroup | ShareGroup | StreamsGroup,
  Key extends Extract<GroupCoordinatorKey, { message: { groupId: string } }>,
>(spec: ModernTypeSpec<Stored, Key>): GroupType<Stored> {
  return {
    replay(store, key, record) {
      if (!spec.isOwnKey(key)) return false
      const { groupId } = key.message
      const known = store.groups.get(groupId)
      if (record.value === null && key.type === spec.groupEpochKey)
        store.deleteIfType(groupId, spec.type)
      else if (known instanceof spec.groupClass) spec.replayRecord(known, key, record)
      else if (record.value !== null) {
        // After compaction, any of a group's records can be its first, and its offsets can precede them all.
        const group = new spec.groupClass(store.registry, groupId)
        store.groups.set(groupId, group)
        spec.replayRecord(group, key, record)
      }
      return true
    },
    summarize: (_store, _groupId, group, committedEpoch) => ({
      groupState: group.stateAt(committedEpoch),
      protocolType: spec.type,
    }),
    validateCommit: (_store, _groupId, group, commit) => spec.validateCommit(group, commit),
    isEmpty: (_store, _groupId, group) => group.members.size === 0,
    tombstones: ({ writer }, groupId, group) =>
      new spec.recordsClass(groupId, writer).groupTombstones(group),
  }
}
