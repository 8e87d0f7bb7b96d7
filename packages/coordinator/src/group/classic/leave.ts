import { ErrorCode, leaveGroupResponseMember, type LeaveGroupResponseMember } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupStep } from './effects.ts'
import { completeJoinIfReady, rebalance, removeMember } from './rebalance.ts'
import { validateMember } from './validate-member.ts'

export interface LeavingMember {
  /** The member ID. Empty if an administrator identifies a static member only by its group instance ID. */
  readonly memberId: string
  readonly groupInstanceId: string | null
}

/** Removes each member independently, then triggers a single rebalance. */
export function leaveGroup(
  group: ClassicGroup,
  leaving: readonly LeavingMember[],
  step: GroupStep,
): LeaveGroupResponseMember[] {
  const left: string[] = []
  const results = leaving.map(({ memberId, groupInstanceId }) => {
    const errorCode = leave(group, memberId, groupInstanceId, step)
    if (errorCode === ErrorCode.NONE) left.push(memberId === '' ? `${groupInstanceId}` : memberId)
    return leaveGroupResponseMember({ memberId, groupInstanceId, errorCode })
  })
  if (left.length === 0) return results
  if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
    rebalance(group, `members left: ${left.join(', ')}`, step)
  } else completeJoinIfReady(group, step)
  return results
}

/** LeaveGroup results for a group without members: UNKNOWN_MEMBER_ID for each. */
export function unknownMemberResults(
  leaving: readonly LeavingMember[],
): LeaveGroupResponseMember[] {
  return leaving.map(({ memberId, groupInstanceId }) =>
    leaveGroupResponseMember({
      memberId,
      groupInstanceId,
      errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
    }),
  )
}

function leave(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  step: GroupStep,
): number {
  if (group.pendingJoin.has(memberId)) {
    group.remove(memberId)
    step.effects.push({ kind: 'endSession', memberId })
    return ErrorCode.NONE
  }
  const isByInstance = memberId === '' && groupInstanceId !== null
  const id = isByInstance ? group.staticMembers.get(groupInstanceId) : memberId
  if (id === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  const errorCode = validateMember(group, id, groupInstanceId)
  const member = group.members.get(id)
  if (errorCode !== ErrorCode.NONE || member === undefined) return errorCode
  removeMember(group, member, step)
  return ErrorCode.NONE
}
