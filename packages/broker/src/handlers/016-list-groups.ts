import { respondWith } from '@samsa/base'
import { listGroupsApi, type ListGroupsRequest, type ListGroupsResponse } from '@samsa/protocol'
import type { NodeHandler } from './services.ts'
import { CLUSTER, groupResource } from '../security/authorizer.ts'

/**
 * ListGroups, v0-5. Lists the groups that this node coordinates, filtered by state from v4 (KIP-518) and by type
 * from v5 (KIP-848). A client without Describe on the cluster sees only the groups that it may describe.
 */
export const listGroupsHandler: NodeHandler<ListGroupsRequest, ListGroupsResponse> = {
  api: listGroupsApi,
  versions: [0, 5],

  admit(request, context) {
    const response = context.services.groups.listGroups(request)
    if (context.may('describe', CLUSTER, 'ifAllowed')) return respondWith(response)
    const groups = response.groups.filter(({ groupId }) =>
      context.may('describe', groupResource(groupId), 'ifAllowed'),
    )
    return respondWith({ ...response, groups })
  },
}
