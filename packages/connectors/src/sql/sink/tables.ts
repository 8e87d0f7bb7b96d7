import { DataError, RetriableError } from '@samsa/connect/api'
import type { Session, TableColumn, TableName } from '../database/session.ts'
import { type ColumnDefinition, defineColumn } from './column-definition.ts'
import type { RecordField } from './record-shape.ts'
import type { SinkSettings } from './settings.ts'
import {
  type ChosenTable,
  POSTGRES_NAME_BYTES_MAX,
  TableConflictError,
  type TableNames,
} from './table-names.ts'

const TABLE_COUNT_MAX = 10_000
const MYSQL_NAME_LENGTH_MAX = 64
const EXTENSION_TYPE = /^(hstore|ltree|citext|vector)\b|"geo\w+"/

/** Finds the table column for each field of a sink record, and creates tables and columns if the config allows it. */
export class Tables {
  readonly #settings: SinkSettings
  readonly #names: TableNames
  /**
   * Caches each table's columns by the table's quoted name. An invalidated entry is set to undefined and not deleted,
   * so that the sink still knows that the table existed.
   */
  readonly #known = new Map<string, readonly TableColumn[] | undefined>()
  /** For each table, the names and types of the record fields at the time when its columns were last read. */
  readonly #shapes = new Map<string, string>()

  constructor(settings: SinkSettings, names: TableNames) {
    this.#names = names
    this.#settings = settings
  }

  invalidate(): void {
    for (const name of this.#known.keys()) this.#known.set(name, undefined)
  }

  /** Returns each field's column, after any needed DDL. Returns undefined for a delete from a table not yet created. */
  async resolve(
    session: Session,
    chosen: ChosenTable,
    fields: readonly RecordField[],
    mayCreate: boolean,
  ): Promise<readonly TableColumn[] | undefined> {
    const { createsTables, addsColumns, names } = this.#settings
    const table = chosen.stored
    const quoted = session.quote(...table)
    this.#requireDistinct(session, quoted, fields)
    if (table.some((part) => part === '' || part.includes('\0')))
      throw new DataError(`${JSON.stringify(table.join('.'))} is not a valid table name.`)
    if (session.dialect === 'mysql' && table.some((part) => part.length > MYSQL_NAME_LENGTH_MAX))
      throw new Error(
        `The table name ${quoted} has more than ${MYSQL_NAME_LENGTH_MAX} characters. Shorten the topic with the RegexRouter transform, or set a table name.`,
      )
    if (table.length > (session.dialect === 'postgres' ? 3 : 2))
      throw new Error(
        `The table name ${quoted} has too many dots. Rename the topic with a transform, or set a table name.`,
      )
    const findMissing = (columns: readonly TableColumn[] | undefined) =>
      fields.filter((field) => this.#find(session, columns ?? [], field) === undefined)
    // A table's columns are read again when the records' field types change, because the table has often changed too.
    const shape = JSON.stringify(
      fields.map(({ name, schema }) => [name, schema.type, schema.name, schema.parameters]),
    )
    let columns = this.#known.get(quoted)
    if (
      columns === undefined ||
      this.#shapes.get(quoted) !== shape ||
      findMissing(columns).length > 0
    )
      columns = await this.#describe(session, table)
    if (this.#shapes.size >= TABLE_COUNT_MAX) this.#shapes.clear()
    this.#shapes.set(quoted, shape)
    if (columns === undefined) {
      if (!createsTables)
        throw new Error(`Table ${quoted} does not exist. Create it, or set ${names.create}.`)
      if (!mayCreate) return undefined
      columns = await this.#create(session, table, fields)
    }
    await this.#names.claim(session, chosen)
    for (const field of findMissing(columns)) {
      const problem = `Table ${quoted} has no column for the field ${field.name}`
      if (!addsColumns) throw new DataError(`${problem}. Add it, or set ${names.evolve}.`)
      const { sql: definition, hasDefault } = this.#define(session, field, [])
      const isNullByDefault =
        field.schema.isOptional && (field.schema.defaultValue ?? null) === null
      if (field.isKey || !(hasDefault || isNullByDefault))
        throw new DataError(`${problem}. Add it by hand: existing rows would have no value for it.`)
      const change = {
        sql: `ALTER TABLE ${quoted} ADD ${definition}`,
        advice: `Add a column for the field ${field.name} yourself.`,
      }
      columns = await this.#alter(
        session,
        table,
        change,
        (now) => !findMissing(now).includes(field),
      )
    }
    const resolved = fields.map((field) => this.#find(session, columns, field)!)
    const shared = resolved.find((column, index) => resolved.indexOf(column) !== index)
    if (shared === undefined) return resolved
    throw new DataError(
      `Two fields of the record belong to the column ${shared.name} of ${quoted}.`,
    )
  }

  #requireDistinct(session: Session, quoted: string, fields: readonly RecordField[]): void {
    const isPostgres = session.dialect === 'postgres'
    const taken = new Map<string, string>()
    for (const field of fields) {
      const name = this.#nameOf(session, field)
      const column = isPostgres ? name : name.toLowerCase()
      const other =
        isPostgres && this.#settings.foldsCase ? `, or set ${this.#settings.names.keepCase}` : ''
      if (taken.has(column))
        throw new DataError(
          `The fields ${taken.get(column)} and ${field.name} would share a column of ${quoted}. Rename one with a transform${other}.`,
        )
      taken.set(column, field.name)
    }
  }

  async #describe(session: Session, table: TableName): Promise<readonly TableColumn[] | undefined> {
    const quoted = session.quote(...table)
    const columns = await session.describeTable(table).catch((error: Error) => {
      throw explain(session, `Cannot read the columns of ${quoted}`, error)
    })
    if (columns === undefined && this.#known.has(quoted))
      throw new TableConflictError(
        `Table ${quoted} was dropped while the task was writing to it. Restore it, or reset the connector's offsets to fill a new one, and then restart the task.`,
      )
    if (this.#known.size >= TABLE_COUNT_MAX) this.#known.clear()
    if (columns !== undefined) this.#known.set(quoted, columns)
    return columns
  }

  /** Runs CREATE or ALTER TABLE, and ignores a failure if another task has made the same change in the meantime. */
  async #alter(
    session: Session,
    table: TableName,
    { sql, advice }: { sql: string; advice: string },
    isDone: (columns: readonly TableColumn[]) => boolean,
  ): Promise<readonly TableColumn[]> {
    let failure = new Error('the change had no effect')
    try {
      await session.run(sql)
    } catch (error) {
      if (error instanceof RetriableError) throw error
      failure = error as Error
    }
    const columns = await this.#describe(session, table)
    if (columns !== undefined && isDone(columns)) return columns
    throw explain(session, `Cannot create or alter ${session.quote(...table)}`, failure, advice)
  }

  #create(session: Session, table: TableName, fields: readonly RecordField[]) {
    const keys = fields.filter(({ isKey }) => isKey)
    const definitions = fields.map((field) => this.#define(session, field, keys))
    const parts = definitions.map(({ sql }) => sql)
    if (keys.length > 0)
      parts.push(
        `PRIMARY KEY (${keys.map((key) => session.quote(this.#nameOf(session, key))).join(', ')})`,
      )
    const options = session.mySql?.defaultsToUtf8 === false ? ' CHARACTER SET utf8mb4' : ''
    const sql = `CREATE TABLE ${session.quote(...table)} (${parts.join(', ')})${options}`
    const extensions = definitions.flatMap(({ type }, index) =>
      EXTENSION_TYPE.test(type)
        ? `The field ${fields[index]!.name} needs the extension for ${type}. `
        : [],
    )
    const advice = `${extensions.join('')}Correct that, or create the table yourself.`
    return this.#alter(session, table, { sql, advice }, () => true)
  }

  #define(session: Session, field: RecordField, keys: readonly RecordField[]): ColumnDefinition {
    const { dialect, mySql } = session
    const name = this.#nameOf(session, field)
    const isInvalid =
      dialect === 'postgres'
        ? Buffer.byteLength(name) > POSTGRES_NAME_BYTES_MAX
        : name.length > MYSQL_NAME_LENGTH_MAX || / $|[\u{10000}-\u{10ffff}]/u.test(name)
    if (name === '' || name.includes('\0') || isInvalid)
      throw new DataError(
        `${JSON.stringify(name)} is too long or not valid as a column name. Rename the field with a transform.`,
      )
    const target = { dialect, mySql, keys, settings: this.#settings }
    const definition = defineColumn(target, name, field.schema, field.isKey)
    return { ...definition, sql: `${session.quote(name)} ${definition.sql}` }
  }

  #nameOf({ dialect }: Session, { name, schema }: RecordField): string {
    const { flavor, foldsCase } = this.#settings
    const isDebezium = flavor === 'debezium'
    const original = (isDebezium && schema.parameters?.['__debezium.source.column.name']) || name
    return foldsCase && (isDebezium || dialect === 'postgres') ? original.toLowerCase() : original
  }

  #find(
    session: Session,
    columns: readonly TableColumn[],
    field: RecordField,
  ): TableColumn | undefined {
    const wanted = this.#nameOf(session, field)
    const exact = columns.find(({ name }) => name === wanted)
    if (exact !== undefined || (session.dialect === 'postgres' && !this.#settings.foldsCase))
      return exact
    return columns.find(({ name }) => name.toLowerCase() === wanted.toLowerCase())
  }
}

/** Prefixes a database error with the operation that failed. The result is a `DataError` if a record is at fault. */
export function explain(session: Session, activity: string, error: Error, advice?: string): Error {
  if (error instanceof RetriableError) return error
  const Kind = session.classify(error) === 'data' ? DataError : Error
  const reason = advice === undefined ? error.message : error.message.replace(/\.?$/, '. ') + advice
  return new Kind(`${activity}: ${reason}`, { cause: error })
}
