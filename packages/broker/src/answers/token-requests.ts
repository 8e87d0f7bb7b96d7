import { type Admission, answer, Completion, failure } from '@samsa/base'
import type { ControllerOperation, TokenIssuer, TokenResult } from '@samsa/metadata'
import { ANONYMOUS } from '@samsa/network'
import { ErrorCode } from '@samsa/protocol'
import type { SharedContext } from '../handlers/services.ts'
import { principalText } from '../security/principal-text.ts'

/** What Kafka answers for the times of a token that it does not hand out. */
export const NO_TIMESTAMP: bigint = -1n

/** Tokens are for clients that have proved who they are, and not with a token: that would last for ever. */
export function mayAskForTokens({ principal }: SharedContext): boolean {
  return (
    principal.isTokenAuthenticated !== true && principalText(principal) !== principalText(ANONYMOUS)
  )
}

/** Has the controller decide on a token, where this cluster issues any. */
export function submitToken<Response>(
  { services: { controller, tokens } }: SharedContext,
  operation: (issuer: TokenIssuer) => ControllerOperation<TokenResult>,
  responseOf: (result: TokenResult) => Response,
): Admission<Response> {
  if (tokens === undefined)
    return answer(responseOf(failure(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)))
  const admission = controller.submit(operation(tokens), failure)
  const { response: result } = admission
  const response = result instanceof Completion ? result.map(responseOf) : responseOf(result)
  return { ...admission, response }
}
