import type { ClassicGroup } from './classic-group.ts'
import type { GroupStep } from './effects.ts'
import { respondToJoin, respondToSync, joinErrorResponse, syncErrorResponse } from './responses.ts'

/** Unloads a group that has moved to another coordinator or changed its type. Parked requests get the error. */
export function unloadGroup(group: ClassicGroup, errorCode: number, step: GroupStep): void {
  for (const member of group.members.values()) {
    respondToJoin(group, member, joinErrorResponse(errorCode, member.memberId), step)
    respondToSync(member, syncErrorResponse(errorCode), step)
  }
  if (group.state !== 'Dead') group.transitionTo('Dead', step.nowMs)
}
