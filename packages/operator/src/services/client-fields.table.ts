/** The support of the fields with which a resource such as `KafkaBridge` connects to a cluster. */
import { loginModules, MSK_MECHANISM, mskClasses } from '@samsa/security'
import type { Fields } from '../kube/objects.ts'
import { LIBRARY_TUNING, trustedCertificates } from '../model/authentication-fields.table.ts'
import {
  all,
  exceptValues,
  type FieldSupport,
  forType,
  honoured,
  mapOf,
  refused,
  section,
  unless,
  warned,
} from '../model/field-support.ts'
import { LOGIN_HANDLER } from '../model/strimzi-oauth.ts'
import { configText } from '../resources/config-text.ts'
import { isCustomKey } from './kafka-connection.ts'
import { LOGIN_HANDLER_KEY } from './oauth-client.ts'

/** A `config` map. `check` can reject the value of an allowed key. */
export function config(
  isAllowed: (key: string) => boolean,
  whyNot: string,
  check: (key: string, value: string, parent: Fields) => FieldSupport = () => honoured,
): FieldSupport {
  return mapOf((key, map, parent) => {
    if (!isAllowed(key)) return warned(whyNot)
    const value = configText(map[key])
    if (value === undefined) return refused('must be a string, number, boolean or list')
    if (!value.includes('${strimzisecrets:')) return check(key, value, parent)
    return refused(
      'uses the config provider strimzisecrets, which Samsa lacks: pass the value in an environment variable of the template, and write ${strimzienv:NAME}',
    )
  })
}

function checkCustomValue(key: string, value: string, { sasl }: Fields): FieldSupport {
  if (key.startsWith('sasl.') && sasl !== true) {
    return warned('set authentication.sasl to true to log in with SASL')
  }
  const mechanisms = [...Object.keys(loginModules), MSK_MECHANISM]
  if (key === 'sasl.mechanism' && !mechanisms.includes(value.trim())) {
    return refused(`must be one of ${mechanisms.join(', ')}`)
  }
  if (Object.values<string>(mskClasses).includes(value.trim().split(/\s/)[0]!)) return honoured
  if (key === LOGIN_HANDLER_KEY && value.trim() === LOGIN_HANDLER) return honoured
  const namesClass = key.endsWith('.class') || key === 'sasl.jaas.config'
  return namesClass && !/^\s*(org\.apache\.kafka\.|\$|$)/.test(value)
    ? refused('names a class that is not built into Kafka, but Samsa cannot load Java classes')
    : honoured
}

export const SET_BY_OPERATOR = 'the operator sets these keys from other fields'
export const certificateAndKey: FieldSupport = section(all('secretName certificate key'))
const secretKey = section(all('secretName key'))

const oauth = (support: FieldSupport = honoured): FieldSupport => forType('oauth', support)
const otherGrant = refused(
  'is not supported: OAuth needs clientId, clientSecret and tokenEndpointUri, or accessToken or accessTokenLocation',
)
const withPassword = (support: FieldSupport): FieldSupport =>
  unless(
    ({ owner }) => (owner['type'] === 'oauth' ? otherGrant : undefined),
    forType('plain scram-sha-256 scram-sha-512', support),
  )

export const tls: FieldSupport = section({ trustedCertificates })

export const authentication: FieldSupport = section({
  type: honoured,
  certificateAndKey: forType('tls', certificateAndKey),
  username: withPassword(honoured),
  passwordSecret: withPassword(section(all('secretName password'))),
  sasl: forType('custom'),
  config: forType(
    'custom',
    config(
      isCustomKey,
      'only keys that start with sasl. or ssl.keystore. can be set',
      checkCustomValue,
    ),
  ),
  ...all(
    'clientId scope accessTokenLocation disableTlsHostnameVerification connectTimeoutSeconds readTimeoutSeconds',
    oauth(),
  ),
  ...all('accessToken clientSecret', oauth(secretKey)),
  tokenEndpointUri: oauth(
    unless(({ value }) =>
      /^https?:\/\//.test(String(value))
        ? undefined
        : refused('must be an https:// or http:// URL'),
    ),
  ),
  saslExtensions: oauth(
    mapOf((name) =>
      /^[a-z]+$/i.test(name) ? honoured : refused('must have a name of letters only'),
    ),
  ),
  tlsTrustedCertificates: oauth(trustedCertificates),
  grantType: oauth(exceptValues({ client_credentials: honoured }, otherGrant)),
  accessTokenIsJwt: oauth(
    exceptValues({ true: honoured }, refused('must be true: only JWTs are supported')),
  ),
  ...all(
    'refreshToken clientAssertion clientAssertionLocation clientAssertionType',
    oauth(otherGrant),
  ),
  audience: oauth(refused('is not supported: request the audience through scope')),
  ...all(
    'enableMetrics httpRetries httpRetryPauseMs includeAcceptHeader maxTokenExpirySeconds',
    oauth(LIBRARY_TUNING),
  ),
})
