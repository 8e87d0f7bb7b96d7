import { respondWith } from '@samsa/base'
import {
  describeGroupsApi,
  describeGroupsResponse,
  ErrorCode,
  type DescribeGroupsRequest,
  type DescribeGroupsResponse,
  type DescribeGroupsResponseGroup,
} from '@samsa/protocol'
import { describeErrorResponse } from '@samsa/coordinator'
import { groupAuthorizedOperations } from '../handler-support/authorized-operations.ts'
import type { NodeContext, NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/**
 * DescribeGroups, v0-6. Describes the groups whose creation has been committed, with their current members. An
 * unknown group has state "Dead" and, from v6, GROUP_ID_NOT_FOUND (KIP-1043). To bound the response size, a
 * repeated group ID gets INVALID_REQUEST.
 */
export const describeGroupsHandler: NodeHandler<DescribeGroupsRequest, DescribeGroupsResponse> = {
  api: describeGroupsApi,
  versions: [0, 6],

  admit(request, context) {
    const { includeAuthorizedOperations } = request
    const seen = new Set<string>()
    const groups = request.groups.map((groupId) => {
      if (seen.has(groupId)) return describeErrorResponse(groupId, ErrorCode.INVALID_REQUEST)
      seen.add(groupId)
      const group = describe(groupId, context)
      if (includeAuthorizedOperations && group.errorCode === ErrorCode.NONE) {
        group.authorizedOperations = groupAuthorizedOperations(context, groupId)
      }
      return group
    })
    return respondWith(describeGroupsResponse({ groups }))
  },
}

function describe(groupId: string, context: NodeContext): DescribeGroupsResponseGroup {
  return context.may('describe', groupResource(groupId))
    ? context.services.groups.describeGroup(groupId, context.version)
    : describeErrorResponse(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
}
