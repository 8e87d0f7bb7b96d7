import { answer } from '@samsa/base'
import { ErrorCode, saslHandshakeApi, saslHandshakeResponse } from '@samsa/protocol'
import type { SaslHandshakeRequest, SaslHandshakeResponse } from '@samsa/protocol'
import type { Handler } from '@samsa/network'

/**
 * SaslHandshake, v0-1, as a listener without SASL answers it: ILLEGAL_SASL_STATE and no mechanism. A client
 * with the wrong `security.protocol` says so then, where it would try again for ever at a closed connection.
 * The same after a login that cannot be renewed; a handshake that begins a login is the authenticator's.
 */
export const saslHandshakeHandler: Handler<SaslHandshakeRequest, SaslHandshakeResponse, unknown> = {
  api: saslHandshakeApi,
  versions: [0, 1],

  admit() {
    return answer(saslHandshakeResponse({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }))
  },
}
