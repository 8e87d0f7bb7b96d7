import type { Completion } from '@samsa/base'
import { ErrorCode, type JoinGroupResponse } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupTurn } from './effects.ts'
import type { Member, MemberIdentity, MemberTerms } from './member.ts'
import { joinRefusal } from './responses.ts'

/** A JoinGroup request from a new or existing member. */
export interface JoinCommand extends MemberIdentity, MemberTerms {
  /** Empty if the member has no id yet; it then gets `newMemberId`. */
  readonly memberId: string
  readonly newMemberId: string
  readonly protocolType: string
  /** KIP-394 (v4 and later): the coordinator first returns a member id, and the client rejoins with it. */
  readonly requiresMemberId: boolean
  /** KIP-814 (v9 and later): the leader can be instructed to skip computing the assignment. */
  readonly canSkipAssignment: boolean
  /** The client's reason for joining (KIP-800); null if it gave none. */
  readonly reason: string | null
  readonly waiter: Completion<JoinGroupResponse>
}

/** Updates the member's timeouts and protocols and parks this JoinGroup request in place of any earlier one. */
export function takeOver(
  group: ClassicGroup,
  member: Member,
  command: JoinCommand,
  turn: GroupTurn,
): void {
  if (member.awaitingJoin !== undefined) {
    // The member resent JoinGroup on another connection, so fail the earlier, abandoned request.
    const response = joinRefusal(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId)
    turn.effects.push({ kind: 'joinResponse', to: member.awaitingJoin, response })
  }
  group.update(member, command)
  group.setAwaitingJoin(member, command.waiter)
}

export function because({ reason }: JoinCommand): string {
  return reason === null || reason === '' ? '' : ` (${reason})`
}
