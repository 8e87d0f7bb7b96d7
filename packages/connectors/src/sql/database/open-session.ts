import { ConfigError, type ConfigProblem, type ConnectorContext } from '@samsa/connect/api'
import { parseJdbcUrl } from './jdbc-url.ts'
import { MySqlSession } from './mysql-session.ts'
import { PostgresSession } from './postgres-session.ts'
import type { Session } from './session.ts'

export type OpenSession = (context: ConnectorContext<unknown>) => Promise<Session>

export async function openSession(context: ConnectorContext<unknown>): Promise<Session> {
  const url = parseJdbcUrl(context.properties)
  try {
    return await (url.dialect === 'postgres' ? PostgresSession : MySqlSession).open(context, url)
  } catch (error) {
    // Connection errors name Debezium's `database.*` keys, which are replaced here with the JDBC connectors' keys.
    if (error instanceof Error && !context.signal.aborted)
      error.message = error.message
        .replace('database.user and database.password', 'the user and connection.password')
        .replace('database.dbname', 'the database in connection.url')
        .replace('database.ssl.mode', 'sslMode in connection.url')
        .replace('database.ssl', 'ssl')
    throw error
  }
}

/** Validates a JDBC connector's URL and config without connecting, since it may be created before its database. */
export function findProblems(
  context: ConnectorContext<unknown>,
  validate: () => unknown,
): ConfigProblem[] {
  return [() => parseJdbcUrl(context.properties), validate].flatMap((check) => {
    try {
      check()
      return []
    } catch (error) {
      if (error instanceof ConfigError) return { key: error.key, message: error.message }
      throw error
    }
  })
}
