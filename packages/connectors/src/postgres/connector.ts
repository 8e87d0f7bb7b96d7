import {
  ConfigError,
  DataError,
  defineSource,
  type ConfigProblem,
  type ConnectorContext,
  type SourcePlugin,
} from '@samsa/connect/api'
import { readIncompleteTables } from '../cdc/incomplete-tables.ts'
import { cdcKeys, cdcUnsupported } from '../cdc/keys.table.ts'
import { DEBEZIUM_VERSION } from '../cdc/schemas.ts'
import { Connection } from './connection.ts'
import { postgresKeys, postgresUnsupported, type PostgresConfig } from './keys.table.ts'
import { decodeOffset } from './offset.ts'
import { checkServer, compileConfig, readPostgres } from './read.ts'

export const postgresConnector: SourcePlugin = defineSource({
  name: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClass: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  version: DEBEZIUM_VERSION,
  config: { ...cdcKeys, ...postgresKeys },
  unsupported: [...cdcUnsupported, ...postgresUnsupported],
  supportsExactlyOnce: true,
  check,
  read: readPostgres,
  checkOffsets(offsets, config) {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue
      if (partition['server'] !== config['topic.prefix'])
        throw new DataError(
          `The partition of this connector's offset is {"server":"${config['topic.prefix']}"}.`,
        )
      decodeOffset(offset)
      readIncompleteTables(offset)
    }
  },
})

async function check(context: ConnectorContext<PostgresConfig>): Promise<ConfigProblem[]> {
  const { config, signal } = context
  let connection: Connection | undefined
  try {
    compileConfig(context)
    // Config validation opens a replication connection, which also proves that the database user may replicate.
    connection = await Connection.open(
      config,
      signal,
      config['snapshot.mode'] === 'initial_only' ? 'sql' : 'replication',
    )
    await checkServer(connection)
    return []
  } catch (error) {
    return [
      {
        key: error instanceof ConfigError ? error.key : 'database.hostname',
        message: (error as Error).message,
      },
    ]
  } finally {
    await connection?.close()
  }
}
