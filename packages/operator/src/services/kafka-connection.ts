/** Translates a resource's `bootstrapServers`, `tls` and `authentication` into `kafka.*` client properties. */
import type { Labels } from '../kube/objects.ts'
import type { ClientAuthentication, KafkaClientSpec } from '../resources/kafka-client.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { buildJaasConfig, jaasOf } from '../users/jaas.ts'
import type { GivenSecrets } from './given-secrets.ts'
import { listProperties, type ServiceConfig } from './service-config.ts'

/** A config that names a file in this directory needs the ServiceAccount's token, as for an OAuth login. */
export const API_TOKEN_DIRECTORY = '/run/secrets/kubernetes.io/serviceaccount'

const MECHANISM_KEY = 'kafka.sasl.mechanism'
const JAAS_KEY = 'kafka.sasl.jaas.config'
const TOKEN_URL_KEY = 'kafka.sasl.oauthbearer.token.endpoint.url'
const mechanisms = {
  plain: 'PLAIN',
  'scram-sha-256': 'SCRAM-SHA-256',
  'scram-sha-512': 'SCRAM-SHA-512',
} as const

/** Whether authentication of type `custom` may set this key. The prefixes are Strimzi's. */
export function isCustomKey(key: string): boolean {
  return /^(sasl|ssl\.keystore)\.[\w.-]+$/.test(key)
}

/** Throws `InvalidResourceError`. */
export function checkBootstrapServers(
  { bootstrapServers }: KafkaClientSpec,
  specPath: string = 'spec',
): void {
  if (bootstrapServers.trim() !== '') return
  throw new InvalidResourceError(
    `${specPath}.bootstrapServers is empty. Set it to HOST:PORT, such as my-cluster-kafka-bootstrap:9092.`,
  )
}

export function listConnectionSecrets({ tls, authentication }: KafkaClientSpec): string[] {
  return [
    ...(tls?.trustedCertificates ?? []),
    ...(authentication?.tlsTrustedCertificates ?? []),
    authentication?.certificateAndKey,
    authentication?.passwordSecret,
    authentication?.accessToken,
    authentication?.clientSecret,
  ].flatMap((source) => source?.secretName ?? [])
}

/** `specPath` is where the fields are in the resource. Throws `InvalidResourceError`. */
export function configureConnection(
  config: ServiceConfig,
  secrets: GivenSecrets,
  { bootstrapServers, tls, authentication }: KafkaClientSpec,
  specPath: string = 'spec',
): void {
  const path = `${specPath}.authentication`
  const { type = 'tls', sasl = false } = authentication ?? {}
  const usesSasl = type === 'custom' ? sasl : type !== 'tls'
  config.set('kafka.bootstrap.servers', bootstrapServers)
  config.set('kafka.security.protocol', `${usesSasl ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}`)
  if (tls?.trustedCertificates?.length) {
    const trusted = secrets.readTrusted(
      `${specPath}.tls.trustedCertificates`,
      tls.trustedCertificates,
    )
    config.set('kafka.ssl.truststore.type', 'PEM')
    config.setSecret('kafka.ssl.truststore.certificates', trusted)
  }
  if (authentication === undefined) return
  if (type === 'tls') {
    if (tls === undefined)
      throw new InvalidResourceError(`${path} has type tls, so ${specPath}.tls is required.`)
    const { chain, key } = secrets.readIdentity(
      `${path}.certificateAndKey`,
      required(path, authentication, 'certificateAndKey'),
    )
    config.set('kafka.ssl.keystore.type', 'PEM')
    config.setSecret('kafka.ssl.keystore.certificate.chain', chain.join(''))
    config.setSecret('kafka.ssl.keystore.key', key)
  } else if (type === 'custom') {
    config.setGiven('kafka.', listProperties(authentication.config, isCustomKey))
  } else if (type === 'oauth') {
    configureOauth(config, secrets, authentication, path)
  } else {
    const username = required(path, authentication, 'username')
    const { secretName, password: key } = required(path, authentication, 'passwordSecret')
    const password = secrets.readText(`${path}.passwordSecret`, { secretName, key })
    config.set(MECHANISM_KEY, mechanisms[type])
    config.setSecret(JAAS_KEY, jaasOf(mechanisms[type], username, password))
  }
}

/** Maps the options of Strimzi's OAuth library to those of Kafka's own OAUTHBEARER login. */
function configureOauth(
  config: ServiceConfig,
  secrets: GivenSecrets,
  oauth: ClientAuthentication,
  path: string,
): void {
  const { accessToken, accessTokenLocation, saslExtensions = {} } = oauth
  const tokenFile = accessToken
    ? config.addSecretFile('oauth-token', secrets.readText(`${path}.accessToken`, accessToken))
    : accessTokenLocation
  config.set(MECHANISM_KEY, 'OAUTHBEARER')
  config.set(
    TOKEN_URL_KEY,
    tokenFile ? `file:${encodeURI(tokenFile)}` : required(path, oauth, 'tokenEndpointUri'),
  )
  const timeouts = { connect: oauth.connectTimeoutSeconds, read: oauth.readTimeoutSeconds }
  for (const [name, seconds] of Object.entries(timeouts)) {
    config.set(`kafka.sasl.login.${name}.timeout.ms`, seconds && seconds * 1000)
  }
  const extensions = Object.entries(saslExtensions).map(
    ([name, value]) => [`extension_${name}`, value] as const,
  )
  const options = {
    ...(tokenFile ? {} : buildClientCredentials(config, secrets, oauth, path)),
    ...Object.fromEntries(extensions),
  }
  config.setSecret(JAAS_KEY, buildJaasConfig('OAUTHBEARER', options))
}

/** Returns the JAAS options for the client credentials grant. */
function buildClientCredentials(
  config: ServiceConfig,
  secrets: GivenSecrets,
  oauth: ClientAuthentication,
  path: string,
): Labels {
  const { scope, tlsTrustedCertificates: sources = [] } = oauth
  const trusted = secrets.readTrusted(`${path}.tlsTrustedCertificates`, sources)
  return {
    clientId: required(path, oauth, 'clientId'),
    clientSecret: secrets.readText(`${path}.clientSecret`, required(path, oauth, 'clientSecret')),
    ...(scope && { scope }),
    ...(sources.length > 0 && {
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': config.addSecretFile('oauth-ca.crt', trusted),
    }),
    ...(oauth.disableTlsHostnameVerification === true && {
      'ssl.endpoint.identification.algorithm': '',
    }),
  }
}

function required<Field extends string>(
  path: string,
  authentication: ClientAuthentication,
  field: Field,
): NonNullable<ClientAuthentication[Field]> {
  const value = authentication[field]
  if (value) return value
  throw new InvalidResourceError(
    `${path} has type ${authentication.type}, so ${path}.${field} is required.`,
  )
}
