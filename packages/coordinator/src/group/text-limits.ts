import { ErrorCode, type JoinGroupRequest } from '@samsa/protocol'
import { fits, TEXT_BYTES_MAX } from '../runtime/batch-parts.ts'

/** Length of the `-` and UUID that are appended to a name to form a member id. */
const MEMBER_ID_SUFFIX_BYTES = 37

/** Whether a group ID is too long to store in a record. Flexible request versions can carry such IDs. */
export function isGroupIdTooLong(groupId: string): boolean {
  return !fits(groupId, TEXT_BYTES_MAX)
}

/** Returns an error code if the member's strings are too long to store in a record, else NONE. */
export function validateMemberSizes(request: JoinGroupRequest, clientId: string | null): number {
  const { protocolType, protocols, groupInstanceId } = request
  const nameBytesMax = TEXT_BYTES_MAX - MEMBER_ID_SUFFIX_BYTES
  if (!fits(groupInstanceId ?? clientId ?? '', nameBytesMax)) return ErrorCode.INVALID_REQUEST
  const areProtocolsShort =
    fits(protocolType, TEXT_BYTES_MAX) && protocols.every(({ name }) => fits(name, TEXT_BYTES_MAX))
  return areProtocolsShort ? ErrorCode.NONE : ErrorCode.INCONSISTENT_GROUP_PROTOCOL
}
