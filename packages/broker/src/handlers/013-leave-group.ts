import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  leaveGroupApi,
  leaveGroupRequestMember,
  leaveGroupResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
} from '@samsa/protocol'
import { mapAdmission } from '@samsa/coordinator'
import type { NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/** First LeaveGroup version that accepts several members in one request (KIP-345). */
const MEMBERS_VERSION = 3

/**
 * LeaveGroup, v0-5: one member up to v2; from v3 several, each with its own error. Static members can be identified
 * by instance id alone. If the group becomes empty, the response waits until that state is stored.
 */
export const leaveGroupHandler: NodeHandler<LeaveGroupRequest, LeaveGroupResponse> = {
  api: leaveGroupApi,
  versions: [0, 5],

  admit(request, context) {
    const { version, services } = context
    if (!context.may('read', groupResource(request.groupId))) {
      return respondWith(leaveGroupResponse({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }))
    }
    if (version >= MEMBERS_VERSION) return services.groups.leaveGroup(request)
    const members = [leaveGroupRequestMember({ memberId: request.memberId })]
    const left = services.groups.leaveGroup({ ...request, members })
    return mapAdmission(left, ofOnlyMember)
  },
}

function ofOnlyMember({ errorCode, members }: LeaveGroupResponse): LeaveGroupResponse {
  const own = errorCode === ErrorCode.NONE ? members[0]?.errorCode : errorCode
  return leaveGroupResponse({ errorCode: own ?? ErrorCode.NONE })
}
