import { aclOperations, ErrorCode } from '@samsa/protocol'
import type { ApiError } from '@samsa/metadata'
import type { AclOperation, AuthorizingContext, Resource } from '@samsa/network'
import { CLUSTER, groupResource, topicResource } from '../security/authorizer.ts'

/**
 * Value of an authorized-operations bit field (KIP-430, one bit per AclOperation code) that the client did not
 * request.
 */
export const NO_AUTHORIZED_OPERATIONS = -2_147_483_648

const configOperations: readonly AclOperation[] = ['describeConfigs', 'alterConfigs']
const topicOperations: readonly AclOperation[] = [
  'read',
  'write',
  'create',
  'delete',
  'alter',
  'describe',
  ...configOperations,
]
const groupOperations: readonly AclOperation[] = ['read', 'delete', 'describe', ...configOperations]
const clusterOperations: readonly AclOperation[] = [
  'create',
  'alter',
  'describe',
  'clusterAction',
  'idempotentWrite',
  ...configOperations,
]

function bitsOf(
  context: AuthorizingContext,
  operations: readonly AclOperation[],
  resource: Resource,
): number {
  let bits = 0
  for (const operation of operations) {
    if (context.may(operation, resource, 'never')) bits |= 1 << aclOperations[operation]
  }
  return bits
}

/** Returns CLUSTER_AUTHORIZATION_FAILED, or null if the client may perform `operation` on the cluster. */
export function checkClusterAccess(
  context: AuthorizingContext,
  operation: AclOperation,
): ApiError | null {
  if (context.may(operation, CLUSTER)) return null
  const message = 'Cluster authorization failed.'
  return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message }
}

export function topicAuthorizedOperations(context: AuthorizingContext, name: string): number {
  return bitsOf(context, topicOperations, topicResource(name))
}

export function groupAuthorizedOperations(context: AuthorizingContext, groupId: string): number {
  return bitsOf(context, groupOperations, groupResource(groupId))
}

/** The client's authorized operations on the cluster as a bit field; 0 if it may not describe the cluster. */
export function clusterAuthorizedOperations(context: AuthorizingContext): number {
  return context.may('describe', CLUSTER) ? bitsOf(context, clusterOperations, CLUSTER) : 0
}
