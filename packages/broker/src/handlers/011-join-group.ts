import { answer } from '@samsa/base'
import {
  ErrorCode,
  joinGroupApi,
  type JoinGroupRequest,
  type JoinGroupResponse,
} from '@samsa/protocol'
import { joinRefusal, mapAdmission } from '@samsa/coordinator'
import { groupClientOf } from '../answers/group-client.ts'
import type { NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/** "No protocol" is null from here on, and the empty text before. */
const NULL_PROTOCOL_VERSION = 7

/**
 * JoinGroup, v0-9. Parked until the group's members have joined. v0 has one timeout for session and
 * rebalance; from v4 on a member first gets an id (MEMBER_ID_REQUIRED); v5 has static members; from v9
 * on a leader may be told to skip the assignment.
 */
export const joinGroupHandler: NodeHandler<JoinGroupRequest, JoinGroupResponse> = {
  api: joinGroupApi,
  versions: [0, 9],

  admit(request, context) {
    const { version, services } = context
    if (!context.may('read', groupResource(request.groupId))) {
      return answer(fitting(joinRefusal(ErrorCode.GROUP_AUTHORIZATION_FAILED, ''), version))
    }
    const joined = services.groups.joinGroup(request, groupClientOf(context))
    return mapAdmission(joined, (response) => fitting(response, version))
  },
}

function fitting(response: JoinGroupResponse, version: number): JoinGroupResponse {
  if (version >= NULL_PROTOCOL_VERSION || response.protocolName !== null) return response
  return { ...response, protocolName: '' }
}
