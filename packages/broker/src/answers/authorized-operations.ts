import { ErrorCode } from '@samsa/protocol'
import type { Refusal } from '@samsa/metadata'
import type { AclOperation, RequestContext, Resource } from '@samsa/network'
import type { NodeServices } from '../handlers/services.ts'
import { CLUSTER } from '../security/authorizer.ts'

/** What a principal may do, one bit per code of Kafka's AclOperation (KIP-430); not asked for. */
export const NO_AUTHORIZED_OPERATIONS = -2_147_483_648

/** Of a request whose handler may reach no more than that. */
type Asked = RequestContext<Pick<NodeServices, 'authorizer'>>

type Bit = readonly [operation: AclOperation, code: number]

const topicOperations: readonly Bit[] = [
  ['read', 3],
  ['write', 4],
  ['create', 5],
  ['delete', 6],
  ['alter', 7],
  ['describe', 8],
  ['describeConfigs', 10],
  ['alterConfigs', 11],
]

const clusterOperations: readonly Bit[] = [
  ['create', 5],
  ['alter', 7],
  ['describe', 8],
  ['clusterAction', 9],
  ['describeConfigs', 10],
  ['alterConfigs', 11],
  ['idempotentWrite', 12],
]

function bitsOf(context: Asked, operations: readonly Bit[], resource: Resource): number {
  let bits = 0
  for (const [operation, code] of operations) {
    if (context.may(operation, resource)) bits |= 1 << code
  }
  return bits
}

/** Null where the client may do `operation` to the cluster. */
export function clusterRefusal(context: Asked, operation: AclOperation): Refusal | null {
  if (context.may(operation, CLUSTER)) return null
  const message = 'Cluster authorization failed.'
  return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message }
}

export function topicAuthorizedOperations(context: Asked, name: string): number {
  return bitsOf(context, topicOperations, { type: 'topic', name })
}

/** 0 for whoever may not even describe the cluster. */
export function clusterAuthorizedOperations(context: Asked): number {
  return context.may('describe', CLUSTER) ? bitsOf(context, clusterOperations, CLUSTER) : 0
}
