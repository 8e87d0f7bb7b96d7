import type { AclFilter, ApiError } from '@samsa/metadata'
import { type CreateAclsRequestCreation, ErrorCode } from '@samsa/protocol'
import type { SharedContext } from '../handlers/services.ts'
import { checkClusterAccess } from './authorized-operations.ts'

/**
 * The UNKNOWN value of the ACL enums. Apache Kafka treats a request containing it as malformed and closes the
 * connection.
 */
const UNKNOWN = 0

export function isMalformedAclFilter(filter: AclFilter): boolean {
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter
  return [resourceTypeFilter, patternTypeFilter, operation, permissionType].includes(UNKNOWN)
}

export function isMalformedAclCreation(creation: CreateAclsRequestCreation): boolean {
  const { resourceType, resourcePatternType, operation, permissionType } = creation
  return [resourceType, resourcePatternType, operation, permissionType].includes(UNKNOWN)
}

/** Returns the error for a request that creates or deletes ACLs, or null if the client is allowed. */
export function checkAclChangeAllowed(context: SharedContext): ApiError | null {
  if (context.services.authorizer.isEnabled) return checkClusterAccess(context, 'alter')
  return { errorCode: ErrorCode.SECURITY_DISABLED, message: 'No Authorizer is configured.' }
}
