import { ErrorCode } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupStep } from './effects.ts'
import { respondToJoin, respondToSync, joinErrorResponse, syncErrorResponse } from './responses.ts'

/** Unloads a group that has moved to another coordinator. Parked requests get NOT_COORDINATOR. */
export function unloadGroup(group: ClassicGroup, step: GroupStep): void {
  for (const member of group.members.values()) {
    respondToJoin(
      group,
      member,
      joinErrorResponse(ErrorCode.NOT_COORDINATOR, member.memberId),
      step,
    )
    respondToSync(member, syncErrorResponse(ErrorCode.NOT_COORDINATOR), step)
  }
  if (group.state !== 'Dead') group.transitionTo('Dead', step.nowMs)
}
