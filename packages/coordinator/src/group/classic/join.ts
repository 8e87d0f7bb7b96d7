import { ErrorCode } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupStep } from './effects.ts'
import { reasonSuffix, updateAndParkJoin, type JoinCommand } from './join-command.ts'
import { Member } from './member.ts'
import { completeJoinIfReady, rebalance, removeMember } from './rebalance.ts'
import { joinSuccessResponse, joinErrorResponse } from './responses.ts'
import { replaceStaticMember } from './static-member.ts'
import { validateMember } from './validate-member.ts'

/**
 * Session timeout of a new member while it waits for its JoinGroup response. It cannot send heartbeats yet, so this
 * timeout removes it if it has died.
 */
export const NEW_MEMBER_SESSION_MS = 300_000

export function joinGroup(group: ClassicGroup, command: JoinCommand, step: GroupStep): void {
  if (!hasRoom(group, command.memberId, step)) {
    rejectJoin(command, ErrorCode.GROUP_MAX_SIZE_REACHED, '', step)
    evictMember(group, command.memberId, step)
  } else if (group.state === 'Dead') {
    rejectJoin(command, ErrorCode.COORDINATOR_NOT_AVAILABLE, command.memberId, step)
  } else if (!group.accepts(command.protocolType, command.protocols)) {
    rejectJoin(command, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, command.memberId, step)
  } else if (command.memberId === '') joinWithoutId(group, command, step)
  else joinWithId(group, command, step)
}

/** Whether the member can join without exceeding `group.max.size`. A member that rejoins is not counted twice. */
function hasRoom(group: ClassicGroup, memberId: string, step: GroupStep): boolean {
  const { groupSizeMax } = step.settings
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance':
      // Only members that have rejoined count toward `group.max.size`. If that limit was lowered, the last members
      // to rejoin are removed.
      return (
        group.members.get(memberId)?.awaitingJoin !== undefined ||
        group.awaitingJoinCount < groupSizeMax
      )
    case 'CompletingRebalance':
    case 'Stable':
      return group.members.has(memberId) || group.members.size < groupSizeMax
  }
}

/** Removes a member that tried to rejoin a full group. */
function evictMember(group: ClassicGroup, memberId: string, step: GroupStep): void {
  const member = group.members.get(memberId)
  if (member !== undefined) removeMember(group, member, step)
  else if (group.pendingJoin.has(memberId)) {
    group.remove(memberId)
    step.effects.push({ kind: 'endSession', memberId })
  } else return
  completeJoinIfReady(group, step)
}

function joinWithoutId(group: ClassicGroup, command: JoinCommand, step: GroupStep): void {
  const { groupInstanceId, newMemberId, requiresMemberId } = command
  if (groupInstanceId !== null) {
    const oldMemberId = group.staticMembers.get(groupInstanceId)
    const old = oldMemberId === undefined ? undefined : group.members.get(oldMemberId)
    if (old === undefined) addMember(group, command, newMemberId, step)
    else replaceStaticMember(group, old, command, step)
  } else if (requiresMemberId) {
    group.pendingJoin.add(newMemberId)
    step.effects.push({
      kind: 'session',
      memberId: newMemberId,
      timeoutMs: command.sessionTimeoutMs,
    })
    rejectJoin(command, ErrorCode.MEMBER_ID_REQUIRED, newMemberId, step)
  } else addMember(group, command, newMemberId, step)
}

function joinWithId(group: ClassicGroup, command: JoinCommand, step: GroupStep): void {
  const { memberId, groupInstanceId } = command
  if (group.pendingJoin.has(memberId) && groupInstanceId === null) {
    addMember(group, command, memberId, step)
    return
  }
  const errorCode = validateMember(group, memberId, groupInstanceId)
  const member = group.members.get(memberId)
  if (errorCode !== ErrorCode.NONE || member === undefined) {
    rejectJoin(command, errorCode, memberId, step)
    return
  }
  switch (group.state) {
    case 'PreparingRebalance':
      return rejoin(group, member, command, 'rejoined', step)
    case 'CompletingRebalance':
      // If the member's protocols are unchanged, it may have lost the response to its earlier JoinGroup, so send
      // that response again.
      if (member.hasSameProtocols(command.protocols))
        return respondWithCurrentGeneration(group, command, step)
      return rejoin(group, member, command, 'rejoined with changed metadata', step)
    case 'Stable':
      // A JoinGroup from the group leader always triggers a rebalance, even if its metadata is unchanged.
      if (group.isLeader(memberId))
        return rejoin(group, member, command, 'rejoined as group leader', step)
      if (member.hasSameProtocols(command.protocols))
        return respondWithCurrentGeneration(group, command, step)
      return rejoin(group, member, command, 'rejoined with changed metadata', step)
    case 'Empty':
    case 'Dead':
      return rejectJoin(command, ErrorCode.UNKNOWN_MEMBER_ID, memberId, step)
  }
}

function addMember(
  group: ClassicGroup,
  command: JoinCommand,
  memberId: string,
  step: GroupStep,
): void {
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') {
    group.hasNewMember = true
  }
  const { groupInstanceId, clientId, clientHost } = command
  const member = new Member(
    { memberId, groupInstanceId, clientId, clientHost },
    command,
    new Uint8Array(0),
  )
  member.isNew = true
  member.awaitingJoin = command.waiter
  group.add(member, command.protocolType)
  step.effects.push({ kind: 'session', memberId, timeoutMs: NEW_MEMBER_SESSION_MS })
  rebalance(group, `member ${memberId} joined${reasonSuffix(command)}`, step)
}

function rejoin(
  group: ClassicGroup,
  member: Member,
  command: JoinCommand,
  action: string,
  step: GroupStep,
): void {
  updateAndParkJoin(group, member, command, step)
  rebalance(group, `member ${member.memberId} ${action}${reasonSuffix(command)}`, step)
}

function respondWithCurrentGeneration(
  group: ClassicGroup,
  command: JoinCommand,
  step: GroupStep,
): void {
  const response = joinSuccessResponse(group, command.memberId)
  step.effects.push({ kind: 'joinResponse', to: command.waiter, response })
}

function rejectJoin(
  command: JoinCommand,
  errorCode: number,
  memberId: string,
  step: GroupStep,
): void {
  const response = joinErrorResponse(errorCode, memberId)
  step.effects.push({ kind: 'joinResponse', to: command.waiter, response })
}
