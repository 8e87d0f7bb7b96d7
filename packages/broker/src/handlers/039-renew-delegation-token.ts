import { respondWith } from '@samsa/base'
import { renewToken } from '@samsa/metadata'
import {
  ErrorCode,
  renewDelegationTokenApi,
  type RenewDelegationTokenRequest as Request,
  type RenewDelegationTokenResponse as Response,
  renewDelegationTokenResponse as response,
} from '@samsa/protocol'
import { mayRequestTokens, NO_TIMESTAMP, submitToken } from '../handler-support/token-requests.ts'
import { principalText } from '../security/principal-format.ts'
import type { SharedHandler } from './services.ts'

/** RenewDelegationToken, v1–2 (KIP-48). Handled by the controller; allowed for the token's owner and renewers. */
export const renewDelegationTokenHandler: SharedHandler<Request, Response> = {
  api: renewDelegationTokenApi,
  versions: [1, 2],
  isForController: (_request, context) => mayRequestTokens(context),

  admit({ hmac, renewPeriodMs: periodMs }, context) {
    if (!mayRequestTokens(context)) {
      const errorCode = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
      return respondWith(response({ errorCode, expiryTimestampMs: NO_TIMESTAMP }))
    }
    const change = { hmac, periodMs, requester: principalText(context.principal) }
    return submitToken(
      context,
      (issuer) => renewToken(issuer, change),
      (result) =>
        result.ok
          ? response({ expiryTimestampMs: result.value.expirationTimestamp })
          : response({ errorCode: result.failure }),
    )
  },
}
