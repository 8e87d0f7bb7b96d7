import type { ConnectRecord, Header, Schema, Struct, StructSchema } from '@samsa/connect/api'
import { optional, required, struct } from '../cdc/schemas.ts'
import type { SchemaChange } from './ddl/catalog.ts'
import type { ColumnDefinition } from './ddl/column-definition.ts'
import type { TableDefinition, TableName } from './ddl/table-definition.ts'

const listOf = (items: Schema, isOptional: boolean): Schema => ({
  type: 'array',
  items,
  isOptional,
})

const columnSchema = struct(
  'io.debezium.connector.schema.Column',
  {
    name: required('string'),
    jdbcType: required('int32'),
    nativeType: optional('int32'),
    typeName: required('string'),
    typeExpression: optional('string'),
    charsetName: optional('string'),
    length: optional('int32'),
    scale: optional('int32'),
    position: required('int32'),
    optional: optional('boolean'),
    autoIncremented: optional('boolean'),
    generated: optional('boolean'),
    comment: optional('string'),
    defaultValueExpression: optional('string'),
    enumValues: listOf(required('string'), true),
  },
  1,
)
const tableFields = {
  defaultCharsetName: optional('string'),
  primaryKeyColumnNames: listOf(required('string'), true),
  columns: listOf(columnSchema, false),
  comment: optional('string'),
}
const changeSchema = struct(
  'io.debezium.connector.schema.Change',
  {
    type: required('string'),
    id: required('string'),
    table: { ...struct('io.debezium.connector.schema.Table', tableFields, 1), isOptional: true },
  },
  1,
)

/** Builds Debezium's schema change events, which go to the topic that `topic.prefix` names. */
export class SchemaChangeEvents {
  readonly #topic: string
  readonly #headers: readonly Header[] | undefined
  readonly #keySchema: StructSchema
  readonly #valueSchema: StructSchema

  constructor(
    topic: string,
    connector: string,
    sourceSchema: Schema,
    headers: readonly Header[] | undefined,
  ) {
    const prefix = `io.debezium.connector.${connector}.SchemaChange`
    const fields = {
      source: sourceSchema,
      ts_ms: required('int64'),
      databaseName: optional('string'),
      schemaName: optional('string'),
      ddl: optional('string'),
      tableChanges: listOf(changeSchema, false),
    }
    this.#topic = topic
    this.#headers = headers
    this.#keySchema = struct(`${prefix}Key`, { databaseName: required('string') }, 1)
    this.#valueSchema = struct(`${prefix}Value`, fields, 1)
  }

  build(databaseName: string, ddl: string, tableChanges: Struct[], source: Struct): ConnectRecord {
    return {
      topic: this.#topic,
      partition: 0,
      key: { databaseName },
      keySchema: this.#keySchema,
      value: { source, ts_ms: Date.now(), databaseName, schemaName: null, ddl, tableChanges },
      valueSchema: this.#valueSchema,
      headers: this.#headers,
    }
  }
}

/** Builds the `tableChanges` of a schema change event, which is empty unless a table is created, altered or dropped. */
export function describeChange(change: SchemaChange, includesComments: boolean): Struct[] {
  if (change.type === 'DROP') return [{ type: 'DROP', id: formatId(change.table), table: null }]
  if (change.type !== 'CREATE' && change.type !== 'ALTER') return []
  const { type, table, previous } = change
  const renamed = previous && { previousId: formatId(previous) }
  return [{ type, id: formatId(table), ...renamed, table: describeTable(table, includesComments) }]
}

function formatId({ database, name }: TableName): string {
  return `"${database}"."${name}"`
}

function describeTable(table: TableDefinition, includesComments: boolean): Struct {
  const commentOf = ({ comment }: ColumnDefinition | TableDefinition) =>
    (includesComments ? comment : undefined) ?? null
  const columns = table.columns.map((column, index) => ({
    name: column.name,
    jdbcType: column.type.jdbcType,
    nativeType: null,
    typeName: column.typeName,
    typeExpression: column.typeName,
    charsetName: column.charset ?? null,
    length: column.length ?? null,
    scale: column.scale ?? null,
    position: index + 1,
    optional: column.isOptional,
    autoIncremented: column.isAutoIncremented,
    generated: column.isGenerated,
    comment: commentOf(column),
    defaultValueExpression:
      column.default?.kind === 'now' ? '1970-01-01 00:00:00' : (column.default?.text ?? null),
    enumValues: column.members?.map((member) => `'${member.replaceAll("'", "''")}'`) ?? null,
  }))
  return {
    defaultCharsetName: table.charset,
    primaryKeyColumnNames: table.key,
    columns,
    comment: commentOf(table),
  }
}
