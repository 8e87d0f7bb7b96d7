import { respondWith } from '@samsa/base'
import { ErrorCode, saslAuthenticateApi, saslAuthenticateResponse } from '@samsa/protocol'
import type { SaslAuthenticateRequest, SaslAuthenticateResponse } from '@samsa/protocol'
import type { Handler } from '@samsa/network'

/**
 * SaslAuthenticate, v0-2, after a login or on a listener without SASL: returns ILLEGAL_SASL_STATE. During a login,
 * the connection's authenticator handles the request instead.
 */
export const saslAuthenticateHandler: Handler<
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
  unknown
> = {
  api: saslAuthenticateApi,
  versions: [0, 2],

  admit() {
    const errorMessage = 'SaslAuthenticate request received after successful authentication'
    return respondWith(
      saslAuthenticateResponse({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage }),
    )
  },
}
