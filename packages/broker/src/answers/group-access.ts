import type { NodeContext } from '../handlers/services.ts'
import type { GroupClient } from '@samsa/coordinator'
import type { AclOperation } from '@samsa/network'
import { groupResource } from '../security/authorizer.ts'

/** KIP-430: codes of the operations that groups know, one bit each. */
const groupOperations: readonly (readonly [operation: AclOperation, code: number])[] = [
  ['read', 3],
  ['delete', 6],
  ['describe', 8],
  ['describeConfigs', 10],
  ['alterConfigs', 11],
]

export function groupAuthorizedOperations(context: NodeContext, groupId: string): number {
  let bits = 0
  for (const [operation, code] of groupOperations) {
    if (context.may(operation, groupResource(groupId))) bits |= 1 << code
  }
  return bits
}

export function groupClientOf({ version, clientId, connection }: NodeContext): GroupClient {
  return { version, clientId, host: connection.remote.host }
}
