import { ErrorCode, type JoinGroupRequest } from '@samsa/protocol'

/** Maximum size of a string in a record, whose length is an int16. */
const TEXT_BYTES_MAX = 32_767
/** Length of the `-` and UUID that are appended to a name to form a member id. */
const MEMBER_ID_SUFFIX_BYTES = 37
const UTF8_BYTES_MAX = 3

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

function fits(text: string, bytesMax: number): boolean {
  return text.length * UTF8_BYTES_MAX <= bytesMax || Buffer.byteLength(text) <= bytesMax
}
