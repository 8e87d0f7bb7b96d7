/** Maps a client's settings for Strimzi's OAuth library, in either spelling, to Samsa's OAUTHBEARER login. */
import type { Labels } from '../kube/objects.ts'
import type { Property } from '../model/properties.ts'
import {
  buildConnectionOptions,
  buildTimeoutProperties,
  connectionOptions,
  LOGIN_HANDLER,
  optionOfField,
  type OptionTable,
  pemTruststore,
  type ProviderConnection,
  readOauthOptions,
  withoutEffect,
} from '../model/strimzi-oauth.ts'
import { hasPlaceholder } from '../model/user-config.ts'
import type { ClientAuthentication } from '../resources/kafka-client.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { buildJaasConfig } from '../users/jaas.ts'
import type { GivenSecrets } from './given-secrets.ts'
import type { ServiceConfig } from './service-config.ts'

export const LOGIN_HANDLER_KEY = 'sasl.login.callback.handler.class'
const JAAS_KEY = 'sasl.jaas.config'

/** The fields of type `oauth`, with the values of Secrets in place of references. */
interface ClientOauth extends ProviderConnection {
  readonly accessToken?: string | undefined
  readonly accessTokenLocation?: string
  readonly accessTokenIsJwt?: boolean
  readonly tokenEndpointUri?: string
  readonly grantType?: string
  readonly clientId?: string
  readonly clientSecret?: string | undefined
  readonly scope?: string
  readonly saslExtensions?: Labels
}

const options: OptionTable = {
  ...connectionOptions,
  'access.token': ['accessToken', 'text'],
  'access.token.location': ['accessTokenLocation', 'text'],
  'token.endpoint.uri': ['tokenEndpointUri', 'text'],
  'client.credentials.grant.type': ['grantType', 'text'],
  'client.secret': ['clientSecret', 'text'],
  scope: ['scope', 'text'],
  // A client uses the user name only in its own logs.
  ...withoutEffect(
    `include.accept.header max.token.expiry.seconds username.claim username.prefix fallback.username.claim
    fallback.username.prefix`,
  ),
}

/** Configures authentication of type `oauth`. Throws `InvalidResourceError`. */
export function configureOauth(
  config: ServiceConfig,
  secrets: GivenSecrets,
  given: ClientAuthentication,
  path: string,
): void {
  const { accessToken, clientSecret, tlsTrustedCertificates: sources = [] } = given
  const usesProvider = !accessToken && !given.accessTokenLocation
  const readTrusted = (): string => secrets.readTrusted(`${path}.tlsTrustedCertificates`, sources)
  const oauth: ClientOauth = {
    ...given,
    ...(accessToken && { accessTokenLocation: '' }),
    accessToken: accessToken && secrets.readText(`${path}.accessToken`, accessToken),
    clientSecret:
      usesProvider && clientSecret
        ? secrets.readText(`${path}.clientSecret`, clientSecret)
        : undefined,
    truststore:
      usesProvider && sources.length > 0
        ? pemTruststore(config.addSecretFile('oauth-ca.crt', readTrusted()))
        : {},
  }
  config.set('kafka.sasl.mechanism', 'OAUTHBEARER')
  const jaas = configureLogin(
    config,
    oauth,
    (field) => `${path} has type oauth, so ${path}.${field} is required.`,
  )
  config.setSecret(`kafka.${JAAS_KEY}`, jaas)
}

/**
 * Configures the `config` entries of authentication of type `custom`, translating them if they name Strimzi's login
 * handler. Throws `InvalidResourceError`.
 */
export function configureCustom(
  config: ServiceConfig,
  given: readonly Property[],
  path: string,
): void {
  const values = new Map(given)
  if (values.get(LOGIN_HANDLER_KEY)?.trim() !== LOGIN_HANDLER)
    return config.setGiven('kafka.', given)
  const subject = `${path}.config.${JAAS_KEY}`
  const read = readOauthOptions<ClientOauth>(
    values.get(JAAS_KEY) ?? '',
    options,
    'oauth.sasl.extension.',
  )
  if (!read.ok) throw new InvalidResourceError(`${subject} ${read.failure}.`)
  const oauth = { ...read.value.fields, saslExtensions: read.value.own }
  const problem = findUnsupported(oauth)
  if (problem !== undefined) throw new InvalidResourceError(`${subject} ${problem}.`)
  // Strimzi's handler does not read Kafka's own OAuth settings.
  const isKept = (key: string): boolean =>
    key !== LOGIN_HANDLER_KEY && !key.startsWith('sasl.oauthbearer.')
  config.setGiven(
    'kafka.',
    given.filter(([key]) => isKept(key) && key !== JAAS_KEY),
  )
  const jaas = configureLogin(
    config,
    oauth,
    (field) => `${subject} needs the option ${optionOfField(options, field)}.`,
  )
  config.setGiven('kafka.', [[JAAS_KEY, jaas]])
}

/** For type `oauth`, the support table has the same rules. */
function findUnsupported(oauth: ClientOauth): string | undefined {
  const { accessToken = '', grantType = 'client_credentials', tokenEndpointUri: url } = oauth
  if (oauth.accessTokenIsJwt === false)
    return 'sets oauth.access.token.is.jwt to false, but only JWTs are supported'
  if (grantType !== 'client_credentials')
    return 'needs client_credentials for oauth.client.credentials.grant.type'
  if (url !== undefined && !/^(https?:\/\/|\$\{)/.test(url))
    return 'needs an https:// or http:// URL for oauth.token.endpoint.uri'
  if (Object.keys(oauth.saslExtensions ?? {}).some((name) => !/^[a-z]+$/i.test(name)))
    return 'needs a name of letters only after oauth.sasl.extension'
  if (hasPlaceholder(oauth.accessTokenLocation ?? ''))
    return 'cannot have a placeholder in oauth.access.token.location'
  if (!hasPlaceholder(accessToken)) return undefined
  return 'has a placeholder in oauth.access.token: mount the token as a file and set oauth.access.token.location'
}

/** Sets the token's source and returns the JAAS config. */
function configureLogin(
  config: ServiceConfig,
  oauth: ClientOauth,
  describeMissing: (field: string) => string,
): string {
  const required = (field: 'tokenEndpointUri' | 'clientId' | 'clientSecret'): string => {
    const value = oauth[field]
    // A Secret's value is empty when rendering without a cluster.
    if (value || (value === '' && field === 'clientSecret')) return value
    throw new InvalidResourceError(describeMissing(field))
  }
  const { accessToken, accessTokenLocation, saslExtensions = {}, scope } = oauth
  const tokenFile =
    accessTokenLocation ||
    (accessToken === undefined ? undefined : config.addSecretFile('oauth-token', accessToken))
  const url = tokenFile ? `file:${encodeURI(tokenFile)}` : required('tokenEndpointUri')
  config.set('kafka.sasl.oauthbearer.token.endpoint.url', url)
  config.setGiven('kafka.', buildTimeoutProperties(oauth))
  const extensions = Object.entries(saslExtensions).map(
    ([name, value]) => [`extension_${name}`, value] as const,
  )
  return buildJaasConfig('OAUTHBEARER', {
    ...(!tokenFile && {
      clientId: required('clientId'),
      clientSecret: required('clientSecret'),
      ...(scope && { scope }),
      ...buildConnectionOptions(oauth, url),
    }),
    ...Object.fromEntries(extensions),
  })
}
