import { defineSink, type SinkPlugin } from '@samsa/connect/api'
import { findProblems, openSession } from '../database/open-session.ts'
import {
  confluentSinkKeys,
  confluentSinkUnsupported,
  debeziumSinkKeys,
  debeziumSinkUnsupported,
} from './keys.table.ts'
import { readConfluentSettings, readDebeziumSettings } from './settings.ts'
import { SqlWriter } from './writer.ts'

export const confluentSqlSink: SinkPlugin = defineSink({
  name: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClass: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  config: confluentSinkKeys,
  unsupported: confluentSinkUnsupported,
  check: (context) => findProblems(context, () => readConfluentSettings(context.config)),
  start: (context) => SqlWriter.start(context, readConfluentSettings(context.config), openSession),
})

export const debeziumSqlSink: SinkPlugin = defineSink({
  name: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  taskClass: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  config: debeziumSinkKeys,
  unsupported: debeziumSinkUnsupported,
  check: (context) => findProblems(context, () => readDebeziumSettings(context.config)),
  start: (context) => SqlWriter.start(context, readDebeziumSettings(context.config), openSession),
})
