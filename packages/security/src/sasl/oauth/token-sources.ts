import type { Clock } from '@samsa/base'
import { SecurityConfigError } from '../../security-config-error.ts'
import { SaslLoginError } from '../login-error.ts'
import {
  type MechanismConfig,
  numberOf,
  optionProperties,
  optionsBelow,
} from '../mechanism-config.ts'
import type { SaslEnvironment } from '../sasl-environment.ts'
import { textOf } from '../sasl-text.ts'
import { jwtPart, timeClaim, unsecuredJwt } from './jwt.ts'
import { oauthAccess, providerAt, TOKEN_URL_KEY } from './provider.ts'

/** Gives the token for the next login. */
export type TokenSource = () => Promise<string>

/** Also after a failure: connections are retried far more often than a provider should be asked. */
const REQUEST_INTERVAL_MS_MIN = 1000

/** Throws `SecurityConfigError`. */
export function readTokenSource(
  config: MechanismConfig,
  environment: SaslEnvironment,
): TokenSource {
  const url = config.properties.get(TOKEN_URL_KEY)?.trim()
  if (!url) return unsecured(config, environment.clock)
  if (url.startsWith('file:')) {
    const { readFile } = oauthAccess(environment, TOKEN_URL_KEY)
    // Read for each login: Kubernetes replaces such files.
    return async () => textOf(await readFile(decodeURI(url.replace(/^file:(\/\/)?/, '')))).trim()
  }
  const share = numberOf(config.properties, 'sasl.login.refresh.window.factor', 0.8)
  return cached(clientCredentials(config, environment), share, environment.clock)
}

function unsecured({ jaas, properties }: MechanismConfig, clock: Clock): TokenSource {
  const claims = new Map<string, unknown>(optionsBelow(jaas, 'unsecuredLoginStringClaim_'))
  if (claims.size === 0) {
    throw new SecurityConfigError(
      properties.nameOf(TOKEN_URL_KEY),
      'a login with OAUTHBEARER needs a token; give the https:// URL of the provider.',
    )
  }
  for (const [name, value] of optionsBelow(jaas, 'unsecuredLoginNumberClaim_'))
    claims.set(name, Number(value))
  for (const [name, value] of optionsBelow(jaas, 'unsecuredLoginListClaim_')) {
    // A list begins with its delimiter.
    claims.set(name, value.slice(1).split(value.charAt(0)))
  }
  const lifetimeSeconds = numberOf(optionProperties(jaas), 'unsecuredLoginLifetimeSeconds', 3600)
  return () => {
    const nowSeconds = clock.wallMs() / 1000
    return Promise.resolve(
      unsecuredJwt(claims.set('iat', nowSeconds).set('exp', nowSeconds + lifetimeSeconds)),
    )
  }
}

/** RFC 6749, section 4.4. */
function clientCredentials(config: MechanismConfig, environment: SaslEnvironment): TokenSource {
  const { jaas, properties } = config
  const isEncoded = properties.get('sasl.oauthbearer.header.urlencode')?.trim() === 'true'
  const required = (key: string, option: string): string => {
    const value = (properties.get(key) ?? jaas.options.get(option))?.trim()
    if (value) return isEncoded ? encodeURIComponent(value) : value
    throw new SecurityConfigError(
      properties.nameOf(key),
      `tokens are requested with a client id and secret; set it, or ${option} in ${jaas.key}.`,
    )
  }
  const id = required('sasl.oauthbearer.client.credentials.client.id', 'clientId')
  const secret = required('sasl.oauthbearer.client.credentials.client.secret', 'clientSecret')
  const scope = (properties.get('sasl.oauthbearer.scope') ?? jaas.options.get('scope'))?.trim()
  const ask = providerAt(TOKEN_URL_KEY, config, environment)
  const headers = {
    accept: 'application/json',
    authorization: `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}`,
    'content-type': 'application/x-www-form-urlencoded',
  }
  const body = `grant_type=client_credentials${scope ? `&scope=${encodeURIComponent(scope)}` : ''}`
  return async () => {
    const token = (await ask({ headers, body })).get('access_token')
    if (typeof token === 'string') return token
    throw new SaslLoginError('the response of the OAuth provider has no access_token')
  }
}

/** A token is used for `share` of its life, and to its end while the provider fails. */
function cached(request: TokenSource, share: number, clock: Clock): TokenSource {
  let last = { token: '', endMs: -Infinity }
  let current: Promise<string> | undefined
  let renewAtMs = Infinity
  const renew = async (): Promise<string> => {
    let useMs = 0
    renewAtMs = Infinity
    try {
      const token = await request()
      last = { token, endMs: timeClaim(jwtPart(token, 'claims'), 'exp') ?? 0 }
      useMs = (last.endMs - clock.wallMs()) * Math.min(share, 1)
    } catch (error) {
      if (clock.wallMs() >= last.endMs) throw error
    } finally {
      renewAtMs = clock.wallMs() + Math.max(useMs, REQUEST_INTERVAL_MS_MIN)
    }
    return last.token
  }
  return () => {
    if (current === undefined || clock.wallMs() >= renewAtMs) current = renew()
    return current
  }
}
