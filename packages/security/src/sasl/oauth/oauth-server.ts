import { failure } from '@samsa/base'
import { failed, type SaslServer, type SaslStep } from '../sasl-server.ts'
import { escapeName, textOf } from '../sasl-text.ts'
import type { OAuthTokenResult } from './token-claims.ts'

export type TokenValidator = (token: string) => OAuthTokenResult | Promise<OAuthTokenResult>

/** The character that separates the parts of an OAUTHBEARER client message. Sent alone, it acknowledges an error. */
export const SEPARATOR = '\u0001'
const PARTS_MAX = 100
const INVALID_TOKEN = '{"status":"invalid_token"}'

/**
 * The server side of one OAUTHBEARER exchange (RFC 7628). An invalid token first gets an error challenge, and the
 * exchange fails when the client acknowledges it.
 */
export function oauthServer(validate: TokenValidator): SaslServer {
  let failureReason: string | undefined
  const stepOf = (result: OAuthTokenResult, actsAs: string | undefined): SaslStep => {
    if (!result.ok) {
      failureReason = result.failure
      return { kind: 'challenge', message: Buffer.from(INVALID_TOKEN) }
    }
    if (actsAs !== undefined && actsAs !== escapeName(result.value.name)) {
      return stepOf(failure('the client tried to act as another user'), undefined)
    }
    return { kind: 'complete', message: new Uint8Array(), identity: result.value }
  }
  return {
    failureText: INVALID_TOKEN,
    pendingFailure: () => failureReason,
    evaluate(message) {
      if (failureReason !== undefined) return failed(failureReason)
      const [first = '', ...pairs] = textOf(message).split(SEPARATOR, PARTS_MAX)
      const header = /^n,(?:a=([^,]+))?,$/.exec(first)
      const auth = pairs.find((pair) => pair.startsWith('auth=')) ?? ''
      const token = /^auth=bearer +([\w~+/.-]+=*)$/i.exec(auth)?.[1]
      if (header === null || token === undefined) return failed('malformed message')
      const result = validate(token)
      return result instanceof Promise
        ? result.then((known) => stepOf(known, header[1]))
        : stepOf(result, header[1])
    },
  }
}
