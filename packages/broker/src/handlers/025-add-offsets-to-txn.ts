import { respondWith } from '@samsa/base'
import { mapCompletion, respondInOrder } from '@samsa/coordinator'
import {
  addOffsetsToTxnApi,
  type AddOffsetsToTxnRequest,
  type AddOffsetsToTxnResponse,
  addOffsetsToTxnResponse,
  CONSUMER_OFFSETS,
  ErrorCode,
} from '@samsa/protocol'
import { withOldFencingError } from '../handler-support/fencing-error.ts'
import { groupResource, transactionalIdResource } from '../security/authorizer.ts'
import type { NodeHandler } from './services.ts'

const PRODUCER_FENCED_SINCE = 2

/**
 * AddOffsetsToTxn, v0-4. Adds the group's partition of `__consumer_offsets` to the transaction. Producers that use
 * `transaction.version` 2 skip this request, because the group coordinator adds the partition for them.
 */
export const addOffsetsToTxnHandler: NodeHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> =
  {
    api: addOffsetsToTxnApi,
    versions: [0, 4],

    admit(request, context) {
      const { groups, transactions } = context.services
      const knowsProducerFenced = context.version >= PRODUCER_FENCED_SINCE
      const responseOf = (errorCode: number): AddOffsetsToTxnResponse =>
        addOffsetsToTxnResponse({ errorCode: withOldFencingError(errorCode, knowsProducerFenced) })
      if (!context.may('write', transactionalIdResource(request.transactionalId))) {
        return respondWith(responseOf(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED))
      }
      if (!context.may('read', groupResource(request.groupId))) {
        return respondWith(responseOf(ErrorCode.GROUP_AUTHORIZATION_FAILED))
      }
      const partitions = new Map([
        [CONSUMER_OFFSETS, new Set([groups.partitionFor(request.groupId)])],
      ])
      const added = transactions.addPartitions(request, partitions, 0)
      return respondInOrder(mapCompletion(added, ({ errorCode }) => responseOf(errorCode)))
    },
  }
