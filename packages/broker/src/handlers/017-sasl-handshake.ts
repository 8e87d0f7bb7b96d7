import { respondWith } from '@samsa/base'
import { ErrorCode, saslHandshakeApi, saslHandshakeResponse } from '@samsa/protocol'
import type { SaslHandshakeRequest, SaslHandshakeResponse } from '@samsa/protocol'
import type { Handler } from '@samsa/network'

/**
 * SaslHandshake, v0-1, on a listener without SASL or after a login that does not allow re-authentication. Returns
 * ILLEGAL_SASL_STATE and no mechanisms, so that a client with the wrong `security.protocol` reports an error; if
 * the connection were closed it would retry forever. `SaslAuthenticator` handles handshakes that start a login.
 */
export const saslHandshakeHandler: Handler<SaslHandshakeRequest, SaslHandshakeResponse, unknown> = {
  api: saslHandshakeApi,
  versions: [0, 1],

  admit() {
    return respondWith(saslHandshakeResponse({ errorCode: ErrorCode.ILLEGAL_SASL_STATE }))
  },
}
