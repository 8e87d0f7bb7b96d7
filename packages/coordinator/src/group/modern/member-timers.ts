import type { GroupShard } from '../shard/group-shard.ts'
import { draftWrite, type GroupDraft } from './group-draft.ts'
import type { ModernMember } from './member.ts'

/** Backoff before retrying the removal of a timed-out member after the write has failed. */
const RETRY_MS = 500

export function memberTimerKey(timer: string, groupId: string, memberId: string): string {
  return `${timer} ${groupId.length} ${groupId}${memberId}`
}

/** Starts or restarts a timer at whose end `expire` removes a member, if the timeout still applies. */
export function startMemberTimer<Draft extends GroupDraft<ModernMember, object>>(
  { context }: GroupShard,
  key: string,
  delayMs: number,
  createDraft: (nowMs: number) => Draft,
  expire: (draft: Draft) => void,
): void {
  const { timers } = context
  // If removing a timed-out member fails, retry, unless its timer has been restarted because the member is back.
  const retry = (): void => {
    if (!timers.has(key)) timers.set(key, RETRY_MS, onTimeout)
  }
  const build = (draft: Draft): void => {
    // If pending group changes are rolled back, check this timeout again, even if it looks obsolete now. The
    // rollback may undo the change that made it obsolete.
    draft.onRolledBack.push(retry)
    expire(draft)
  }
  const onTimeout = (): void =>
    context.submit<void>({
      name: 'expireMember',
      decide: (_shard, nowMs) =>
        draftWrite<void, Draft>(createDraft(nowMs), build, () => undefined),
      errorResponse: () => undefined,
    })
  timers.setLiveness(key, delayMs, onTimeout)
}
