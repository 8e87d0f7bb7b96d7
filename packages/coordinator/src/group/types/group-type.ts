import type { GroupCoordinatorKey, ListGroupsResponseGroup, Writer } from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import type { SnapshotRegistry } from '../../runtime/snapshot-registry.ts'
import type { TimelineMap } from '../../runtime/timeline-map.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { GroupRecord, StoredGroup } from '../group-records.ts'
import type { CommitAttempt } from '../offsets/commit-attempt.ts'
import type { LiveGroups } from '../shard/live-groups.ts'
import type { ShareGroup } from '../share/share-group.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'

export type Group = StoredGroup | ConsumerGroup | ShareGroup | StreamsGroup

/** The part of a coordinator partition that group types use. */
export interface GroupStore {
  readonly groups: TimelineMap<string, Group>
  readonly live: LiveGroups
  readonly registry: SnapshotRegistry
  readonly writer: Writer
  /**
   * Applies a group's tombstone. A group that still has offsets is only changing its type, so it is kept as a group
   * without members until a record of the new type follows.
   */
  deleteIfType(groupId: string, type: Group['type']): void
}

export type GroupSummary = Pick<ListGroupsResponseGroup, 'groupState' | 'protocolType'>

/** The operations that every group has, for one type of group. */
export interface GroupType<Stored extends Group> {
  /** Applies a record. Returns false if the key belongs to another group type. */
  replay(store: GroupStore, key: GroupCoordinatorKey, record: GroupRecord): boolean
  /** Describes a group for ListGroups, as of the committed epoch. */
  summarize(store: GroupStore, groupId: string, group: Stored, committedEpoch: number): GroupSummary
  /** Returns NONE if the sender may commit offsets for the group. */
  validateCommit(store: GroupStore, groupId: string, group: Stored, commit: CommitAttempt): number
  /** Whether the group is known to have no members. */
  isEmpty(store: GroupStore, groupId: string, group: Stored): boolean
  /** Returns the records that delete the group, but not its offsets. */
  tombstones(store: GroupStore, groupId: string, group: Stored): CoordinatorRecord[]
}
