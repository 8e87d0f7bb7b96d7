import { respondWith, Completion } from '@samsa/base'
import {
  ErrorCode,
  initProducerIdApi,
  initProducerIdResponse,
  type InitProducerIdRequest,
  type InitProducerIdResponse,
} from '@samsa/protocol'
import { TRANSACTIONS_UNSERVED } from '@samsa/replica'
import type { NodeContext, NodeHandler } from './services.ts'
import type { NextProducerId } from '@samsa/coordinator'
import { CLUSTER } from '../security/authorizer.ts'

const NONE = -1

/**
 * InitProducerId, v0-5. An idempotent producer always gets a new producer id with epoch 0, even if it sends its
 * previous id (KIP-360). An id without an epoch, an epoch without an id, and an empty transactional id are
 * INVALID_REQUEST.
 *
 * Transactions are not supported, so a transactional id gets TRANSACTIONAL_ID_AUTHORIZATION_FAILED. It is the only
 * error that the Java client, librdkafka and franz-go all treat as final, instead of retrying (as on coordinator
 * errors) or treating the broker as broken.
 */
export const initProducerIdHandler: NodeHandler<InitProducerIdRequest, InitProducerIdResponse> = {
  api: initProducerIdApi,
  versions: [0, 5],

  admit(request, context) {
    const errorCode = validateRequest(request, context)
    if (errorCode !== ErrorCode.NONE) {
      return respondWith(
        initProducerIdResponse({ errorCode, producerId: NONE, producerEpoch: NONE }),
      )
    }
    const next = context.services.producerIds.next()
    const response = new Completion<InitProducerIdResponse>()
    next.whenSettled(
      (id) => response.resolve(responseOf(id)),
      (error) => response.reject(error),
    )
    return { effect: undefined, response }
  },
}

function validateRequest(request: InitProducerIdRequest, context: NodeContext): number {
  const { transactionalId, producerId, producerEpoch } = request
  if (transactionalId === null && !mayProduce(context)) {
    return ErrorCode.CLUSTER_AUTHORIZATION_FAILED
  }
  if (
    transactionalId !== null &&
    !context.may('write', { type: 'transactionalId', name: transactionalId })
  ) {
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  }
  if ((producerId === NONE) !== (producerEpoch === NONE)) return ErrorCode.INVALID_REQUEST
  if (transactionalId === null) return ErrorCode.NONE
  return transactionalId === '' ? ErrorCode.INVALID_REQUEST : TRANSACTIONS_UNSERVED
}

function mayProduce(context: NodeContext): boolean {
  return context.may('idempotentWrite', CLUSTER, 'ifAllowed') || context.mayAny('write', 'topic')
}

function responseOf({ errorCode, producerId }: NextProducerId): InitProducerIdResponse {
  const producerEpoch = errorCode === ErrorCode.NONE ? 0 : NONE
  return initProducerIdResponse({ errorCode, producerId, producerEpoch })
}
