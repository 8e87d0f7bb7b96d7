import {
  joinGroupResponse,
  joinGroupResponseMember,
  syncGroupResponse,
  type JoinGroupResponse,
  type SyncGroupResponse,
} from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import { NO_ASSIGNMENT } from './classic-group.ts'
import type { Member } from './member.ts'
import type { GroupStep } from './effects.ts'

export function joinErrorResponse(errorCode: number, memberId: string): JoinGroupResponse {
  return joinGroupResponse({ errorCode, memberId, protocolName: null })
}

/**
 * Builds the JoinGroup response for the current generation. Only the group leader's response lists the members and
 * their metadata.
 */
export function joinSuccessResponse(group: ClassicGroup, memberId: string): JoinGroupResponse {
  const response = joinGroupResponse({
    generationId: group.generation,
    protocolType: group.protocolType,
    protocolName: group.protocol,
    leader: group.leaderId ?? '',
    memberId,
  })
  if (group.isLeader(memberId)) {
    response.members = [...group.members.values()].map((member) =>
      joinGroupResponseMember({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        metadata: member.metadataFor(group.protocol) ?? NO_ASSIGNMENT,
      }),
    )
  }
  return response
}

export function syncErrorResponse(errorCode: number): SyncGroupResponse {
  return syncGroupResponse({ errorCode })
}

export function syncSuccessResponse(group: ClassicGroup, member: Member): SyncGroupResponse {
  return syncGroupResponse({
    protocolType: group.protocolType,
    protocolName: group.protocol,
    assignment: member.assignment,
  })
}

/** Responds to the member's parked JoinGroup request, if there is one. */
export function respondToJoin(
  group: ClassicGroup,
  member: Member,
  response: JoinGroupResponse,
  step: GroupStep,
): void {
  const { awaitingJoin } = member
  if (awaitingJoin === undefined) return
  group.setAwaitingJoin(member, undefined)
  step.effects.push({ kind: 'joinResponse', to: awaitingJoin, response })
}

/** Responds to the member's parked SyncGroup request. Returns false if there is none. */
export function respondToSync(
  member: Member,
  response: SyncGroupResponse,
  step: GroupStep,
): boolean {
  const { awaitingSync } = member
  if (awaitingSync === undefined) return false
  member.awaitingSync = undefined
  step.effects.push({ kind: 'syncResponse', to: awaitingSync, response })
  return true
}
