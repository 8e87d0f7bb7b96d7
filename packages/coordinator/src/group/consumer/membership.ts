/** Times out and removes the members of a consumer group. */
import type { ClassicGroup } from '../classic/classic-group.ts'
import { memberTimerKey, startMemberTimer } from '../modern/member-timers.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import { ConsumerDraft } from './consumer-draft.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './member.ts'
import { downgradeIfAllClassic } from './migration.ts'

/**
 * A member is removed when one of its timers fires.
 *
 * | timer | runs while |
 * | --- | --- |
 * | session | always; every heartbeat restarts it |
 * | revoke | the member has partitions to give up |
 * | rejoin | a classic member was asked to rejoin |
 * | sync | a classic member has joined and not synced |
 */
const memberTimers = ['session', 'revoke', 'rejoin', 'sync'] as const

type MemberTimer = (typeof memberTimers)[number]

/** Removes members, which frees their partitions for the next target assignment. */
export function removeMembers(draft: ConsumerDraft, memberIds: ReadonlySet<string>): void {
  const { shard, groupId } = draft
  draft.removeMembers(memberIds)
  draft.updateGroupEpoch()
  if (draft.group.members.size === 0) draft.resetTargetAssignment()
  downgrade(draft)
  // Stop the members' timers only once their removal is committed. After a rollback they would need them again.
  draft.onCommitted.push(() => {
    for (const id of memberIds) {
      if (shard.consumerGroup(groupId)?.members.has(id) === true) continue
      stopTimers(shard, groupId, id)
    }
  })
}

/** Downgrades the group if all its members are classic, and returns the classic group if so. */
export function downgrade(draft: ConsumerDraft): ClassicGroup | undefined {
  const { shard, groupId } = draft
  const classic = downgradeIfAllClassic(draft)
  if (classic === undefined) return undefined
  // If the downgrade to a classic group is rolled back, restart the members' timers. Their heartbeats in the
  // meantime reset only the classic group's timers.
  draft.onRolledBack.push(() => {
    for (const member of shard.consumerGroup(groupId)?.members.values() ?? []) {
      if (classic.members.has(member.id)) resetTimers(shard, groupId, member)
    }
  })
  return classic
}

/**
 * Restarts a member's session timeout, and cancels its timers from before the group was converted between classic
 * and consumer.
 */
export function resetTimers(shard: GroupShard, groupId: string, member: ConsumerMember): void {
  stopTimers(shard, groupId, member.id)
  startTimer(shard, groupId, member, 'session')
}

function stopTimers(shard: GroupShard, groupId: string, memberId: string): void {
  for (const timer of memberTimers) stopTimer(shard, groupId, memberId, timer)
}

/** Starts the timers of a group that was loaded from the log. Each member gets a full timeout. */
export function restoreTimers(shard: GroupShard, { groupId, members }: ConsumerGroup): void {
  for (const member of members.values()) {
    startTimer(shard, groupId, member, 'session')
    if (member.current.state === 'UnrevokedPartitions' && member.metadata.classic === null) {
      startTimer(shard, groupId, member, 'revoke')
    }
  }
}

export function startTimer(
  shard: GroupShard,
  groupId: string,
  member: ConsumerMember,
  timer: MemberTimer,
): void {
  const { timers } = shard.context
  const { classic, rebalanceTimeoutMs } = member.metadata
  const key = memberTimerKey(timer, groupId, member.id)
  // Keep a running rejoin timer, so that asking the member to rejoin again does not extend its deadline.
  if (timer === 'rejoin' && timers.has(key)) return
  const delayMs =
    timer === 'session'
      ? (classic?.sessionTimeoutMs ??
        shard.environment.setting('consumer', groupId, 'session.timeout.ms'))
      : Math.max(rebalanceTimeoutMs, 0)
  const { id, current } = member
  const { epoch } = current
  startMemberTimer(
    shard,
    key,
    delayMs,
    (nowMs) => new ConsumerDraft(shard, groupId, nowMs),
    (draft) => expireMember(draft, { id, epoch, timer }),
  )
}

export function stopTimer(
  shard: GroupShard,
  groupId: string,
  memberId: string,
  timer: MemberTimer,
): void {
  shard.context.timers.cancel(memberTimerKey(timer, groupId, memberId))
}

interface Timeout {
  readonly id: string
  /** The member's epoch when the timer was started. */
  readonly epoch: number
  readonly timer: MemberTimer
}

function expireMember(draft: ConsumerDraft, timeout: Timeout): void {
  const member = draft.group.members.get(timeout.id)
  if (member === undefined || !isOverdue(member, timeout)) return
  const fields = { group: draft.groupId, member: member.id, timeout: timeout.timer }
  draft.shard.logger.log('info', 'removed a consumer group member that timed out', fields)
  removeMembers(draft, new Set([member.id]))
}

function isOverdue({ current, metadata }: ConsumerMember, { epoch, timer }: Timeout): boolean {
  if (timer === 'session') return true
  if (timer === 'revoke') return current.state === 'UnrevokedPartitions' && current.epoch === epoch
  return metadata.classic !== null && current.epoch === epoch
}
