/** Times out and removes the members of a streams group. */
import { memberTimerKey, startMemberTimer } from '../modern/member-timers.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import type { StreamsMember } from './member.ts'
import { StreamsDraft } from './streams-draft.ts'
import type { StreamsGroup } from './streams-group.ts'

/** Every heartbeat restarts the session timer. The revoke timer runs while the member has tasks to give up. */
const memberTimers = ['session', 'revoke'] as const

type MemberTimer = (typeof memberTimers)[number]

const timerKey = (timer: MemberTimer, groupId: string, memberId: string): string =>
  memberTimerKey(`streams ${timer}`, groupId, memberId)

export function startStreamsTimer(
  shard: GroupShard,
  groupId: string,
  { id, current: { epoch }, metadata }: StreamsMember,
  timer: MemberTimer,
): void {
  const delayMs =
    timer === 'session'
      ? shard.environment.setting('streams', groupId, 'session.timeout.ms')
      : Math.max(metadata.rebalanceTimeoutMs, 0)
  const createDraft = (nowMs: number): StreamsDraft => new StreamsDraft(shard, groupId, nowMs)
  startMemberTimer(shard, timerKey(timer, groupId, id), delayMs, createDraft, (draft) => {
    const current = draft.group.members.get(id)?.current
    // The member was replaced by a static member, or its join was rolled back.
    if (current === undefined) return void draft.group.taskOffsets.delete(id)
    if (timer === 'revoke' && (current.state !== 'UnrevokedTasks' || current.epoch !== epoch))
      return
    const fields = { group: groupId, member: id, timeout: timer }
    shard.logger.log('info', 'removed a streams group member that timed out', fields)
    removeStreamsMember(draft, id)
  })
}

/** Starts the timers of a group that was loaded from the log. Each member gets a full timeout. */
export function restoreStreamsTimers(shard: GroupShard, { groupId, members }: StreamsGroup): void {
  for (const member of members.values()) {
    startStreamsTimer(shard, groupId, member, 'session')
    if (member.current.state === 'UnrevokedTasks')
      startStreamsTimer(shard, groupId, member, 'revoke')
  }
}

export function removeStreamsMember(draft: StreamsDraft, memberId: string): void {
  const { shard, groupId } = draft
  draft.removeMembers([memberId])
  draft.updateGroupEpoch()
  if (draft.group.members.size === 0) draft.resetTargetAssignment()
  // Stop the member's timers only once its removal is committed. After a rollback it would need them again.
  draft.onCommitted.push(() => {
    if (draft.group.members.has(memberId)) return
    draft.group.taskOffsets.delete(memberId)
    for (const timer of memberTimers)
      shard.context.timers.cancel(timerKey(timer, groupId, memberId))
  })
}
