import type { Completion } from '@samsa/base'
import { ErrorCode, type SyncGroupResponse } from '@samsa/protocol'
import { NO_ASSIGNMENT, type ClassicGroup } from './classic-group.ts'
import type { AfterStore, GroupTurn } from './effects.ts'
import { assign, completeJoin, dropAssignments, rebalance, syncArrived } from './rebalance.ts'
import { answerJoin, answerSync, joinRefusal, synced, syncRefusal } from './responses.ts'
import { renameStored } from './static-member.ts'
import { generationRefusal } from './validate-member.ts'

/** A SyncGroup request. The group leader's request carries the assignments of all members. */
export interface SyncCommand {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly generation: number
  /** Null before SyncGroup v5. */
  readonly protocolType: string | null
  readonly protocol: string | null
  readonly assignments: ReadonlyMap<string, Uint8Array>
  readonly waiter: Completion<SyncGroupResponse>
}

export function syncGroup(group: ClassicGroup, command: SyncCommand, turn: GroupTurn): void {
  const { memberId, waiter } = command
  const refusal = syncRefusalOf(group, command)
  const member = group.members.get(memberId)
  if (refusal !== ErrorCode.NONE || member === undefined) {
    turn.effects.push({ kind: 'syncResponse', to: waiter, response: syncRefusal(refusal) })
    return
  }
  if (group.state === 'Stable') {
    syncArrived(group, memberId, turn)
    turn.effects.push({ kind: 'syncResponse', to: waiter, response: synced(group, member) })
    return
  }
  if (member.awaitingSync !== undefined) {
    // The member resent SyncGroup on another connection, so fail the earlier, abandoned request.
    const response = syncRefusal(ErrorCode.REBALANCE_IN_PROGRESS)
    turn.effects.push({ kind: 'syncResponse', to: member.awaitingSync, response })
  }
  member.awaitingSync = waiter
  syncArrived(group, memberId, turn)
  if (!group.isLeader(memberId)) return
  const assignments = new Map<string, Uint8Array>()
  for (const id of group.members.keys()) {
    assignments.set(id, command.assignments.get(id) ?? NO_ASSIGNMENT)
  }
  turn.effects.push({
    kind: 'store',
    group: group.toStored((one) => assignments.get(one.memberId) ?? NO_ASSIGNMENT),
    after: { kind: 'assigned', generation: group.generation, assignments },
  })
}

/**
 * Continues after the write of a group record has committed (`errorCode` is NONE) or failed. Does nothing if the
 * group's state has changed in the meantime.
 */
export function storeEnded(
  group: ClassicGroup,
  after: AfterStore,
  refusal: number,
  turn: GroupTurn,
): void {
  switch (after.kind) {
    case 'created':
      group.isBeingCreated = false
      return refusal === ErrorCode.NONE ? created(group, turn) : notCreated(group, refusal, turn)
    case 'emptied':
      // If the write failed, the log keeps an older generation. That is harmless: no member is waiting, and after a
      // reload its sessions expire too.
      return
    case 'renamed':
      return renameStored(group, after, refusal, turn)
    case 'assigned': {
      if (group.state !== 'CompletingRebalance' || group.generation !== after.generation) return
      if (refusal === ErrorCode.NONE) return assign(group, after.assignments, turn)
      dropAssignments(group, refusal, turn)
      rebalance(group, `storing the assignments failed with error ${refusal}`, turn)
    }
  }
}

/** The group's first record is committed. The initial rebalance delay may already have ended. */
function created(group: ClassicGroup, turn: GroupTurn): void {
  const isDue = group.isJoinDue
  group.isJoinDue = false
  if (isDue && group.state === 'PreparingRebalance') completeJoin(group, turn)
}

/** Writing the group's first record failed. Fails all parked JoinGroup and SyncGroup requests. */
function notCreated(group: ClassicGroup, refusal: number, turn: GroupTurn): void {
  for (const member of group.members.values()) {
    answerJoin(group, member, joinRefusal(refusal, ''), turn)
    answerSync(member, syncRefusal(refusal), turn)
  }
  group.transitionTo('Dead', turn.nowMs)
}

function syncRefusalOf(group: ClassicGroup, command: SyncCommand): number {
  const { memberId, groupInstanceId, generation, protocolType, protocol } = command
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  const refusal = generationRefusal(group, memberId, groupInstanceId, generation)
  if (refusal !== ErrorCode.NONE) return refusal
  if (differs(protocolType, group.protocolType) || differs(protocol, group.protocol)) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  }
  if (group.state === 'PreparingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS
  return ErrorCode.NONE
}

function differs(given: string | null, known: string | null): boolean {
  return given !== null && known !== null && given !== known
}
