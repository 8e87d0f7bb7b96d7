/** Detects statements that change table rows without logging those rows in the binlog, so that capture misses them. */
import { listOriginals } from '../cdc/hidden-columns.ts'
import { BinlogError } from './binlog/cursor.ts'
import { type Capture, formatName, type Statement, SYSTEM_DATABASES, toTableId } from './capture.ts'
import type { SchemaChange } from './ddl/catalog.ts'
import type { TableName } from './ddl/table-definition.ts'
import { DdlError } from './ddl/tokens.ts'
import { findWrittenTables } from './ddl/written-tables.ts'

const ADVICE = 'Set binlog_format=ROW for all sessions.'

/**
 * Returns whether a statement is DML. Throws `BinlogError` if it writes to a captured table. No message quotes the
 * statement, since it holds data.
 */
export function checkLoggedDml(capture: Capture, { sql, database, session }: Statement): boolean {
  const mayHaveColumn = (table: TableName, column: string) =>
    capture.catalog
      .tableOf(table)
      ?.columns.some(({ name }) => name.toLowerCase() === column.toLowerCase()) ?? true
  let tables: TableName[] | undefined
  try {
    tables = findWrittenTables(
      sql,
      database,
      { ...session, isMySql: capture.server.flavor === 'mysql' },
      mayHaveColumn,
    )
  } catch (error) {
    if (!(error instanceof DdlError)) throw error
    throw new BinlogError(
      `A statement whose tables are unclear was logged instead of its rows. ${ADVICE}`,
    )
  }
  if (tables === undefined) return false
  const table = tables.find((each) => capture.isCaptured(each))
  if (table !== undefined)
    throw new BinlogError(
      `A statement that writes to ${formatName(table)} was logged instead of its rows. ${ADVICE}`,
    )
  // Writes to system databases get no warning, because hosted MySQL services log their housekeeping as statements.
  if (tables.length > 0 && tables.every((each) => SYSTEM_DATABASES.includes(each.database)))
    return true
  const action = tables[0] ? `writes to ${formatName(tables[0])}` : 'calls a stored function'
  capture.rules.events.warnOnce(
    `A statement that ${action} was logged instead of its rows, because its session's binlog_format is not ROW. If it changed a captured table through a trigger, view or function, those changes are missing.`,
  )
  return true
}

/** Warns of DDL that adds rows to a captured table or removes them, because the binlog has no events for those rows. */
export function reportLostRows(capture: Capture, changes: readonly SchemaChange[]): void {
  const { context, rules } = capture
  const { incomplete } = rules.events
  const remember = (table: TableName, change: 'dropped' | 'renamed') => {
    if (capture.isCaptured(table) && listOriginals(toTableId(table)).length === 0)
      incomplete.rememberDdl(formatName(table), change)
  }
  for (const change of changes) {
    if (change.type === 'DATABASE') {
      if (change.dropped === undefined || !rules.includesDatabase(change.database)) continue
      context.warn(`The database ${change.database} was dropped.`)
      for (const table of change.dropped) {
        incomplete.remove(formatName(table))
        remember(table, 'dropped')
      }
      continue
    }
    const { table, previous, unlogged } = change
    const name = formatName(table)
    const isRenamed = previous !== undefined && formatName(previous) !== name
    for (const each of unlogged?.tables ?? [])
      if (capture.isCaptured(each))
        incomplete.addMissed(
          formatName(each),
          `${unlogged!.clause} changes rows without logging them`,
        )
    if (
      isRenamed &&
      capture.isCaptured(previous) &&
      capture.catalog.tableOf(previous) === undefined
    ) {
      context.warn(`The table ${formatName(previous)} was renamed to ${name}.`)
      remember(previous, 'renamed')
    }
    if (!capture.isCaptured(table)) continue
    if (change.type === 'DROP') {
      context.warn(`The table ${name} was dropped.`)
      incomplete.remove(name)
      // MySQL logs DROP TABLE IF EXISTS even if there was no such table. So the warning about a dropped table is kept
      // in the source offset only if the connector knew the table's definition.
      if (!change.wasUnknown) remember(table, 'dropped')
    } else if (change.type === 'TRUNCATE' && capture.catalog.tableOf(table) === undefined)
      incomplete.addMissed(name, 'the table was truncated while its definition was unknown')
    else if (
      isRenamed &&
      !(capture.findOriginal(previous)?.name === table.name && previous.database === table.database)
    )
      incomplete.addMissed(
        name,
        `the table was renamed from ${formatName(previous)}, with any rows that it had`,
      )
    else if (isRenamed)
      context.warn(
        `The table ${name} was replaced by ${formatName(previous)}, as in an online schema change. If their rows differed, take a snapshot of it.`,
      )
  }
}
