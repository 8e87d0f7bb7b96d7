import type { Clock, Completion, Logger, Uuid, Wheel } from '@samsa/base'
import type { MetadataDelta } from '@samsa/metadata'
import {
  ErrorCode,
  groupRecords,
  type GroupMetadataValue,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  leaveGroupResponse,
  type OffsetCommitValue,
  type SyncGroupResponse,
  type Writer,
  type JoinGroupResponse,
} from '@samsa/protocol'
import type {
  CoordinatorRecord,
  WriteResult,
  CoordinatorRecordPosition,
  ShardContext,
  ShardState,
} from '../../runtime/operation.ts'
import type { SnapshotRegistry } from '../../runtime/snapshot-registry.ts'
import { TimelineMap } from '../../runtime/timeline-map.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupSettings, GroupStep } from '../classic/effects.ts'
import type { GroupState } from '../classic/group-state.ts'
import { heartbeat } from '../classic/heartbeat.ts'
import type { JoinCommand } from '../classic/join-command.ts'
import { joinGroup } from '../classic/join.ts'
import { leaveGroup, unknownMemberResults } from '../classic/leave.ts'
import { extendSession, prepareRebalance } from '../classic/rebalance.ts'
import { joinErrorResponse, syncErrorResponse } from '../classic/responses.ts'
import { syncGroup, type SyncCommand } from '../classic/sync.ts'
import {
  CONSUMER_GROUP_KEY,
  GROUP_KEY,
  groupTombstone,
  LEGACY_OFFSET_KEY,
  OFFSET_KEY,
  OFFSETS_ONLY,
  offsetTombstone,
  SHARE_GROUP_KEY,
  storedGroup,
  storedOffset,
  STREAMS_GROUP_KEY,
  type StoredGroup,
} from '../group-records.ts'
import { LATEST, OffsetStore } from '../offsets/offset-store.ts'
import { OpenTransactions } from '../offsets/open-transactions.ts'
import { LiveGroups, type LiveGroup } from './live-groups.ts'

/** Writes tombstones for the offsets of deleted topics. */
export interface DeletedTopicsCleaner {
  forgetTopics(
    shard: GroupShard,
    topics: readonly { readonly name: string; readonly id: Uuid }[],
  ): void
}

export interface GroupShardOptions {
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly settings: GroupSettings
  /** Buffer for encoding records. Several coordinator partitions may share one. */
  readonly writer: Writer
  readonly topicsCleaner: DeletedTopicsCleaner
}

/** Maximum number of members restored per event loop turn after a load. */
const TURN_MEMBERS_MAX = 200

/**
 * The groups of one `__consumer_offsets` partition.
 *
 * Durable state, changed only by `replay`: `groups` (each group's latest record), `offsets` and `transactions`.
 * In-memory state: `live`, the groups that currently have members. A group exists while it is in `groups`.
 */
export class GroupShard implements ShardState {
  readonly groups: TimelineMap<string, StoredGroup>
  readonly offsets: OffsetStore
  readonly transactions: OpenTransactions
  readonly live: LiveGroups
  /**
   * Groups of unsupported types (KIP-848 consumer groups, share groups, streams groups). Their records stay in the
   * log, and only their offsets are served.
   */
  readonly unsupportedGroups: TimelineMap<string, true>
  readonly writer: Writer
  readonly context: ShardContext<GroupShard>
  readonly #registry: SnapshotRegistry
  readonly #options: GroupShardOptions

  constructor(context: ShardContext<GroupShard>, options: GroupShardOptions) {
    const { registry } = context
    this.context = context
    this.#registry = registry
    this.#options = options
    this.groups = new TimelineMap(registry)
    this.unsupportedGroups = new TimelineMap(registry)
    this.offsets = new OffsetStore(registry)
    this.transactions = new OpenTransactions(registry)
    this.writer = options.writer
    this.live = new LiveGroups({
      ...options,
      submit: (name, decide) => context.submit({ name, decide, errorResponse: () => undefined }),
      settled: (groupId) => (this.#isSettled(groupId) ? this.groups.get(groupId) : undefined),
    })
  }

  replay({ key, value }: CoordinatorRecord, position: CoordinatorRecordPosition): void {
    const decoded = groupRecords.decodeKey(key)
    if (decoded === null) return
    if (decoded.type === OFFSET_KEY || decoded.type === LEGACY_OFFSET_KEY) {
      this.#replayOffset(decoded.message, value, position)
    } else if (decoded.type === GROUP_KEY) {
      this.#replayGroup(decoded.message.group, value)
    } else if (
      decoded.type === CONSUMER_GROUP_KEY ||
      decoded.type === SHARE_GROUP_KEY ||
      decoded.type === STREAMS_GROUP_KEY
    ) {
      this.#replayOther(decoded.message.groupId, value)
    }
    // All remaining record types belong to unsupported group types. They are ignored and stay in the log.
  }

  replayMarker(producerId: number, isCommitted: boolean): void {
    this.transactions.end(producerId, isCommitted, this.offsets)
  }

  /** Restores the members of the loaded groups, each with a full session timeout. */
  *onLoaded(): Generator<void, void> {
    let members = 0
    for (const [groupId, stored] of this.groups.entries()) {
      this.#restore(groupId, stored)
      members += stored.members.length
      if (members < TURN_MEMBERS_MAX) continue
      members = 0
      yield
    }
  }

  onMetadata({ topics }: MetadataDelta): void {
    if (topics.deleted.length > 0) this.#options.topicsCleaner.forgetTopics(this, topics.deleted)
  }

  onClosed(): void {
    this.live.unload()
  }

  join(
    groupId: string,
    command: JoinCommand,
    waiter: Completion<JoinGroupResponse>,
  ): WriteResult<JoinGroupResponse> {
    if (this.unsupportedGroups.has(groupId)) {
      return { records: [], response: joinErrorResponse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, '') }
    }
    const step = this.live.newStep()
    const live = this.#open(groupId, command.memberId === '', step.nowMs)
    if (live === undefined) {
      const response = joinErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, command.memberId)
      return { records: [], response }
    }
    const { group } = live
    const isNew = !group.isBeingCreated && group.members.size === 0 && !this.#exists(groupId)
    if (isNew) {
      group.isBeingCreated = true
      const stored = this.groups.get(groupId) ?? OFFSETS_ONLY
      step.effects.push({
        kind: 'store',
        group: { ...stored, stateTimestampMs: step.nowMs },
        after: { kind: 'created' },
      })
    }
    const dependsOnUncommitted = isNew || this.#isStableUncommitted(group)
    joinGroup(group, command, step)
    return this.live.decided(live, step, this.#deferResponse(step, waiter, dependsOnUncommitted))
  }

  sync(
    groupId: string,
    command: SyncCommand,
    waiter: Completion<SyncGroupResponse>,
  ): WriteResult<SyncGroupResponse> {
    const live = this.live.get(groupId)
    if (live === undefined) {
      return { records: [], response: syncErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID) }
    }
    const step = this.live.newStep()
    const dependsOnUncommitted = this.#isStableUncommitted(live.group)
    syncGroup(live.group, command, step)
    return this.live.decided(live, step, this.#deferResponse(step, waiter, dependsOnUncommitted))
  }

  heartbeat(
    groupId: string,
    memberId: string,
    groupInstanceId: string | null,
    generation: number,
  ): number {
    const live = this.live.get(groupId)
    if (live === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    const errorCode = heartbeat(live.group, memberId, groupInstanceId, generation)
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS) {
      this.extendSession(live, memberId)
    }
    return errorCode
  }

  /** Restarts the member's session timer. Does nothing for an unknown member. */
  extendSession({ group, timers }: LiveGroup, memberId: string): void {
    const member = group.members.get(memberId)
    if (member !== undefined) timers.startSession(memberId, member.sessionTimeoutMs)
  }

  leave({ groupId, members }: LeaveGroupRequest): WriteResult<LeaveGroupResponse> {
    const live = this.live.get(groupId)
    if (live === undefined) {
      return {
        records: [],
        response: leaveGroupResponse({ members: unknownMemberResults(members) }),
      }
    }
    const step = this.live.newStep()
    const results = leaveGroup(live.group, members, step)
    return this.live.decided(live, step, leaveGroupResponse({ members: results }))
  }

  /** Deletes an empty group and all of its offsets. */
  deleteGroup(groupId: string): WriteResult<number> {
    if (!this.groups.has(groupId)) return { records: [], response: ErrorCode.GROUP_ID_NOT_FOUND }
    if (this.unsupportedGroups.has(groupId) || this.stateOf(groupId) !== 'Empty') {
      return { records: [], response: ErrorCode.NON_EMPTY_GROUP }
    }
    const records = [...this.#offsetTombstones(groupId), groupTombstone(groupId, this.writer)]
    return {
      records,
      response: ErrorCode.NONE,
      onDecided: () => this.live.drop(groupId),
      onFailed: () => {
        const stored = this.groups.get(groupId)
        if (stored !== undefined && this.live.get(groupId) === undefined) {
          this.#restore(groupId, stored)
        }
      },
    }
  }

  /** Returns the state of an existing group. */
  stateOf(groupId: string): GroupState {
    return this.live.get(groupId)?.group.state ?? 'Empty'
  }

  /** Restores members from the group record and restarts their session timers. */
  #restore(groupId: string, stored: StoredGroup): void {
    if (stored.members.length === 0) return
    const live = this.live.add(ClassicGroup.from(groupId, stored))
    const step = this.live.newStep()
    for (const member of live.group.members.values()) extendSession(member, step)
    const { groupSizeMax } = this.#options.settings
    if (live.group.members.size > groupSizeMax) {
      prepareRebalance(
        live.group,
        `the group has more than ${groupSizeMax} members (group.max.size)`,
        step,
      )
    }
    this.live.perform(live, step)
  }

  #replayGroup(groupId: string, value: Uint8Array | null): void {
    if (value === null) {
      this.groups.delete(groupId)
      return
    }
    const { message } = groupRecords.decodeValue(GROUP_KEY, value)
    this.groups.set(groupId, storedGroup(message as GroupMetadataValue))
  }

  #replayOther(groupId: string, value: Uint8Array | null): void {
    if (value === null) this.unsupportedGroups.delete(groupId)
    else this.unsupportedGroups.set(groupId, true)
  }

  #replayOffset(
    key: { readonly group: string; readonly topic: string; readonly partition: number },
    value: Uint8Array | null,
    { offset, producerId }: CoordinatorRecordPosition,
  ): void {
    const { group, topic, partition } = key
    if (value === null) {
      this.offsets.delete(group, topic, partition)
      this.transactions.delete(group, topic, partition)
      return
    }
    const { message } = groupRecords.decodeValue(OFFSET_KEY, value)
    const stored = storedOffset(message as OffsetCommitValue, offset)
    if (!this.groups.has(group)) this.groups.set(group, OFFSETS_ONLY)
    if (producerId < 0) this.offsets.set(group, topic, partition, stored)
    else this.transactions.set(producerId, group, topic, partition, stored)
  }

  /** Returns the in-memory group. Creates an unknown group only if `mayCreate` is set. */
  #open(groupId: string, mayCreate: boolean, nowMs: number): LiveGroup | undefined {
    const live = this.live.get(groupId)
    if (live !== undefined) return live
    const stored = this.groups.get(groupId)
    if (stored !== undefined) return this.live.add(ClassicGroup.from(groupId, stored))
    return mayCreate ? this.live.add(new ClassicGroup(groupId, nowMs)) : undefined
  }

  /** Whether the group exists in both the committed and the latest state. */
  #exists(groupId: string): boolean {
    const { committedEpoch } = this.#registry
    return this.groups.has(groupId) && this.groups.getAt(groupId, committedEpoch) !== undefined
  }

  /**
   * Delays a response to a group member until the group record that it depends on is committed. This applies to a
   * new group's first record and to records left by the previous partition leader. Instead of being sent with the
   * other side effects, the response is returned for the caller to send after the commit.
   */
  #deferResponse<Response>(
    { effects }: GroupStep,
    waiter: Completion<Response>,
    dependsOnUncommitted: boolean,
  ): Response | Completion<Response> {
    if (!dependsOnUncommitted) return waiter
    for (const [index, effect] of effects.entries()) {
      if (!('to' in effect) || effect.to !== waiter) continue
      effects.splice(index, 1)
      return effect.response as Response
    }
    return waiter
  }

  /** Whether the group is Stable because of a record that is not committed yet. */
  #isStableUncommitted({ groupId, state }: ClassicGroup): boolean {
    return state === 'Stable' && !this.#isSettled(groupId)
  }

  #isSettled(groupId: string): boolean {
    const { committedEpoch } = this.#registry
    return this.groups.get(groupId) === this.groups.getAt(groupId, committedEpoch)
  }

  /** Returns one tombstone per partition, including partitions with only pending transactional offsets. */
  #offsetTombstones(groupId: string): CoordinatorRecord[] {
    const records: CoordinatorRecord[] = []
    for (const { topic, partition } of this.offsets.entries(groupId, LATEST)) {
      records.push(offsetTombstone(groupId, topic, partition, this.writer))
    }
    for (const { topic, partition } of this.transactions.entries(groupId)) {
      if (this.offsets.get(groupId, topic, partition, LATEST) !== undefined) continue
      records.push(offsetTombstone(groupId, topic, partition, this.writer))
    }
    return records
  }
}
