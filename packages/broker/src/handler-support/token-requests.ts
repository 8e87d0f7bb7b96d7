import { type Admission, respondWith, Completion, failure } from '@samsa/base'
import type { ControllerOperation, TokenIssuer, TokenResult } from '@samsa/metadata'
import { ANONYMOUS } from '@samsa/network'
import { ErrorCode } from '@samsa/protocol'
import type { SharedContext } from '../handlers/services.ts'
import { principalText } from '../security/principal-format.ts'

/** The timestamp that Kafka returns when a delegation token request fails. */
export const NO_TIMESTAMP: bigint = -1n

/**
 * Token requests require a client that has authenticated without a token. Otherwise one token could be used to get
 * new ones forever.
 */
export function mayRequestTokens({ principal }: SharedContext): boolean {
  return (
    principal.isTokenAuthenticated !== true && principalText(principal) !== principalText(ANONYMOUS)
  )
}

/** Submits a token operation to the controller, or returns DELEGATION_TOKEN_AUTH_DISABLED if tokens are disabled. */
export function submitToken<Response>(
  { services: { controller, tokens } }: SharedContext,
  operation: (issuer: TokenIssuer) => ControllerOperation<TokenResult>,
  responseOf: (result: TokenResult) => Response,
): Admission<Response> {
  if (tokens === undefined)
    return respondWith(responseOf(failure(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)))
  const admission = controller.submit(operation(tokens), failure)
  const { response: result } = admission
  const response = result instanceof Completion ? result.map(responseOf) : responseOf(result)
  return { ...admission, response }
}
