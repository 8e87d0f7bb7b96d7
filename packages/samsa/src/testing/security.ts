import {
  javaProperties,
  librdkafkaProperties,
  createLocalCa,
  LocalSecurity,
  propertiesText,
  validateUser,
} from '@samsa/cli/local'
import type * as api from '../../types/testing.d.ts'
import { toOverrides } from '../config.ts'

const kafkajsMechanisms = {
  PLAIN: 'plain',
  'SCRAM-SHA-256': 'scram-sha-256',
  'SCRAM-SHA-512': 'scram-sha-512',
} as const

/**
 * The test certificates are valid from 1970 for over 270 years, because a test may fake the date while OpenSSL sees
 * the real one.
 */
const validity = { nowMs: 0, days: 100_000 }

/**
 * Sets up TLS, SASL and ACLs for a test cluster; returns undefined if the options enable none. Throws a `TypeError`
 * for invalid options.
 */
export function createSecurity(options: api.KafkaOptions): LocalSecurity | undefined {
  const { acls = false, configs = {}, sasl = false, tls = false } = options
  checkChoice('tls', tls, ['mutual'])
  checkChoice('sasl', sasl, Object.keys(kafkajsMechanisms))
  checkChoice('acls', acls, [])
  const users = parseUsers(options.users ?? [])
  if (!tls && !sasl && !acls && users.size === 0) return undefined
  const hasPasswords = users.values().some((password) => password !== undefined)
  const security = new LocalSecurity({
    tls,
    sasl: sasl || hasPasswords,
    acls,
    users,
    validity,
    caIdentity: createLocalCa(validity),
  })
  const conflict =
    options.sasl === false && security.protocol.startsWith('SASL')
      ? "with sasl: false, the users and acls options require tls: 'mutual', and users cannot have passwords"
      : security.conflictWith(toOverrides(configs))
  if (conflict !== undefined) throw new TypeError(`startKafka: ${conflict}.`)
  return security
}

function checkChoice(name: string, value: unknown, texts: readonly string[]): void {
  if (typeof value === 'boolean' || texts.includes(value as string)) return
  const choices = [...texts.map((text) => `'${text}'`), 'true or false']
  throw new TypeError(`startKafka: ${name} must be ${choices.join(', ')}.`)
}

function parseUsers(
  given: NonNullable<api.KafkaOptions['users']>,
): ReadonlyMap<string, string | undefined> {
  const usage = "startKafka: users must look like ['alice'] or { alice: 'password' }"
  if (typeof given !== 'object') throw new TypeError(`${usage}.`)
  const users = new Map<string, string | undefined>(
    Array.isArray(given) ? given.map((name) => [name, undefined]) : Object.entries(given),
  )
  for (const [name, password] of users) {
    const problem = validateUser(name, password)
    if (problem !== undefined) throw new TypeError(`${usage}; ${problem}.`)
  }
  return users
}

/** Builds the client settings for `user`, by default the first user. */
export function buildClientConfig(
  security: LocalSecurity | undefined,
  brokers: readonly string[],
  user: string | undefined,
): api.ClientConfig {
  const names = [...(security?.clients.keys() ?? [])]
  if (user !== undefined && !names.includes(user)) {
    throw new TypeError(
      `clientConfig: unknown user ${JSON.stringify(user)}. Add it to the users option of startKafka.`,
    )
  }
  const credentials = security?.clients.get(user ?? names[0]!) ?? { protocol: 'PLAINTEXT' }
  const { ca, identity, login } = credentials
  const java = javaProperties(credentials, brokers.join(','))
  return {
    kafkajs: {
      brokers: [...brokers],
      ...(ca !== undefined && {
        ssl: { ca, ...(identity && { key: identity.key, cert: identity.chain[0]! }) },
      }),
      ...(login && { sasl: { ...login, mechanism: kafkajsMechanisms[login.mechanism] } }),
    },
    librdkafka: librdkafkaProperties(credentials, brokers.join(',')),
    java,
    properties: propertiesText(java),
  }
}
