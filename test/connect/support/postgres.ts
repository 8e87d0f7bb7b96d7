import { runSql, type DatabaseInfo } from '../../peers/databases.ts'
import type { Config } from './connect-stack.ts'

export interface TestDatabase {
  /** A connector's config, with the database's name as `topic.prefix` and `slot.name`. */
  readonly config: Config
  readonly url: string
  readonly sql: (statements: string) => Promise<string>
}

/** Creates a database for one test in a running server. */
export async function createDatabase(
  server: DatabaseInfo,
  name: string,
  statements: string,
): Promise<TestDatabase> {
  await runSql(server, `CREATE DATABASE ${name}`)
  const url = server.url.replace(/\w+$/, name)
  const sql = (text: string) => runSql({ ...server, url, client: [server.client[0]!, url] }, text)
  await sql(statements)
  const config = {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'database.hostname': server.host,
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    'database.dbname': name,
    'topic.prefix': name,
    'slot.name': name,
  }
  return { config, url, sql }
}
