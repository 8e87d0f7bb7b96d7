import { defineSink, type SinkPlugin } from '@samsa/connect/api'
import type { Session } from '../../src/sql/database/session.ts'
import { confluentSinkKeys, debeziumSinkKeys } from '../../src/sql/sink/keys.table.ts'
import { readConfluentSettings, readDebeziumSettings } from '../../src/sql/sink/settings.ts'
import { SqlWriter } from '../../src/sql/sink/writer.ts'

/** The SQL sink on a given session, whatever its `connection.url` is. */
export function createSqlSink(session: Session, name: 'debezium' | 'confluent'): SinkPlugin {
  const open = () => Promise.resolve(session)
  return name === 'debezium'
    ? defineSink({
        name,
        config: debeziumSinkKeys,
        start: (context) => SqlWriter.start(context, readDebeziumSettings(context.config), open),
      })
    : defineSink({
        name,
        config: confluentSinkKeys,
        start: (context) => SqlWriter.start(context, readConfluentSettings(context.config), open),
      })
}
