// Kafka configs select behavior by Java class name. This file lists the classes that Samsa emulates.
import { SecurityConfigError } from '../security-config-error.ts'
import type { SecurityProperties } from '../security-properties.ts'
import type { JaasEntry } from './jaas/parse-jaas.ts'

export type MechanismName = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | 'OAUTHBEARER'

const PACKAGE = 'org.apache.kafka.common.security.'

export const loginModules: Readonly<Record<MechanismName, string>> = {
  PLAIN: `${PACKAGE}plain.PlainLoginModule`,
  'SCRAM-SHA-256': `${PACKAGE}scram.ScramLoginModule`,
  'SCRAM-SHA-512': `${PACKAGE}scram.ScramLoginModule`,
  OAUTHBEARER: `${PACKAGE}oauthbearer.OAuthBearerLoginModule`,
}

/** The mechanism and the classes of Amazon MSK's library, which only a client can use. */
export const MSK_MECHANISM = 'AWS_MSK_IAM'
export const mskClasses = {
  loginModule: 'software.amazon.msk.auth.iam.IAMLoginModule',
  clientHandler: 'software.amazon.msk.auth.iam.IAMClientCallbackHandler',
  bearerHandler: 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler',
} as const

/** The supported Java class names by config key, without their common package prefix. */
const classes: Readonly<Record<string, readonly string[]>> = {
  'sasl.server.callback.handler.class': [
    'plain.internals.PlainServerCallbackHandler',
    'scram.internals.ScramServerCallbackHandler',
    'oauthbearer.OAuthBearerValidatorCallbackHandler',
    'oauthbearer.secured.OAuthBearerValidatorCallbackHandler',
    'oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler',
  ],
  'sasl.login.callback.handler.class': [
    'oauthbearer.OAuthBearerLoginCallbackHandler',
    'oauthbearer.secured.OAuthBearerLoginCallbackHandler',
    'oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler',
  ],
  'sasl.client.callback.handler.class': [
    'authenticator.SaslClientCallbackHandler',
    'oauthbearer.internals.OAuthBearerSaslClientCallbackHandler',
  ],
  'sasl.login.class': [
    'authenticator.DefaultLogin',
    'oauthbearer.internals.OAuthBearerRefreshingLogin',
  ],
  'sasl.oauthbearer.jwt.retriever.class': [
    'oauthbearer.DefaultJwtRetriever',
    'oauthbearer.ClientCredentialsJwtRetriever',
    'oauthbearer.FileJwtRetriever',
  ],
  'sasl.oauthbearer.jwt.validator.class': [
    'oauthbearer.DefaultJwtValidator',
    'oauthbearer.BrokerJwtValidator',
  ],
}

const CHOICE = 'use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER'

/**
 * Parses a SASL mechanism name. If none is configured, Kafka's default of GSSAPI applies, which is unsupported.
 * Throws `SecurityConfigError`, like the other functions in this file.
 */
export function mechanismNamed(given: string | undefined, key: string): MechanismName {
  const name = given?.trim() ?? 'GSSAPI'
  if (Object.hasOwn(loginModules, name)) return name as MechanismName
  if (name === MSK_MECHANISM)
    throw new SecurityConfigError(key, `${name} is only for clients of Amazon MSK; ${CHOICE}.`)
  if (name !== 'GSSAPI')
    throw new SecurityConfigError(key, `unknown SASL mechanism '${name}'; ${CHOICE}.`)
  const kerberos =
    given === undefined ? 'the default mechanism, GSSAPI (Kerberos),' : 'GSSAPI (Kerberos)'
  throw new SecurityConfigError(key, `${kerberos} is not supported; ${CHOICE}.`)
}

export function checkLoginModule({ key, module }: JaasEntry, alsoKnown?: string): void {
  const known = new Set(Object.values(loginModules))
  if (known.has(module) || module === alsoKnown) return
  checkNotForMsk(module, key)
  const problem = module.endsWith('.Krb5LoginModule')
    ? `Kerberos is not supported; ${CHOICE}.`
    : `the login module ${module} is not built in, and Samsa cannot load Java classes; use one of ${[...known].join(', ')}.`
  throw new SecurityConfigError(key, problem)
}

export function checkClasses(
  properties: SecurityProperties,
  alsoKnown: readonly string[] = [],
): void {
  for (const [key, known] of Object.entries(classes)) {
    const name = properties.get(key)?.trim()
    if (!name || known.some((own) => PACKAGE + own === name) || alsoKnown.includes(name)) continue
    checkNotForMsk(name, properties.nameOf(key))
    const problem = `class ${name} is not built in, and Samsa cannot load Java classes; remove the key.`
    throw new SecurityConfigError(properties.nameOf(key), problem)
  }
}

function checkNotForMsk(name: string, key: string): void {
  if (!Object.values<string>(mskClasses).includes(name)) return
  const needs =
    name === mskClasses.bearerHandler
      ? 'OAUTHBEARER, and this class as sasl.login.callback.handler.class'
      : MSK_MECHANISM
  const problem = `${name} is only for clients of Amazon MSK with sasl.mechanism=${needs}.`
  throw new SecurityConfigError(key, problem)
}
