import { nearestName } from '@samsa/base'
import { loginModules, type MechanismName, mskClasses } from '@samsa/security'
import { SettingsError } from '@samsa/service'
import { type ExporterFlag, exporterFlags } from './flags.table.ts'

/** Command-line flag values by name. A boolean flag has the value 'true' or 'false'. */
type Flags = ReadonlyMap<string, string>
type Variables = Readonly<Record<string, string | undefined>>
type Property = readonly [key: string, value: string]

const mechanisms: ReadonlyMap<string, MechanismName> = new Map([
  ['plain', 'PLAIN'],
  ['scram-sha256', 'SCRAM-SHA-256'],
  ['scram-sha512', 'SCRAM-SHA-512'],
  ['oauthbearer', 'OAUTHBEARER'],
  ['awsiam', 'OAUTHBEARER'],
])

/**
 * Translates kafka_exporter's command-line flags, and the environment variables that it reads, to the exporter's
 * properties. A flag that is not given sets nothing, so that a properties file can. Throws `SettingsError`.
 */
export function translateFlags(
  argv: readonly string[],
  variables: Variables = {},
): ReadonlyMap<string, string> {
  const flags = parseFlags(argv)
  const properties = new Map(connectionProperties(flags, variables))
  const verbosity = flags.get('verbosity') ?? '0'
  if (!/^\d+$/.test(verbosity)) throw invalid('verbosity', 'expected a number, such as 1')
  for (const { name, key, support, about } of exporterFlags) {
    const value = flags.get(name)
    if (support === 'unsupported' && isUsed(value)) throw invalid(name, about)
    if (key !== undefined && value !== undefined) properties.set(key, value)
  }
  if (Number(verbosity) > 0) properties.set('log.level', 'debug')
  return properties
}

/** Parses `--name=value`, `--name value`, `--switch` and `--no-switch`. */
function parseFlags(argv: readonly string[]): Flags {
  const flags = new Map<string, string>()
  const rest = argv.values()
  for (const argument of rest) {
    const [, written, attached] = /^--([^=]+)(?:=(.*))?$/s.exec(argument) ?? []
    // The error does not show the stray argument, because it may be the second word of a password.
    if (written === undefined) throw new SettingsError('', 'expected only flags, as --name=value')
    const { name, value: placeholder } = findFlag(written)
    const value =
      placeholder === null ? switchValue(written, attached) : (attached ?? rest.next().value)
    if (value === undefined || (attached === undefined && value.startsWith('--'))) {
      throw invalid(name, `expected a value, as --${name}=${placeholder}`)
    }
    const earlier = flags.get(name)
    if (earlier !== undefined && !name.endsWith('.server'))
      throw invalid(name, 'give this flag only once')
    flags.set(name, earlier === undefined ? value : `${earlier},${value}`)
  }
  return flags
}

function findFlag(written: string): ExporterFlag {
  const flag = exporterFlags.find(
    ({ name, value }) => written === name || (value === null && written === `no-${name}`),
  )
  if (flag !== undefined) return flag
  const nearest = nearestName(
    written,
    exporterFlags.map(({ name }) => name),
  )
  throw invalid(
    written,
    `unknown flag. ${nearest === undefined ? 'See samsa exporter --help' : `The closest one is --${nearest}`}`,
  )
}

function switchValue(written: string, attached: string | undefined): string {
  const isNegated = written.startsWith('no-')
  if (attached === undefined) return String(!isNegated)
  if (!isNegated && (attached === 'true' || attached === 'false')) return attached
  throw invalid(written, 'this flag takes no value')
}

function* connectionProperties(flags: Flags, variables: Variables): Generator<Property> {
  const servers = flags.get('kafka.server')
  if (servers !== undefined) yield ['kafka.bootstrap.servers', servers]
  const hasTls = isEnabled(flags, 'tls')
  const hasSasl = isEnabled(flags, 'sasl')
  if (hasSasl) yield ['kafka.security.protocol', hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT']
  else if (hasTls) yield ['kafka.security.protocol', 'SSL']
  const caFile = flags.get('tls.ca-file')
  if (caFile) {
    yield ['kafka.ssl.truststore.type', 'PEM']
    yield ['kafka.ssl.truststore.location', caFile]
  }
  if (hasSasl) yield* saslProperties(flags, variables)
}

/**
 * Whether `--tls.enabled` or `--sasl.enabled` is set. Throws if a flag such as `--sasl.username` is used without it,
 * because the exporter would otherwise connect without the security that the user intended.
 */
function isEnabled(flags: Flags, area: 'sasl' | 'tls'): boolean {
  if (flags.get(`${area}.enabled`) === 'true') return true
  const stray = exporterFlags.find(
    ({ name, support }) =>
      name.startsWith(`${area}.`) && support === 'applied' && isUsed(flags.get(name)),
  )
  if (stray !== undefined) throw invalid(stray.name, `this flag needs --${area}.enabled`)
  return false
}

function* mskProperties(region: string | undefined): Generator<Property> {
  const option = region ? ` samsa.aws.region=${quoteJaas(region)}` : ''
  yield ['kafka.sasl.mechanism', 'OAUTHBEARER']
  yield ['kafka.sasl.jaas.config', `${loginModules.OAUTHBEARER} required${option};`]
  yield ['kafka.sasl.login.callback.handler.class', mskClasses.bearerHandler]
}

function* saslProperties(flags: Flags, variables: Variables): Generator<Property> {
  if (flags.get('sasl.handshake') === 'false') {
    throw invalid('no-sasl.handshake', 'SASL without a handshake is not supported. Remove the flag')
  }
  const name = flags.get('sasl.mechanism')?.toLowerCase() || 'plain'
  // Kafka's spelling of a SASL mechanism, SCRAM-SHA-512, is accepted besides kafka_exporter's scram-sha512.
  const mechanism = mechanisms.get(name.replace('sha-', 'sha'))
  if (mechanism === undefined) {
    throw invalid(
      'sasl.mechanism',
      `${name} is not supported. Use one of ${[...mechanisms.keys()].join(', ')}`,
    )
  }
  if (name === 'awsiam') return yield* mskProperties(flags.get('sasl.aws-region'))
  const required = (flag: string, variable?: string): string => {
    const value = flags.get(flag) || (variable && variables[variable])
    if (value) return value
    throw invalid(
      flag,
      `the mechanism ${name} needs this flag${variable ? `, or the variable ${variable}` : ''}`,
    )
  }
  const user = quoteJaas(required('sasl.username'))
  const password = quoteJaas(required('sasl.password', 'SASL_USER_PASSWORD'))
  const isOauth = mechanism === 'OAUTHBEARER'
  const options = isOauth
    ? `clientId=${user} clientSecret=${password}`
    : `username=${user} password=${password}`
  yield ['kafka.sasl.mechanism', mechanism]
  yield ['kafka.sasl.jaas.config', `${loginModules[mechanism]} required ${options};`]
  if (!isOauth) return
  const url = required('sasl.oauthbearer-token-url', 'SASL_OAUTHBEARER_TOKEN_URL')
  yield ['kafka.sasl.oauthbearer.token.endpoint.url', url]
}

/** Quotes a JAAS value with octal escapes. A brace is escaped too, so that it cannot start a config placeholder. */
function quoteJaas(value: string): string {
  const escape = (sign: string): string => `\\${sign.charCodeAt(0).toString(8).padStart(3, '0')}`
  return `"${value.replaceAll(/["\\{\r\n]/g, escape)}"`
}

function isUsed(value: string | undefined): boolean {
  return value !== undefined && value !== '' && value !== 'false'
}

function invalid(flag: string, problem: string): SettingsError {
  return new SettingsError(`--${flag}`, problem)
}
