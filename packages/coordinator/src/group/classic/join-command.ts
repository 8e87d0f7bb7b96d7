import type { Completion } from '@samsa/base'
import { ErrorCode, type JoinGroupResponse } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupStep } from './effects.ts'
import type { Member, MemberIdentity, MemberSettings } from './member.ts'
import { joinErrorResponse } from './responses.ts'

/** A JoinGroup request from a new or existing member. */
export interface JoinCommand extends MemberIdentity, MemberSettings {
  /** Empty if the member has no ID yet. The coordinator then assigns it `newMemberId`. */
  readonly memberId: string
  readonly newMemberId: string
  readonly protocolType: string
  /** KIP-394 (v4 and later): the coordinator first returns a member id, and the client rejoins with it. */
  readonly requiresMemberId: boolean
  /** KIP-814 (v9 and later): the group leader can be instructed to skip computing the assignment. */
  readonly canSkipAssignment: boolean
  /** The client's reason for joining (KIP-800); null if it gave none. */
  readonly reason: string | null
  readonly waiter: Completion<JoinGroupResponse>
}

/** Updates the member's timeouts and protocols and parks this JoinGroup request in place of any earlier one. */
export function updateAndParkJoin(
  group: ClassicGroup,
  member: Member,
  command: JoinCommand,
  step: GroupStep,
): void {
  if (member.awaitingJoin !== undefined) {
    // The member resent JoinGroup on another connection, so fail the earlier, abandoned request.
    const response = joinErrorResponse(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId)
    step.effects.push({ kind: 'joinResponse', to: member.awaitingJoin, response })
  }
  group.update(member, command)
  group.setAwaitingJoin(member, command.waiter)
}

export function reasonSuffix({ reason }: JoinCommand): string {
  return reason === null || reason === '' ? '' : ` (${reason})`
}
