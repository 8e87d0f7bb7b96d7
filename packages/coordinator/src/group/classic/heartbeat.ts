import { ErrorCode } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'
import { validateGeneration } from './validate-member.ts'

/**
 * Returns the error code for a member's heartbeat, without side effects. The caller extends the member's session
 * after NONE or REBALANCE_IN_PROGRESS.
 */
export function heartbeat(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  generation: number,
): number {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  const errorCode = validateGeneration(group, memberId, groupInstanceId, generation)
  if (errorCode !== ErrorCode.NONE) return errorCode
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}

/**
 * Checks whether a client may commit offsets for this group now. A consumer with manual partition assignment
 * (generation −1) may commit only while the group has no members.
 */
export function validateOffsetCommit(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  generation: number,
): number {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  if (generation < 0 && group.state === 'Empty') return ErrorCode.NONE
  if (generation < 0 && memberId === '' && groupInstanceId === null) {
    return ErrorCode.UNKNOWN_MEMBER_ID
  }
  const errorCode = validateGeneration(group, memberId, groupInstanceId, generation)
  if (errorCode !== ErrorCode.NONE) return errorCode
  return group.state === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}
