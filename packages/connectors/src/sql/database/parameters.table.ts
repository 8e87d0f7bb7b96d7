/** The JDBC driver parameters that Samsa implements, in lower case. */
export const knownParameters = {
  postgres: [
    'user',
    'password',
    'currentschema',
    'options',
    'ssl',
    'sslmode',
    'sslrootcert',
    'sslcert',
    'sslkey',
    'sslpassword',
    'sslfactory',
  ],
  mysql: [
    'user',
    'password',
    'sessionvariables',
    'sslmode',
    'usessl',
    'requiressl',
    'verifyservercertificate',
    'trustservercertificate',
    'disablesslhostnameverification',
    'serversslcert',
    'truststore',
    'truststorepassword',
    'keystore',
    'keystorepassword',
    'trustcertificatekeystoreurl',
    'trustcertificatekeystorepassword',
    'clientcertificatekeystoreurl',
    'clientcertificatekeystorepassword',
  ],
} as const

/** Matches the `connection.*` keys that configure the connector itself. All others are JDBC driver parameters. */
export const CONNECTOR_KEY: RegExp =
  /^connection\.(url|attempts|backoff\.ms|provider|pool\..*|restart\.on\.errors)$/

export const connectionKeys = {
  'connection.url': {
    type: 'string',
    about: 'A JDBC URL that starts with `jdbc:postgresql:`, `jdbc:mysql:` or `jdbc:mariadb:`.',
  },
  'connection.password': { type: 'password', default: null, about: 'The password of the user.' },
} as const

/** The config keys that Confluent's JDBC source and sink connectors share. */
export const confluentKeys = {
  'connection.user': { type: 'string', default: null, about: 'The database user.' },
  'db.timezone': {
    type: 'string',
    default: 'UTC',
    about: 'The time zone of columns that have none.',
  },
  'quote.sql.identifiers': {
    type: 'string',
    default: 'always',
    oneOf: ['always', 'never'],
    about: 'With `never`, names are in lower case in PostgreSQL, as if they were not quoted.',
  },
} as const

export const confluentUnsupported = [
  { key: 'dialect.name', unless: ['PostgreSqlDatabaseDialect', 'MySqlDatabaseDialect'] },
  {
    key: 'jdbc.credentials.provider.class',
    unless: ['io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider'],
    advice: 'Use a config provider in connection.password.',
  },
  { key: 'date.calendar.system', unless: ['PROLEPTIC_GREGORIAN'] },
] as const
