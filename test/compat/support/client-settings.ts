import type { TlsAccess } from '../judges/support/line-protocol.ts'

export const SCRAM_MODULE = 'org.apache.kafka.common.security.scram.ScramLoginModule'

/** Formats each defined value as `key=value`. */
export function settingsOf(values: object): readonly string[] {
  return Object.entries(values).flatMap(([key, value]) =>
    value === undefined ? [] : [`${key}=${value}`],
  )
}

export function librdkafkaSettings({
  authority,
  identity,
  username,
  password,
}: TlsAccess): readonly string[] {
  return settingsOf({
    'security.protocol': username === undefined ? 'SSL' : 'SASL_SSL',
    'ssl.ca.location': authority,
    'ssl.certificate.location': identity,
    'ssl.key.location': identity,
    'sasl.mechanism': username && 'SCRAM-SHA-512',
    'sasl.username': username,
    'sasl.password': password,
  })
}

export function javaSettings({
  authority,
  identity,
  username,
  password,
}: TlsAccess): readonly string[] {
  return settingsOf({
    'security.protocol': username === undefined ? 'SSL' : 'SASL_SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': authority,
    'ssl.keystore.type': identity && 'PEM',
    'ssl.keystore.location': identity,
    'sasl.mechanism': username && 'SCRAM-SHA-512',
    'sasl.jaas.config':
      username && `${SCRAM_MODULE} required username="${username}" password="${password}";`,
  })
}

export interface ScramLogin {
  readonly username: string
  readonly password: string
  readonly mechanism?: string
  readonly isToken?: boolean
}

/** Java client properties for a SCRAM login on a listener without TLS. */
export function loginProperties({
  username,
  password,
  mechanism = 'SCRAM-SHA-256',
  isToken = false,
}: ScramLogin): Readonly<Record<string, string>> {
  const options = `username="${username}" password="${password}"${isToken ? ' tokenauth="true"' : ''}`
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `${SCRAM_MODULE} required ${options};`,
  }
}

/** Formats the login properties as a `--command-config` file. */
export function loginFile(login: ScramLogin): string {
  return settingsOf(loginProperties(login)).join('\n')
}

/** Builds a login from the output of `kafka-delegation-tokens --create`. */
export function tokenLogin(output: string): ScramLogin {
  const [, username, password] = /^(\S+) +(\S{86}==) /m.exec(output) ?? []
  if (username === undefined || password === undefined) throw new Error(`no token in: ${output}`)
  return { username, password, isToken: true }
}
