/** Runs the requests of classic groups as write operations of a coordinator partition. */
import type { Completion } from '@samsa/base'
import {
  ErrorCode,
  type JoinGroupResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  leaveGroupResponse,
  type SyncGroupResponse,
} from '@samsa/protocol'
import type { WriteResult } from '../../runtime/operation.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupStep } from '../classic/effects.ts'
import { heartbeat } from '../classic/heartbeat.ts'
import type { JoinCommand } from '../classic/join-command.ts'
import { joinGroup } from '../classic/join.ts'
import { leaveGroup, unknownMemberResults } from '../classic/leave.ts'
import { extendSession, prepareRebalance } from '../classic/rebalance.ts'
import { joinErrorResponse, syncErrorResponse } from '../classic/responses.ts'
import { type SyncCommand, syncGroup } from '../classic/sync.ts'
import { OFFSETS_ONLY } from '../group-records.ts'
import type { GroupShard } from './group-shard.ts'
import type { LiveGroup } from './live-groups.ts'

/**
 * Adds a member to a classic group. If the group ID belongs to an empty consumer or streams group, a classic group
 * replaces that group.
 */
export function joinClassicGroup(
  shard: GroupShard,
  groupId: string,
  command: JoinCommand,
  waiter: Completion<JoinGroupResponse>,
): WriteResult<JoinGroupResponse> {
  const type = shard.groups.get(groupId)?.type
  if (type === 'share' || (type === 'streams' && !shard.isEmpty(groupId))) {
    return { records: [], response: joinErrorResponse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, '') }
  }
  const step = shard.live.newStep()
  const live = openGroup(shard, groupId, command.memberId === '', step.nowMs)
  if (live === undefined) {
    const response = joinErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, command.memberId)
    return { records: [], response }
  }
  const { group } = live
  const isNew = !group.isBeingCreated && group.members.size === 0 && !exists(shard, groupId)
  if (isNew) {
    group.isBeingCreated = true
    const stored = shard.classicGroup(groupId) ?? OFFSETS_ONLY
    step.effects.push({
      kind: 'store',
      group: { ...stored, stateTimestampMs: step.nowMs },
      after: { kind: 'created' },
    })
  }
  const dependsOnUncommitted = isNew || isStableUncommitted(shard, group)
  joinGroup(group, command, step)
  const decided = shard.live.decided(live, step, deferResponse(step, waiter, dependsOnUncommitted))
  if (shard.exclusiveGroup(groupId) === undefined) return decided
  return { ...decided, records: [...shard.groupTombstones(groupId), ...decided.records] }
}

export function syncClassicGroup(
  shard: GroupShard,
  groupId: string,
  command: SyncCommand,
  waiter: Completion<SyncGroupResponse>,
): WriteResult<SyncGroupResponse> {
  const live = shard.live.get(groupId)
  if (live === undefined) {
    return { records: [], response: syncErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID) }
  }
  const step = shard.live.newStep()
  const dependsOnUncommitted = isStableUncommitted(shard, live.group)
  syncGroup(live.group, command, step)
  return shard.live.decided(live, step, deferResponse(step, waiter, dependsOnUncommitted))
}

export function heartbeatClassicGroup(
  shard: GroupShard,
  groupId: string,
  memberId: string,
  groupInstanceId: string | null,
  generation: number,
): number {
  const live = shard.live.get(groupId)
  if (live === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  const errorCode = heartbeat(live.group, memberId, groupInstanceId, generation)
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS) {
    restartSession(live, memberId)
  }
  return errorCode
}

/** Restarts the member's session timer. Does nothing for an unknown member. */
export function restartSession({ group, timers }: LiveGroup, memberId: string): void {
  const member = group.members.get(memberId)
  if (member !== undefined) timers.startSession(memberId, member.sessionTimeoutMs)
}

export function leaveClassicGroup(
  shard: GroupShard,
  { groupId, members }: LeaveGroupRequest,
): WriteResult<LeaveGroupResponse> {
  const live = shard.live.get(groupId)
  if (live === undefined) {
    return {
      records: [],
      response: leaveGroupResponse({ members: unknownMemberResults(members) }),
    }
  }
  const step = shard.live.newStep()
  const results = leaveGroup(live.group, members, step)
  return shard.live.decided(live, step, leaveGroupResponse({ members: results }))
}

/** Restores a classic group's members from its record, unless they are in memory already. */
export function restoreClassicGroup(shard: GroupShard, groupId: string): void {
  const stored = shard.classicGroup(groupId)
  if (stored === undefined || stored.members.length === 0) return
  if (shard.live.get(groupId) !== undefined) return
  const { groupSizeMax } = shard.settings
  const isTooLarge = stored.members.length > groupSizeMax
  const reason = `the group has more than ${groupSizeMax} members (group.max.size)`
  startClassicGroup(shard, ClassicGroup.from(groupId, stored), isTooLarge ? reason : undefined)
}

/** Activates a stable classic group and starts its members' session timers. */
export function startClassicGroup(
  shard: GroupShard,
  group: ClassicGroup,
  rebalanceReason: string | undefined,
): void {
  const live = shard.live.add(group)
  const step = shard.live.newStep()
  for (const member of group.members.values()) extendSession(member, step)
  if (rebalanceReason !== undefined) prepareRebalance(group, rebalanceReason, step)
  shard.live.perform(live, step)
}

/** Returns the in-memory group. Creates an unknown group only if `mayCreate` is set. */
function openGroup(
  shard: GroupShard,
  groupId: string,
  mayCreate: boolean,
  nowMs: number,
): LiveGroup | undefined {
  // A failed write may have left departed members in the stored group. Restore those members, so that a session
  // timeout removes them.
  restoreClassicGroup(shard, groupId)
  const live = shard.live.get(groupId)
  if (live !== undefined) return live
  const stored = shard.classicGroup(groupId)
  if (stored !== undefined) return shard.live.add(ClassicGroup.from(groupId, stored))
  return mayCreate ? shard.live.add(new ClassicGroup(groupId, nowMs)) : undefined
}

/** Whether the classic group exists in both the committed and the latest state. */
function exists(shard: GroupShard, groupId: string): boolean {
  const committed = shard.classicGroup(groupId, shard.registry.committedEpoch)
  return committed !== undefined && shard.classicGroup(groupId) !== undefined
}

/**
 * Delays a response to a group member until the group record that it depends on is committed. That record is a
 * new group's first one, or one written by the previous partition leader. The response is removed from the side
 * effects and returned, so that the caller can send it after the commit.
 */
function deferResponse<Response>(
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

/** Whether the classic group is in the Stable state, but the record that stores this state is not yet committed. */
function isStableUncommitted(shard: GroupShard, { groupId, state }: ClassicGroup): boolean {
  return state === 'Stable' && !shard.isSettled(groupId)
}
