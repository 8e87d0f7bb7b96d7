import { ErrorCode } from '@samsa/protocol'
import { ClassicGroup } from '../classic/classic-group.ts'
import { validateOffsetCommit } from '../classic/heartbeat.ts'
import { validateGeneration } from '../classic/validate-member.ts'
import { GROUP_KEY, groupTombstone, type StoredGroup, storedGroup } from '../group-records.ts'
import { decodeGroupValue } from '../modern/records.ts'
import type { CommitAttempt } from '../offsets/commit-attempt.ts'
import type { GroupStore, GroupType } from './group-type.ts'

export const classicType: GroupType<StoredGroup> = {
  replay(store, key, { value }) {
    if (key.type !== GROUP_KEY) return false
    const groupId = key.message.group
    if (value === null) store.deleteIfType(groupId, 'classic')
    else store.groups.set(groupId, storedGroup(decodeGroupValue(GROUP_KEY, value)))
    return true
  },

  summarize(store, groupId, committed) {
    const group = visibleGroup(store, groupId, committed)
    return {
      groupState: group?.state ?? 'Empty',
      protocolType: (group ?? committed).protocolType ?? '',
    }
  },

  validateCommit({ live }, groupId, _stored, commit) {
    const { memberId, groupInstanceId, memberEpoch: generation } = commit
    const group = live.get(groupId)?.group
    if (group === undefined) return generation < 0 ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
    return commit.version === 'transactional'
      ? validateTransactionalCommit(group, commit)
      : validateOffsetCommit(group, memberId, groupInstanceId, generation)
  },

  isEmpty: ({ live }, groupId) => (live.get(groupId)?.group.state ?? 'Empty') === 'Empty',

  tombstones: ({ writer }, groupId) => [groupTombstone(groupId, writer)],
}

/**
 * Validates the sender of a TxnOffsetCommit. Unlike OffsetCommit, it may commit during a rebalance. It may also omit
 * the member ID, because producers before KIP-447 cannot send one.
 */
function validateTransactionalCommit(
  group: ClassicGroup,
  { memberId, groupInstanceId, memberEpoch: generationId }: CommitAttempt,
): number {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  const namesMember = memberId !== '' || groupInstanceId !== null
  if (generationId < 0 && (group.state === 'Empty' || !namesMember)) return ErrorCode.NONE
  return validateGeneration(group, memberId, groupInstanceId, generationId)
}

/**
 * Returns the group state to report to clients; undefined if the group has no members. While a newer group record
 * is uncommitted and may still be lost, the last committed state is reported.
 */
export function visibleGroup(
  store: GroupStore,
  groupId: string,
  committed: StoredGroup,
): ClassicGroup | undefined {
  const group = store.live.get(groupId)?.group
  const isRebalancing = group !== undefined && group.state !== 'Stable'
  if (isRebalancing || store.groups.get(groupId) === committed) return group
  return committed.members.length === 0 ? undefined : ClassicGroup.from(groupId, committed)
}
