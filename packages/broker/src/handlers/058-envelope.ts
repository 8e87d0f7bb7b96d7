import { respondWith } from '@samsa/base'
import {
  envelopeApi,
  type EnvelopeRequest,
  envelopeResponse,
  type EnvelopeResponse,
  ErrorCode,
} from '@samsa/protocol'
import type { Handler } from '@samsa/network'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'
import { InnerConnection } from '../quorum/inner-connection.ts'
import { hostText } from '../security/host-bytes.ts'
import { principalOf } from '../security/principal-format.ts'
import type { ControllerServices } from './services.ts'

/**
 * Envelope, v0 (KIP-590). A broker forwards a client's request to the controller. The request runs with the
 * client's principal and address, and its response is returned unchanged.
 */
export const envelopeHandler: Handler<EnvelopeRequest, EnvelopeResponse, ControllerServices> = {
  api: envelopeApi,
  versions: [0, 0],
  // Let Envelopes on one connection run concurrently. Those from different clients need no ordering, and the
  // forwarding broker already orders each client's requests.
  keepsOwnOrder: true,

  admit({ clientHostAddress, requestData, requestPrincipal }, context) {
    const errorResponse = (errorCode: number): EnvelopeResponse => envelopeResponse({ errorCode })
    // While the ACLs are still loading, return NOT_CONTROLLER so that the forwarding broker retries. It would not
    // retry after an authorization error.
    if (!context.services.authorizer.isReady)
      return respondWith(errorResponse(ErrorCode.NOT_CONTROLLER))
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) return respondWith(errorResponse(forbidden.errorCode))
    const principal = principalOf(requestPrincipal)
    if (principal === undefined)
      return respondWith(errorResponse(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE))
    const { listenerName, local } = context.connection
    const client = { host: hostText(clientHostAddress), port: 0 }
    if (client.host === '') return respondWith(errorResponse(ErrorCode.INVALID_REQUEST))
    const from = new InnerConnection(listenerName, principal, local, client)
    const frame = Buffer.concat(requestData.pieces as Uint8Array[])
    const passed = context.services.innerRequests().pass(frame, from)
    return respondWith(
      passed.map((result) =>
        result.ok
          ? envelopeResponse({ responseData: result.value })
          : errorResponse(result.failure),
      ),
    )
  },
}
