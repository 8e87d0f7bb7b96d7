import { ErrorCode } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { AfterStore, GroupStep } from './effects.ts'
import { reasonSuffix, updateAndParkJoin, type JoinCommand } from './join-command.ts'
import type { Member } from './member.ts'
import { completeJoinIfReady, extendSession, prepareRebalance, rebalance } from './rebalance.ts'
import {
  respondToJoin,
  respondToSync,
  joinSuccessResponse,
  joinErrorResponse,
  syncErrorResponse,
} from './responses.ts'

type Renamed = AfterStore & { readonly kind: 'renamed' }

/**
 * Handles a restarted static member that joins without a member id. The member gets a new id and keeps its
 * assignment, and the old id is fenced. A stable group does not rebalance unless the selected protocol would
 * change.
 */
export function replaceStaticMember(
  group: ClassicGroup,
  old: Member,
  command: JoinCommand,
  step: GroupStep,
): void {
  const { rebalanceTimeoutMs, sessionTimeoutMs, protocols } = old
  const oldSettings = { rebalanceTimeoutMs, sessionTimeoutMs, protocols }
  const oldLeaderId = group.leaderId
  const member = rename(group, old, command.newMemberId, step)
  updateAndParkJoin(group, member, command, step)
  extendSession(member, step)
  const reason = `static member ${member.groupInstanceId} rejoined as ${member.memberId}`
  if (group.state === 'CompletingRebalance') {
    // Restart the rebalance. The group leader may know only the static member's old ID, so its assignment would
    // omit the new one.
    prepareRebalance(group, `${reason}${reasonSuffix(command)}`, step)
  } else if (group.state !== 'Stable') completeJoinIfReady(group, step)
  else if (group.selectProtocol() !== group.protocol) {
    rebalance(group, `${reason} and changed the group protocol${reasonSuffix(command)}`, step)
  } else {
    step.effects.push({
      kind: 'store',
      group: group.toStored(({ assignment }) => assignment),
      after: {
        kind: 'renamed',
        memberId: member.memberId,
        oldMemberId: old.memberId,
        oldSettings,
        oldLeaderId,
        canSkipAssignment: command.canSkipAssignment,
      },
    })
  }
}

/**
 * Finishes a static member's id change: responds if the new id was stored, or restores the old id if the write
 * failed.
 */
export function onMemberIdStored(
  group: ClassicGroup,
  after: Renamed,
  errorCode: number,
  step: GroupStep,
): void {
  const member = group.members.get(after.memberId)
  if (member === undefined) return
  if (errorCode !== ErrorCode.NONE) {
    undo(group, member, after, errorCode, step)
    return
  }
  const response = joinSuccessResponse(group, after.memberId)
  if (after.canSkipAssignment) {
    response.skipAssignment = group.isLeader(after.memberId)
  } else {
    // A client that does not support KIP-814 cannot be asked to skip computing the assignment, so it must not learn
    // that it is the group leader.
    response.leader = after.oldLeaderId ?? ''
    response.members = []
  }
  respondToJoin(group, member, response, step)
}

function undo(
  group: ClassicGroup,
  member: Member,
  { oldMemberId, oldSettings, oldLeaderId }: Renamed,
  errorCode: number,
  step: GroupStep,
): void {
  const response = joinSuccessResponse(group, '')
  response.errorCode = errorCode
  response.leader = oldLeaderId ?? ''
  respondToJoin(group, member, response, step)
  group.update(member, oldSettings)
  extendSession(rename(group, member, oldMemberId, step), step)
}

/** Changes a static member's id. Requests parked under the old id get FENCED_INSTANCE_ID. */
function rename(group: ClassicGroup, old: Member, memberId: string, step: GroupStep): Member {
  const fenced = ErrorCode.FENCED_INSTANCE_ID
  respondToJoin(group, old, joinErrorResponse(fenced, old.memberId), step)
  respondToSync(old, syncErrorResponse(fenced), step)
  step.effects.push({ kind: 'endSession', memberId: old.memberId })
  return group.replaceStaticMemberId(old, memberId)
}
