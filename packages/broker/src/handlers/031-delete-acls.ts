import { respondWith, CLOSE_CONNECTION } from '@samsa/base'
import { deleteAcls, deleteAclsErrorResponse } from '@samsa/metadata'
import { deleteAclsApi, type DeleteAclsRequest, type DeleteAclsResponse } from '@samsa/protocol'
import { checkAclChangeAllowed, isMalformedAclFilter } from '../handler-support/acl-requests.ts'
import type { SharedHandler } from './services.ts'

/**
 * DeleteAcls, v1-3 (KIP-140). The controller handles each filter separately and responds once the change is
 * committed. Other nodes enforce it after they have fetched it.
 */
export const deleteAclsHandler: SharedHandler<DeleteAclsRequest, DeleteAclsResponse> = {
  api: deleteAclsApi,
  versions: [1, 3],
  isForController: ({ filters }) => !filters.some(isMalformedAclFilter),

  admit(request, context) {
    if (request.filters.some(isMalformedAclFilter)) return respondWith(CLOSE_CONNECTION)
    const apiError = checkAclChangeAllowed(context)
    if (apiError !== null) return respondWith(deleteAclsErrorResponse(request, apiError))
    return context.services.controller.submit(deleteAcls(request), (errorCode) =>
      deleteAclsErrorResponse(request, { errorCode, message: null }),
    )
  },
}
