import { respondWith } from '@samsa/base'
import {
  alterPartitionApi,
  type AlterPartitionRequest,
  alterPartitionResponse,
  type AlterPartitionResponse,
} from '@samsa/protocol'
import { alterPartition } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/**
 * AlterPartition, v2-3 (KIP-497). A partition leader requests an ISR change, from v3 with the members' broker
 * epochs (KIP-903). The controller handles each partition separately.
 */
export const alterPartitionHandler: ControllerHandler<
  AlterPartitionRequest,
  AlterPartitionResponse
> = {
  api: alterPartitionApi,
  versions: [2, 3],

  admit(request, context) {
    const errorResponse = (errorCode: number): AlterPartitionResponse =>
      alterPartitionResponse({ errorCode })
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) return respondWith(errorResponse(forbidden.errorCode))
    if (request.topics.length === 0) return respondWith(alterPartitionResponse())
    return context.services.controller.submit(alterPartition(request), errorResponse)
  },
}
