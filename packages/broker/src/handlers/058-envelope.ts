import { answer } from '@samsa/base'
import {
  envelopeApi,
  type EnvelopeRequest,
  envelopeResponse,
  type EnvelopeResponse,
  ErrorCode,
} from '@samsa/protocol'
import type { Handler } from '@samsa/network'
import { clusterRefusal } from '../answers/authorized-operations.ts'
import { InnerConnection } from '../quorum/inner-connection.ts'
import { hostText } from '../security/host-bytes.ts'
import { principalOf } from '../security/principal-bytes.ts'
import type { ControllerServices } from './services.ts'

/**
 * Envelope, v0 (KIP-590): a broker passes on what a client has asked it and the controller decides. The
 * request counts as the client's own, with its principal and address; the answer goes back as it is.
 */
export const envelopeHandler: Handler<EnvelopeRequest, EnvelopeResponse, ControllerServices> = {
  api: envelopeApi,
  versions: [0, 0],
  // Requests of different clients: each client's own wait for each other at the broker.
  keepsOwnOrder: true,

  admit({ clientHostAddress, requestData, requestPrincipal }, context) {
    const refused = (errorCode: number): EnvelopeResponse => envelopeResponse({ errorCode })
    // The broker tries again, where a denial would be final for its client.
    if (!context.services.authorizer.isReady) return answer(refused(ErrorCode.NOT_CONTROLLER))
    const forbidden = clusterRefusal(context, 'clusterAction')
    if (forbidden !== null) return answer(refused(forbidden.errorCode))
    const principal = principalOf(requestPrincipal)
    if (principal === undefined) return answer(refused(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE))
    const { listenerName, local } = context.connection
    const client = { host: hostText(clientHostAddress), port: 0 }
    if (client.host === '') return answer(refused(ErrorCode.INVALID_REQUEST))
    const from = new InnerConnection(listenerName, principal, local, client)
    const frame = Buffer.concat(requestData.pieces as Uint8Array[])
    const passed = context.services.innerRequests().pass(frame, from)
    return answer(
      passed.map((result) =>
        result.ok ? envelopeResponse({ responseData: result.value }) : refused(result.failure),
      ),
    )
  },
}
