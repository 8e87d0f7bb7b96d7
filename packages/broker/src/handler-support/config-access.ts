import { ErrorCode } from '@samsa/protocol'
import type { SharedContext } from '../handlers/services.ts'
import { CLUSTER } from '../security/authorizer.ts'
import type { ApiError } from '@samsa/metadata'
import { resourceType } from '@samsa/config'
import type { AclOperation, Audited, Resource } from '@samsa/network'

interface AuthorizationTarget {
  readonly resource: Resource
  readonly apiError: ApiError
}

/** The resource to authorize config access against: the topic or group itself, otherwise the cluster. */
function authorizationTargetOf(type: number, name: string): AuthorizationTarget {
  switch (type) {
    case resourceType.topic:
      return {
        resource: { type: 'topic', name },
        apiError: {
          errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          message: 'Topic authorization failed.',
        },
      }
    case resourceType.group:
      return {
        resource: { type: 'group', name },
        apiError: {
          errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED,
          message: 'Group authorization failed.',
        },
      }
    default:
      return {
        resource: CLUSTER,
        apiError: {
          errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
          message: 'Cluster authorization failed.',
        },
      }
  }
}

/** Returns the authorization error for `operation` on a resource's configs, or null if the client is allowed. */
export function checkConfigAccess(
  context: SharedContext,
  operation: AclOperation,
  { resourceType: type, resourceName }: { resourceType: number; resourceName: string },
  audited: Audited = 'always',
): ApiError | null {
  const { resource, apiError } = authorizationTargetOf(type, resourceName)
  return context.may(operation, resource, audited) ? null : apiError
}
