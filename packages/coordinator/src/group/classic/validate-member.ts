import { ErrorCode } from '@samsa/protocol'
import type { ClassicGroup } from './classic-group.ts'

/**
 * Returns NONE for a current member, and FENCED_INSTANCE_ID if its group instance id now belongs to another member
 * id (KIP-345).
 */
export function validateMember(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): number {
  if (groupInstanceId !== null) {
    const current = group.staticMembers.get(groupInstanceId)
    if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID
  }
  return group.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
}

/**
 * Checks that the member belongs to the group, and returns ILLEGAL_GENERATION if its generation is not the current
 * one.
 */
export function validateGeneration(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
  generation: number,
): number {
  const errorCode = validateMember(group, memberId, groupInstanceId)
  if (errorCode !== ErrorCode.NONE || generation === group.generation) return errorCode
  return ErrorCode.ILLEGAL_GENERATION
}
