import { aclOperations, ErrorCode } from '@samsa/protocol'
import type { Refusal } from '@samsa/metadata'
import type { AclOperation, AuthorizingContext, Resource } from '@samsa/network'
import { CLUSTER, groupResource, topicResource } from '../security/authorizer.ts'

/** What a principal may do, one bit per code of Kafka's AclOperation (KIP-430); not asked for. */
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

/** Null where the client may do `operation` to the cluster. */
export function clusterRefusal(
  context: AuthorizingContext,
  operation: AclOperation,
): Refusal | null {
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

/** 0 for a client that may not even describe the cluster. */
export function clusterAuthorizedOperations(context: AuthorizingContext): number {
  return context.may('describe', CLUSTER) ? bitsOf(context, clusterOperations, CLUSTER) : 0
}
