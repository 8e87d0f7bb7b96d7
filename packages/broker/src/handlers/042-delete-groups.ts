import {
  deleteGroupsApi,
  deleteGroupsResponse,
  deleteGroupsResponseResult,
  ErrorCode,
  type DeleteGroupsRequest,
  type DeleteGroupsResponse,
} from '@samsa/protocol'
import { mapAdmission } from '@samsa/coordinator'
import type { NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/**
 * DeleteGroups, v0-3. Deletes each group with all its offsets and responds once the deletion is committed. A group
 * with members gets NON_EMPTY_GROUP, an unknown group GROUP_ID_NOT_FOUND. As in Apache Kafka, these errors leave the
 * error message of v3 null.
 */
export const deleteGroupsHandler: NodeHandler<DeleteGroupsRequest, DeleteGroupsResponse> = {
  api: deleteGroupsApi,
  versions: [0, 3],

  admit(request, context) {
    const allowed: string[] = []
    const denied: string[] = []
    for (const groupId of new Set(request.groupsNames)) {
      if (context.may('delete', groupResource(groupId))) allowed.push(groupId)
      else denied.push(groupId)
    }
    const errors = denied.map((groupId) =>
      deleteGroupsResponseResult({ groupId, errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }),
    )
    const deleted = context.services.groups.deleteGroups(allowed)
    return mapAdmission(deleted, (results) =>
      deleteGroupsResponse({ results: [...results, ...errors] }),
    )
  },
}
