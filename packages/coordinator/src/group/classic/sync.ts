import type { Completion } from '@samsa/base'
import { ErrorCode, type SyncGroupResponse } from '@samsa/protocol'
import { NO_ASSIGNMENT, type ClassicGroup } from './classic-group.ts'
import type { AfterStore, GroupStep } from './effects.ts'
import {
  applyAssignments,
  completeJoin,
  dropAssignments,
  rebalance,
  recordSync,
} from './rebalance.ts'
import {
  respondToJoin,
  respondToSync,
  joinErrorResponse,
  syncSuccessResponse,
  syncErrorResponse,
} from './responses.ts'
import { onMemberIdStored } from './static-member.ts'
import { validateGeneration } from './validate-member.ts'

/** A SyncGroup request. The group leader's request carries the assignments of all members. */
export interface SyncCommand {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly generation: number
  /** The protocol type that the member expects; null before SyncGroup v5. */
  readonly protocolType: string | null
  readonly protocol: string | null
  readonly assignments: ReadonlyMap<string, Uint8Array>
  readonly waiter: Completion<SyncGroupResponse>
}

export function syncGroup(group: ClassicGroup, command: SyncCommand, step: GroupStep): void {
  const { memberId, waiter } = command
  const errorCode = validateSync(group, command)
  const member = group.members.get(memberId)
  if (errorCode !== ErrorCode.NONE || member === undefined) {
    step.effects.push({ kind: 'syncResponse', to: waiter, response: syncErrorResponse(errorCode) })
    return
  }
  if (group.state === 'Stable') {
    recordSync(group, memberId, step)
    step.effects.push({
      kind: 'syncResponse',
      to: waiter,
      response: syncSuccessResponse(group, member),
    })
    return
  }
  if (member.awaitingSync !== undefined) {
    // The member resent SyncGroup on another connection, so fail the earlier, abandoned request.
    const response = syncErrorResponse(ErrorCode.REBALANCE_IN_PROGRESS)
    step.effects.push({ kind: 'syncResponse', to: member.awaitingSync, response })
  }
  member.awaitingSync = waiter
  recordSync(group, memberId, step)
  if (!group.isLeader(memberId)) return
  const assignments = new Map<string, Uint8Array>()
  for (const id of group.members.keys()) {
    assignments.set(id, command.assignments.get(id) ?? NO_ASSIGNMENT)
  }
  step.effects.push({
    kind: 'store',
    group: group.toStored((one) => assignments.get(one.memberId) ?? NO_ASSIGNMENT),
    after: { kind: 'assigned', generation: group.generation, assignments },
  })
}

/**
 * Continues after the write of a group record has committed (`errorCode` is NONE) or failed. Does nothing if the
 * group's state has changed in the meantime.
 */
export function onStoreCompleted(
  group: ClassicGroup,
  after: AfterStore,
  errorCode: number,
  step: GroupStep,
): void {
  switch (after.kind) {
    case 'created':
      group.isBeingCreated = false
      return errorCode === ErrorCode.NONE
        ? onCreated(group, step)
        : onCreateFailed(group, errorCode, step)
    case 'emptied':
      // If storing the now empty group failed, the log keeps an older generation. That is harmless: no member is
      // waiting for a response, and if that generation is reloaded, its members time out and the group becomes
      // empty again.
      return
    case 'renamed':
      return onMemberIdStored(group, after, errorCode, step)
    case 'assigned': {
      if (group.state !== 'CompletingRebalance' || group.generation !== after.generation) return
      if (errorCode === ErrorCode.NONE) return applyAssignments(group, after.assignments, step)
      dropAssignments(group, errorCode, step)
      rebalance(group, `storing the assignments failed with error ${errorCode}`, step)
    }
  }
}

/**
 * Continues once the record that creates a new group is committed. If the rebalance's join phase ended in the
 * meantime, starts the group's next generation now.
 */
function onCreated(group: ClassicGroup, step: GroupStep): void {
  const isDue = group.isJoinDue
  group.isJoinDue = false
  if (isDue && group.state === 'PreparingRebalance') completeJoin(group, step)
}

/** Writing the group's first record failed. Fails all parked JoinGroup and SyncGroup requests. */
function onCreateFailed(group: ClassicGroup, errorCode: number, step: GroupStep): void {
  for (const member of group.members.values()) {
    respondToJoin(group, member, joinErrorResponse(errorCode, ''), step)
    respondToSync(member, syncErrorResponse(errorCode), step)
  }
  group.transitionTo('Dead', step.nowMs)
}

function validateSync(group: ClassicGroup, command: SyncCommand): number {
  const { memberId, groupInstanceId, generation, protocolType, protocol } = command
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  const errorCode = validateGeneration(group, memberId, groupInstanceId, generation)
  if (errorCode !== ErrorCode.NONE) return errorCode
  if (differs(protocolType, group.protocolType) || differs(protocol, group.protocol)) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  }
  if (group.state === 'PreparingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS
  return ErrorCode.NONE
}

function differs(given: string | null, known: string | null): boolean {
  return given !== null && known !== null && given !== known
}
