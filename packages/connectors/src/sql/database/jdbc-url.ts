import { ConfigError, type Properties } from '@samsa/connect/api'
import { ignoredParameters, restrictedParameters } from './ignored-parameters.table.ts'
import { CONNECTOR_KEY, knownParameters } from './parameters.table.ts'

export type Dialect = 'postgres' | 'mysql'

export interface JdbcUrl {
  readonly dialect: Dialect
  readonly database: string
  /** The JDBC URL's settings as Debezium's `database.*` keys, since the change capture code opens the connection. */
  readonly properties: Properties
  /** The JDBC driver's parameters, from the URL and the `connection.*` keys, by lower-case name. */
  readonly parameters: ReadonlyMap<string, string>
}

const URL_FORM =
  /^jdbc:(postgresql|mysql|mariadb):\/\/(\[[\da-f:.]+\]|[\w.-]+)(?::(\d{1,5}))?(?:\/([^?]*))?(?:\?(.*))?$/is
const TLS_MODES = {
  postgres: /^(disable|allow|prefer|require|verify-ca|verify-full)$/,
  mysql: /^(disabled?|preferred|required|trust|verify[-_]ca|verify_identity|verify-full)$/,
}

/** Parses `connection.url`, or throws a `ConfigError` that omits the URL, because that may hold a password. */
export function parseJdbcUrl(config: Properties): JdbcUrl {
  const [, scheme, host = '', port, path = '', query = ''] =
    URL_FORM.exec(config['connection.url']?.trim() ?? '') ?? []
  if (scheme === undefined || Number(port) > 65_535)
    throw invalid('must be jdbc:postgresql, jdbc:mysql or jdbc:mariadb, then ://HOST:PORT/DATABASE')
  const dialect = scheme.toLowerCase() === 'postgresql' ? 'postgres' : 'mysql'
  const parameters = readParameters(dialect, query, config)
  const user = parameters.get('user')
  if (!user) throw invalid('has no user, and neither has connection.user or connection.username')
  const database = decode(path) || (dialect === 'postgres' ? user : '')
  const all = {
    'database.hostname': host.replace(/^\[|\]$/g, ''),
    'database.port': port ?? (dialect === 'postgres' ? '5432' : '3306'),
    'database.dbname': database,
    'database.user': user,
    'database.password': parameters.get('password'),
    ...(dialect === 'postgres' ? readPostgresTls(parameters) : readMySqlTls(scheme, parameters)),
  }
  const given = Object.entries(all).filter(([, value]) => value !== undefined)
  return { dialect, database, parameters, properties: Object.fromEntries(given) as Properties }
}

function invalid(problem: string): ConfigError {
  return new ConfigError('connection.url', `connection.url ${problem}.`)
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '))
  } catch {
    throw invalid('has a % that starts no escape. Write it as %25')
  }
}

function readParameters(dialect: Dialect, query: string, config: Properties): Map<string, string> {
  const pairs = Object.entries(config)
    .filter(([key]) => key.startsWith('connection.') && !CONNECTOR_KEY.test(key))
    .map(([key, value]) => [key.slice('connection.'.length).replace(/^username$/, 'user'), value])
  for (const pair of query.split('&').filter(Boolean)) {
    const [name = '', ...value] = pair.split('=')
    pairs.push([name, decode(value.join('='))])
  }
  const accepted = new Set<string>([...knownParameters[dialect], ...ignoredParameters])
  const parameters = new Map<string, string>()
  for (const [name = '', value = ''] of pairs) {
    if (accepted.has(name.toLowerCase())) parameters.set(name.toLowerCase(), value)
    else requireHarmless(name, value)
  }
  if (!TLS_MODES[dialect].test(parameters.get('sslmode')?.toLowerCase() ?? 'disable'))
    throw invalid('has an unknown sslmode')
  if (!/^(\s*-c\s*[\w.]+=\S+)*\s*$/.test(parameters.get('options') ?? ''))
    throw invalid('may have only settings of the form -c NAME=VALUE in options')
  return parameters
}

function requireHarmless(name: string, value: string): void {
  const rule = restrictedParameters.find(({ names }) => names.test(name))
  if (rule?.harmless?.test(value.trim())) return
  const subject = rule?.harmless === undefined ? name : `${name} with a value`
  const reason = rule?.reason ?? 'Remove it'
  throw invalid(`has the driver parameter ${subject} that Samsa does not support. ${reason}`)
}

type TlsKeys = Record<string, string | undefined>

function readPostgresTls(parameters: JdbcUrl['parameters']): TlsKeys {
  const factory = parameters.get('sslfactory') ?? 'LibPQFactory'
  if (!/(LibPQ|NonValidating|DefaultJavaSSL)Factory$/.test(factory))
    throw invalid('names a Java class in sslfactory. Use sslmode and sslrootcert instead')
  const isOn = /^(true)?$/i.test(parameters.get('ssl') ?? 'false')
  const whenOn = factory.endsWith('NonValidatingFactory') ? 'require' : 'verify-full'
  return {
    'database.sslmode': parameters.get('sslmode') ?? (isOn ? whenOn : 'prefer'),
    'database.sslrootcert': parameters.get('sslrootcert'),
    'database.sslcert': parameters.get('sslcert'),
    'database.sslkey': parameters.get('sslkey'),
    'database.sslpassword': parameters.get('sslpassword'),
  }
}

function readMySqlTls(scheme: string, parameters: JdbcUrl['parameters']): TlsKeys {
  const is = (name: string, value = 'true') => parameters.get(name)?.toLowerCase() === value
  const first = (...names: string[]) => names.map((name) => parameters.get(name)).find(Boolean)
  const pathOf = (...names: string[]) => first(...names)?.replace(/^file:(\/\/)?/, '')
  const chooseMode = (): string => {
    if (is('usessl', 'false')) return 'disabled'
    if (is('verifyservercertificate')) return 'verify_ca'
    if (scheme.toLowerCase() === 'mysql') return is('requiressl') ? 'required' : 'preferred'
    if (!is('usessl')) return 'disabled'
    if (is('trustservercertificate')) return 'required'
    return is('disablesslhostnameverification') ? 'verify_ca' : 'verify_identity'
  }
  return {
    'database.ssl.mode': parameters.get('sslmode') ?? chooseMode(),
    'database.ssl.truststore': pathOf('trustcertificatekeystoreurl', 'truststore', 'serversslcert'),
    'database.ssl.truststore.password': first(
      'trustcertificatekeystorepassword',
      'truststorepassword',
    ),
    'database.ssl.keystore': pathOf('clientcertificatekeystoreurl', 'keystore'),
    'database.ssl.keystore.password': first(
      'clientcertificatekeystorepassword',
      'keystorepassword',
    ),
  }
}
