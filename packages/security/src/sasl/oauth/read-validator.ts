import { failure, type Logger } from '@samsa/base'
import { SecurityConfigError } from '../../security-config-error.ts'
import {
  type MechanismConfig,
  numberOf,
  optionProperties,
  optionsBelow,
} from '../mechanism-config.ts'
import type { SaslEnvironment } from '../sasl-environment.ts'
import { jwtPart } from './jwt.ts'
import type { TokenValidator } from './oauth-server.ts'
import { ProviderKeys } from './provider-keys.ts'
import { JWKS_URL_KEY, providerAt } from './provider.ts'
import { type ClaimRules, validateClaims } from './token-claims.ts'

type CreateValidator = (environment: SaslEnvironment, logger: Pick<Logger, 'log'>) => TokenValidator

const HANDLER_KEY = 'sasl.server.callback.handler.class'
const ISSUER_KEY = 'sasl.oauthbearer.expected.issuer'

/**
 * Reads a listener's token validation config. Unsecured tokens must be enabled explicitly. Throws
 * `SecurityConfigError`.
 */
export function readValidator(config: MechanismConfig): CreateValidator {
  const { jaas, properties } = config
  const handler = properties.get(HANDLER_KEY)
  if (properties.get(JWKS_URL_KEY)) {
    if (handler?.includes('Unsecured') !== true) return signedTokens(config)
    throw new SecurityConfigError(
      properties.nameOf(HANDLER_KEY),
      `this callback handler class accepts unsigned tokens, but ${JWKS_URL_KEY} is set; remove one of the two settings.`,
    )
  }
  if (handler ? handler.includes('Unsecured') : optionsBelow(jaas, 'unsecured').size > 0)
    return unsecuredTokens(config)
  throw new SecurityConfigError(
    properties.nameOf(JWKS_URL_KEY),
    'OAUTHBEARER is enabled but has no keys to verify tokens with; set this config to the provider\'s JWKS URL, or for tests add the login module option unsecuredLoginStringClaim_sub="NAME".',
  )
}

function rulesOf({ jaas, properties }: MechanismConfig): ClaimRules {
  const text = (key: string): string | undefined => properties.get(key)?.trim() || undefined
  return {
    subjectClaim: text('sasl.oauthbearer.sub.claim.name') ?? 'sub',
    skewMs: numberOf(properties, 'sasl.oauthbearer.clock.skew.seconds', 30) * 1000,
    issuer: text(ISSUER_KEY),
    audiences: text('sasl.oauthbearer.expected.audience')?.split(/\s*,\s*/),
    scopeClaim: jaas.options.get('unsecuredValidatorScopeClaimName') ?? 'scope',
    requiredScopes: jaas.options.get('unsecuredValidatorRequiredScope')?.match(/\S+/g) ?? [],
  }
}

function signedTokens(config: MechanismConfig): CreateValidator {
  const { properties } = config
  const given = rulesOf(config)
  const rules = { ...given, audiences: given.audiences ?? [] }
  const ageMsMax = numberOf(properties, 'sasl.oauthbearer.jwks.endpoint.refresh.ms', 3_600_000)
  const backoffMs = numberOf(properties, 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms', 100)
  const backoffMsMax = numberOf(
    properties,
    'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms',
    10_000,
  )
  return (environment, logger) => {
    const { clock, signal } = environment
    // Warn if no issuer is configured, because some OAuth providers sign the tokens of all their tenants with the
    // same keys.
    if (rules.issuer === undefined) {
      const key = properties.nameOf(ISSUER_KEY)
      logger.log(
        'warn',
        `OAUTHBEARER accepts tokens from any issuer that uses these keys: set ${key}`,
      )
    }
    const callProvider = providerAt(JWKS_URL_KEY, config, environment)
    const keys = new ProviderKeys({
      callProvider,
      clock,
      logger,
      signal,
      ageMsMax,
      backoffMs,
      backoffMsMax,
    })
    return async (token) =>
      (await keys.haveSigned(token))
        ? validateClaims(jwtPart(token, 'claims'), rules, clock.wallMs())
        : failure("the token is not signed by any of the provider's keys")
  }
}

function unsecuredTokens(config: MechanismConfig): CreateValidator {
  const { jaas } = config
  const rules = {
    ...rulesOf(config),
    subjectClaim: jaas.options.get('unsecuredValidatorPrincipalClaimName') ?? 'sub',
    skewMs: numberOf(optionProperties(jaas), 'unsecuredValidatorAllowableClockSkewMs', 0),
  }
  return ({ clock }, logger) => {
    logger.log(
      'warn',
      `OAUTHBEARER accepts unsigned tokens, so any client can be any user: outside tests, set ${config.properties.nameOf(JWKS_URL_KEY)}`,
    )
    return (token) =>
      jwtPart(token, 'header').get('alg') === 'none' && token.endsWith('.')
        ? validateClaims(jwtPart(token, 'claims'), rules, clock.wallMs())
        : failure('the token is not an unsecured JWT')
  }
}
