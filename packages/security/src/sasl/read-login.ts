import type { SaslLogin } from '../client-security.ts'
import { SecurityConfigError } from '../security-config-error.ts'
import type { SecurityProperties } from '../security-properties.ts'
import type { JaasEntry } from './jaas/parse-jaas.ts'
import { loginModules, mechanismNamed } from './kafka-classes.ts'
import { type MechanismConfig, readMechanismConfig } from './mechanism-config.ts'
import { readMskLogin } from './msk/msk-login.ts'
import { oauthLogin } from './oauth/oauth-login.ts'
import { plainLogin } from './plain.ts'
import type { SaslEnvironment } from './sasl-environment.ts'
import { scramMechanisms } from './scram/scram-credential.ts'
import { ScramLogin } from './scram/scram-login.ts'

/**
 * Creates a client login from `sasl.mechanism`, `sasl.jaas.config` and related properties. Throws
 * `SecurityConfigError`.
 */
export function readSaslLogin(
  properties: SecurityProperties,
  environment: SaslEnvironment,
  section?: readonly JaasEntry[],
): SaslLogin {
  const msk = readMskLogin(properties, environment, section)
  if (msk !== undefined) return msk
  const key = 'sasl.mechanism'
  const mechanism = mechanismNamed(properties.get(key), properties.nameOf(key))
  return saslLoginOf(
    readMechanismConfig(mechanism, properties, () => section),
    environment,
  )
}

/** Creates a client login for a mechanism. Throws `SecurityConfigError`. */
export function saslLoginOf(config: MechanismConfig, environment: SaslEnvironment): SaslLogin {
  const { jaas, mechanism } = config
  if (mechanism === 'OAUTHBEARER') return oauthLogin(config, environment)
  const [username, password] = [jaas.options.get('username'), jaas.options.get('password')]
  if (!username || !password) {
    const example = `${loginModules[mechanism]} required username="…" password="…";`
    throw new SecurityConfigError(
      jaas.key,
      `a login with ${mechanism} needs a user name and a password: ${example}`,
    )
  }
  const scram = scramMechanisms.find(({ name }) => name === mechanism)
  if (scram === undefined) return plainLogin(username, password)
  const isToken = jaas.options.get('tokenauth')?.toLowerCase() === 'true'
  return new ScramLogin(scram, { username, password, isToken }, environment.random)
}
