import { respondWith } from '@samsa/base'
import { EPOCH_BUMP_VERSION, mapCompletion, respondInOrder } from '@samsa/coordinator'
import {
  endTxnApi,
  type EndTxnRequest,
  type EndTxnResponse,
  endTxnResponse,
  ErrorCode,
} from '@samsa/protocol'
import { withOldFencingError } from '../handler-support/fencing-error.ts'
import { transactionalIdResource } from '../security/authorizer.ts'
import type { NodeHandler } from './services.ts'

const PRODUCER_FENCED_SINCE = 2
const EPOCH_BUMP_SINCE = 5

/**
 * EndTxn, v0-5. Responds once the outcome is committed to `__transaction_state`; the markers follow. v5 bumps the
 * producer epoch and returns the identity for the next transaction (KIP-890).
 */
export const endTxnHandler: NodeHandler<EndTxnRequest, EndTxnResponse> = {
  api: endTxnApi,
  versions: [0, 5],

  admit(request, context) {
    const { services, version } = context
    if (!context.may('write', transactionalIdResource(request.transactionalId))) {
      const errorCode = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
      return respondWith(endTxnResponse({ errorCode }))
    }
    const clientVersion = version >= EPOCH_BUMP_SINCE ? EPOCH_BUMP_VERSION : 0
    const ended = services.transactions.endTransaction(request, request.committed, clientVersion)
    return respondInOrder(
      mapCompletion(ended, (result) =>
        endTxnResponse({
          ...result,
          errorCode: withOldFencingError(result.errorCode, version >= PRODUCER_FENCED_SINCE),
        }),
      ),
    )
  },
}
