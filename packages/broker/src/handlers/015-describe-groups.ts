import { answer } from '@samsa/base'
import {
  describeGroupsApi,
  describeGroupsResponse,
  ErrorCode,
  type DescribeGroupsRequest,
  type DescribeGroupsResponse,
  type DescribeGroupsResponseGroup,
} from '@samsa/protocol'
import { describeRefusal } from '@samsa/coordinator'
import { groupAuthorizedOperations } from '../answers/authorized-operations.ts'
import type { NodeContext, NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/**
 * DescribeGroups, v0-6: groups that are committed, with their members as they are now. One that does
 * not exist is "Dead", from v6 on GROUP_ID_NOT_FOUND as well (KIP-1043). Each is told once in an answer: a
 * request may name one a hundred thousand times.
 */
export const describeGroupsHandler: NodeHandler<DescribeGroupsRequest, DescribeGroupsResponse> = {
  api: describeGroupsApi,
  versions: [0, 6],

  admit(request, context) {
    const { includeAuthorizedOperations } = request
    const told = new Set<string>()
    const groups = request.groups.map((groupId) => {
      if (told.has(groupId)) return describeRefusal(groupId, ErrorCode.INVALID_REQUEST)
      told.add(groupId)
      const group = describe(groupId, context)
      if (includeAuthorizedOperations && group.errorCode === ErrorCode.NONE) {
        group.authorizedOperations = groupAuthorizedOperations(context, groupId)
      }
      return group
    })
    return answer(describeGroupsResponse({ groups }))
  },
}

function describe(groupId: string, context: NodeContext): DescribeGroupsResponseGroup {
  return context.may('describe', groupResource(groupId))
    ? context.services.groups.describeGroup(groupId, context.version)
    : describeRefusal(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
}
