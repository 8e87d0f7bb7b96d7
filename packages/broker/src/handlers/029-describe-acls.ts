import { respondWith, CLOSE_CONNECTION } from '@samsa/base'
import { matchesAclFilter, type ApiError } from '@samsa/metadata'
import {
  describeAclsApi,
  type DescribeAclsRequest,
  type DescribeAclsResponse,
  describeAclsResponse,
  describeAclsResponseResource,
  describeAclsResponseResourceAcl,
  ErrorCode,
} from '@samsa/protocol'
import { isMalformedAclFilter } from '../handler-support/acl-requests.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'
import type { SharedHandler } from './services.ts'

const disabled: ApiError = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  message: 'No Authorizer is configured on the broker',
}

/**
 * DescribeAcls, v1-3 (KIP-140). Returns the ACLs in this node's metadata image that match a filter, grouped by
 * resource pattern.
 */
export const describeAclsHandler: SharedHandler<DescribeAclsRequest, DescribeAclsResponse> = {
  api: describeAclsApi,
  versions: [1, 3],

  admit(filter, context) {
    if (isMalformedAclFilter(filter)) return respondWith(CLOSE_CONNECTION)
    const { authorizer, metadata } = context.services
    const apiError = authorizer.isEnabled ? checkClusterAccess(context, 'describe') : disabled
    if (apiError !== null) {
      return respondWith(
        describeAclsResponse({ errorCode: apiError.errorCode, errorMessage: apiError.message }),
      )
    }
    const matching = [...metadata.image().acls.values()].filter((acl) =>
      matchesAclFilter(filter, acl),
    )
    const byPattern = Map.groupBy(
      matching,
      (acl) => `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`,
    )
    const resources = Array.from(byPattern.values(), (ofPattern) => {
      const { resourceType, resourceName, patternType } = ofPattern[0]!
      const acls = ofPattern.map(({ principal, host, operation, permissionType }) =>
        describeAclsResponseResourceAcl({ principal, host, operation, permissionType }),
      )
      return describeAclsResponseResource({ resourceType, resourceName, patternType, acls })
    })
    return respondWith(describeAclsResponse({ errorMessage: '', resources }))
  },
}
