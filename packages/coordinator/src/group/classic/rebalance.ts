import { ErrorCode } from '@samsa/protocol'
import { NO_ASSIGNMENT, type ClassicGroup } from './classic-group.ts'
import { note, type GroupTurn, type InitialDelay } from './effects.ts'
import { canPrepareRebalance } from './group-state.ts'
import type { Member } from './member.ts'
import { answerJoin, answerSync, joined, joinRefusal, synced, syncRefusal } from './responses.ts'

/** Starts a rebalance if the group's state allows it. Otherwise checks whether the current join phase is complete. */
export function rebalance(group: ClassicGroup, reason: string, turn: GroupTurn): void {
  if (canPrepareRebalance(group.state)) prepareRebalance(group, reason, turn)
  else completeJoinIfReady(group, turn)
}

/**
 * Starts a rebalance. Members waiting for an assignment get REBALANCE_IN_PROGRESS now, the others on their next
 * heartbeat. A previously empty group first waits for more members.
 */
export function prepareRebalance(group: ClassicGroup, reason: string, turn: GroupTurn): void {
  if (group.state === 'CompletingRebalance') {
    dropAssignments(group, ErrorCode.REBALANCE_IN_PROGRESS, turn)
  }
  endSync(group, turn)
  const isInitial = group.state === 'Empty'
  if (isInitial) {
    const delayMs = turn.settings.initialRebalanceDelayMs
    const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0)
    turn.effects.push({ kind: 'joinTimer', delayMs, initial: { delayMs, remainingMs } })
  }
  group.transitionTo('PreparingRebalance', turn.nowMs)
  note(turn, `rebalancing group in generation ${group.generation}: ${reason}`)
  if (isInitial) return
  if (group.hasAllJoined) completeJoin(group, turn)
  else turn.effects.push({ kind: 'joinTimer', delayMs: group.rebalanceTimeoutMs, initial: null })
}

/** Completes the join phase if all members have joined. An initial rebalance completes only by its timer. */
export function completeJoinIfReady(group: ClassicGroup, turn: GroupTurn): void {
  if (group.state !== 'PreparingRebalance' || group.previousState === 'Empty') return
  if (group.hasAllJoined) completeJoin(group, turn)
}

/**
 * Handles the join timeout: completes the join phase without the missing members, or extends the initial rebalance
 * delay.
 */
export function joinTimerEnded(
  group: ClassicGroup,
  initial: InitialDelay | null,
  turn: GroupTurn,
): void {
  if (group.state !== 'PreparingRebalance') return
  if (initial === null || !group.hasNewMember || initial.remainingMs === 0) {
    return completeJoin(group, turn)
  }
  group.hasNewMember = false
  const delayMs = Math.min(turn.settings.initialRebalanceDelayMs, initial.remainingMs)
  const remainingMs = Math.max(initial.remainingMs - initial.delayMs, 0)
  turn.effects.push({ kind: 'joinTimer', delayMs, initial: { delayMs, remainingMs } })
}

/**
 * Starts the next generation, deferred until the group's first record is committed. Dynamic members that have not
 * rejoined are removed; static members stay until their session expires.
 */
export function completeJoin(group: ClassicGroup, turn: GroupTurn): void {
  turn.effects.push({ kind: 'endJoinTimer' })
  if (group.isBeingCreated) {
    group.isJoinDue = true
    return
  }
  for (const member of [...group.members.values()]) {
    if (member.awaitingJoin !== undefined || member.isStatic) continue
    group.remove(member.memberId)
    turn.effects.push({ kind: 'endSession', memberId: member.memberId })
    note(turn, `removed member ${member.memberId}: it did not rejoin in time`)
  }
  if (!group.electJoinedLeader() && group.members.size > 0) {
    // Only static members remain and none has rejoined, so there is no leader. Keep waiting until one rejoins or
    // their sessions expire.
    turn.effects.push({ kind: 'joinTimer', delayMs: group.rebalanceTimeoutMs, initial: null })
    return
  }
  group.beginGeneration(turn.nowMs)
  if (group.state === 'Empty') {
    const stored = group.toStored(() => NO_ASSIGNMENT)
    turn.effects.push({ kind: 'store', group: stored, after: { kind: 'emptied' } })
    return
  }
  note(turn, `generation ${group.generation} started with ${group.members.size} members`)
  for (const member of group.members.values()) {
    answerJoin(group, member, joined(group, member.memberId), turn)
    extendSession(member, turn)
    member.isNew = false
    group.pendingSync.add(member.memberId)
  }
  turn.effects.push({
    kind: 'syncTimer',
    timeoutMs: group.rebalanceTimeoutMs,
    generation: group.generation,
  })
}

/** Removes the members that did not send SyncGroup in time. */
export function syncTimerEnded(group: ClassicGroup, generation: number, turn: GroupTurn): void {
  if (generation !== group.generation || group.pendingSync.size === 0) return
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return
  const missing = [...group.pendingSync]
  for (const memberId of missing) {
    group.remove(memberId)
    turn.effects.push({ kind: 'endSession', memberId })
  }
  prepareRebalance(group, `timed out waiting for SyncGroup from ${missing.join(', ')}`, turn)
}

/** Handles the session timeout of a member or of a pending member id. */
export function sessionEnded(group: ClassicGroup, memberId: string, turn: GroupTurn): void {
  if (group.pendingJoin.has(memberId)) {
    group.remove(memberId)
    note(turn, `pending member id ${memberId} expired unused`)
    completeIfLastMissing(group, turn)
    return
  }
  const member = group.members.get(memberId)
  if (member === undefined || member.hasSatisfiedHeartbeat) return
  removeMember(group, member, turn)
  if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
    rebalance(group, `session of member ${memberId} expired`, turn)
  } else completeIfLastMissing(group, turn)
}

/** Removes a member. Its parked JoinGroup or SyncGroup request gets UNKNOWN_MEMBER_ID. */
export function removeMember(group: ClassicGroup, member: Member, turn: GroupTurn): void {
  answerJoin(group, member, joinRefusal(ErrorCode.UNKNOWN_MEMBER_ID, ''), turn)
  answerSync(member, syncRefusal(ErrorCode.UNKNOWN_MEMBER_ID), turn)
  group.remove(member.memberId)
  turn.effects.push({ kind: 'endSession', memberId: member.memberId })
}

/** Stores each member's assignment and responds to the parked SyncGroup requests. */
export function assign(
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
  turn: GroupTurn,
): void {
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? NO_ASSIGNMENT
    if (answerSync(member, synced(group, member), turn)) extendSession(member, turn)
  }
  group.transitionTo('Stable', turn.nowMs)
}

/** Clears this generation's assignments and fails the parked SyncGroup requests with `errorCode`. */
export function dropAssignments(group: ClassicGroup, errorCode: number, turn: GroupTurn): void {
  for (const member of group.members.values()) {
    member.assignment = NO_ASSIGNMENT
    if (answerSync(member, syncRefusal(errorCode), turn)) extendSession(member, turn)
  }
}

export function extendSession(member: Member, turn: GroupTurn): void {
  const { memberId, sessionTimeoutMs } = member
  turn.effects.push({ kind: 'session', memberId, timeoutMs: sessionTimeoutMs })
}

/** Records a member's SyncGroup request. Cancels the sync timer once all members have sent one. */
export function syncArrived(group: ClassicGroup, memberId: string, turn: GroupTurn): void {
  group.pendingSync.delete(memberId)
  if (group.pendingSync.size === 0) turn.effects.push({ kind: 'endSyncTimer' })
}

function endSync(group: ClassicGroup, turn: GroupTurn): void {
  group.pendingSync.clear()
  turn.effects.push({ kind: 'endSyncTimer' })
}

function completeIfLastMissing(group: ClassicGroup, turn: GroupTurn): void {
  if (group.state === 'PreparingRebalance' && group.hasAllJoined) completeJoin(group, turn)
}
