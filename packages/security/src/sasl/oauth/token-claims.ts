import { failure, type Result, success } from '@samsa/base'
import type { SaslIdentity } from '../sasl-server.ts'
import { type JsonObject, timeClaim } from './jwt.ts'

/**
 * The identity in a valid OAuth token, or the reason for rejecting the token. The reason is logged but not sent to
 * the client.
 */
export type OAuthTokenResult = Result<SaslIdentity, string>

export interface ClaimRules {
  readonly subjectClaim: string
  readonly skewMs: number
  readonly issuer: string | undefined
  /**
   * The accepted token audiences. If the list is empty, a token must have no audience (RFC 7519, section 4.1.3). If
   * it is undefined, any audience is accepted.
   */
  readonly audiences: readonly string[] | undefined
  readonly scopeClaim: string
  readonly requiredScopes: readonly string[]
}

export function validateClaims(
  claims: JsonObject,
  rules: ClaimRules,
  nowMs: number,
): OAuthTokenResult {
  const { audiences, issuer, skewMs, subjectClaim } = rules
  const listed = (claim: string): unknown[] => [claims.get(claim) ?? []].flat()
  const name = claims.get(subjectClaim)
  if (typeof name !== 'string' || name.trim() === '')
    return failure(`the token has no ${subjectClaim} claim`)
  const endMs = timeClaim(claims, 'exp')
  if (endMs === undefined) return failure('the token has no exp claim')
  if (nowMs >= endMs + skewMs) return failure('the token has expired')
  if (typeof (claims.get('nbf') ?? 0) !== 'number')
    return failure("the token's nbf claim is not a number")
  if (nowMs + skewMs < (timeClaim(claims, 'nbf') ?? 0)) return failure('the token is not valid yet')
  if (issuer !== undefined && claims.get('iss') !== issuer) {
    return failure("the token's issuer does not match sasl.oauthbearer.expected.issuer")
  }
  const named = listed('aud')
  if (
    audiences !== undefined &&
    audiences.length + named.length > 0 &&
    !audiences.some((one) => named.includes(one))
  ) {
    return failure("the token's audience is not in sasl.oauthbearer.expected.audience")
  }
  const scopes = listed(rules.scopeClaim)
  if (!rules.requiredScopes.every((scope) => scopes.includes(scope)))
    return failure('the token lacks a required scope')
  return success({ name, expiresAtMs: endMs > nowMs ? endMs : endMs + skewMs })
}
