import { failure, type Result, success } from '@samsa/base'
import type { SaslIdentity } from '../sasl-server.ts'
import { type JsonObject, timeClaim } from './jwt.ts'

/** Whose a token is, or for the log why it is refused. */
export type TokenResult = Result<SaslIdentity, string>

export interface ClaimRules {
  readonly subjectClaim: string
  readonly skewMs: number
  readonly issuer: string | undefined
  /** Empty: a token may name none (RFC 7519, section 4.1.3). Undefined: any. */
  readonly audiences: readonly string[] | undefined
  readonly scopeClaim: string
  readonly requiredScopes: readonly string[]
}

export function validateClaims(claims: JsonObject, rules: ClaimRules, nowMs: number): TokenResult {
  const { audiences, issuer, skewMs, subjectClaim } = rules
  const listed = (claim: string): unknown[] => [claims.get(claim) ?? []].flat()
  const name = claims.get(subjectClaim)
  if (typeof name !== 'string' || name.trim() === '')
    return failure(`the token has no claim ${subjectClaim}`)
  const endMs = timeClaim(claims, 'exp')
  if (endMs === undefined) return failure('the token has no claim exp')
  if (nowMs >= endMs + skewMs) return failure('the token has expired')
  if (typeof (claims.get('nbf') ?? 0) !== 'number') return failure('the claim nbf is no number')
  if (nowMs + skewMs < (timeClaim(claims, 'nbf') ?? 0)) return failure('the token is not valid yet')
  if (issuer !== undefined && claims.get('iss') !== issuer) {
    return failure("the token's issuer is not sasl.oauthbearer.expected.issuer")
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
    return failure('the token lacks a scope')
  return success({ name, expiresAtMs: endMs > nowMs ? endMs : endMs + skewMs })
}
