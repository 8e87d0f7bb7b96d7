import { respondWith, nodeId } from '@samsa/base'
import { mapAdmission } from '@samsa/coordinator'
import {
  allocateProducerIdsApi,
  type AllocateProducerIdsRequest,
  allocateProducerIdsResponse,
  type AllocateProducerIdsResponse,
  ErrorCode,
} from '@samsa/protocol'
import { allocateProducerIds, noProducerIds } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/** AllocateProducerIds, v0 (KIP-730). Assigns the next block of 1,000 producer ids to a broker. */
export const allocateProducerIdsHandler: ControllerHandler<
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse
> = {
  api: allocateProducerIdsApi,
  versions: [0, 0],

  admit({ brokerId, brokerEpoch }, context) {
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) {
      return respondWith(allocateProducerIdsResponse({ errorCode: forbidden.errorCode }))
    }
    const operation = allocateProducerIds(nodeId(brokerId), brokerEpoch)
    const decided = context.services.controller.submit(operation, noProducerIds)
    return mapAdmission(decided, ({ errorCode, first, size }) =>
      errorCode === ErrorCode.NONE
        ? allocateProducerIdsResponse({ producerIdStart: first, producerIdLen: size })
        : allocateProducerIdsResponse({ errorCode }),
    )
  },
}
