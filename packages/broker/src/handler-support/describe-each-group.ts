import { ErrorCode } from '@samsa/protocol'
import type { NodeContext } from '../handlers/services.ts'
import { groupAuthorizedOperations } from './authorized-operations.ts'

/**
 * Describes the consumer, share or streams groups of a request, in its order. To bound the response size, a repeated
 * group ID gets INVALID_REQUEST.
 */
export function describeEachGroup<
  Group extends { errorCode: number; authorizedOperations: number },
>(
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
  context: NodeContext,
  describe: (groupId: string, context: NodeContext) => Group,
  describeError: (groupId: string, errorCode: number) => Group,
): Group[] {
  const seen = new Set<string>()
  return request.groupIds.map((groupId) => {
    if (seen.has(groupId)) return describeError(groupId, ErrorCode.INVALID_REQUEST)
    seen.add(groupId)
    const group = describe(groupId, context)
    if (request.includeAuthorizedOperations && group.errorCode === ErrorCode.NONE) {
      group.authorizedOperations = groupAuthorizedOperations(context, groupId)
    }
    return group
  })
}
