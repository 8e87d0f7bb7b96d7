import { ErrorCode } from '@samsa/protocol'
import type { CommitAttempt } from '../offsets/commit-attempt.ts'
import type { AnyExclusiveGroup, ExclusiveMember } from './exclusive-group.ts'

/** First OffsetCommit version that carries a member epoch. */
const MEMBER_EPOCH_SINCE = 9

/**
 * Checks whether a client may commit offsets for a consumer or streams group. A member's commit can race with a
 * heartbeat that raises its epoch, so an older epoch is accepted for partitions that it has owned since then (KIP-1251).
 */
export function validateMemberCommit(group: AnyExclusiveGroup, commit: CommitAttempt): number {
  const { memberId, memberEpoch, version } = commit
  const isTransactional = version === 'transactional'
  if (memberEpoch < 0 && group.members.size === 0) return ErrorCode.NONE
  // Producers from before KIP-447 send no consumer member ID or epoch with their offset commits.
  const isAnonymous = memberEpoch === -1 && memberId === '' && commit.groupInstanceId === null
  if (isTransactional && isAnonymous) return ErrorCode.NONE
  const member = group.members.get(memberId)
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  if (!isTransactional && version < MEMBER_EPOCH_SINCE && !group.isClassic(member)) {
    return ErrorCode.UNSUPPORTED_VERSION
  }
  const { epoch } = member.current
  const hasOwnedAll = (): boolean =>
    commit.topics.every((topic) =>
      topic.partitions.every(({ partitionIndex }) => {
        const since = group.ownedSince(member, topic, partitionIndex)
        return since !== undefined && since <= memberEpoch
      }),
    )
  if (memberEpoch === epoch || (memberEpoch < epoch && hasOwnedAll())) return ErrorCode.NONE
  return staleEpochError(group, member)
}

/**
 * Validates the member ID and epoch of an OffsetFetch request. Admin clients and older consumers send neither, and
 * are accepted.
 */
export function validateMemberFetch(
  group: AnyExclusiveGroup,
  memberId: string | null,
  memberEpoch: number,
): number {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
  const member = group.members.get(memberId ?? '')
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  return member.current.epoch === memberEpoch ? ErrorCode.NONE : staleEpochError(group, member)
}

function staleEpochError(group: AnyExclusiveGroup, member: ExclusiveMember): number {
  return group.isClassic(member) ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH
}
