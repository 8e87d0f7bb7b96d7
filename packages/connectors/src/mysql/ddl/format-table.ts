import { quoteName } from '../connection.ts'
import type { ColumnDefault, ColumnDefinition } from './column-definition.ts'
import { PRIMARY } from './indexes.ts'
import type { TableDefinition } from './table-definition.ts'

/** Formats a table's definition as a CREATE TABLE statement that parses back to the same definition. */
export function formatTable(table: TableDefinition): string {
  const name = quoteName(table.database, table.name)
  if (table.columns.length === 0) return `CREATE SEQUENCE ${name}`
  // The index that supplies the record key is written first, because the DDL parser picks the first unique one.
  const rank = (columns: readonly string[]) => Number(columns.join() !== table.key.join())
  const indexes = table.indexes
    .toSorted((a, b) => rank(a.columns) - rank(b.columns))
    .map((index) => {
      const head = `${index.isUnique ? 'UNIQUE ' : ''}KEY ${quoteName(index.name)}`
      const parts = index.columns.map((column) => (column === '' ? '(0)' : quoteName(column)))
      return `${index.name === PRIMARY ? 'PRIMARY KEY' : head} (${parts.join(', ')})`
    })
  const body = [...table.columns.map(formatColumn), ...indexes].join(', ')
  const comment = table.comment === undefined ? '' : ` COMMENT ${quote(table.comment)}`
  // A table's definition records only whether it is partitioned, so any PARTITION BY clause will do.
  const partitioning = table.isPartitioned ? ' PARTITION BY KEY ()' : ''
  return `CREATE TABLE ${name} (${body}) ENGINE ${table.engine} CHARSET ${table.charset}${comment}${partitioning}`
}

function formatColumn(column: ColumnDefinition): string {
  const sizes =
    column.members?.map(quote) ?? [column.length, column.scale].filter((size) => size !== undefined)
  const parts = [
    quoteName(column.name),
    column.typeName.replace(/(?= UNSIGNED)|$/, () => (sizes.length > 0 ? `(${sizes.join()})` : '')),
    column.charset !== column.type.charset && `CHARACTER SET ${column.charset}`,
    column.isOptional ? 'NULL' : 'NOT NULL',
    column.default && `DEFAULT ${formatDefault(column.default)}`,
    column.isAutoIncremented && 'AUTO_INCREMENT',
    column.isInvisible && 'INVISIBLE',
    column.comment !== undefined && `COMMENT ${quote(column.comment)}`,
  ]
  return parts.filter(Boolean).join(' ')
}

function formatDefault(value: ColumnDefault): string {
  if (value.kind === 'now') return 'CURRENT_TIMESTAMP'
  return { text: '', hex: 'x', bits: 'b' }[value.kind] + quote(value.text)
}

export function quote(text: string): string {
  return `'${text.replaceAll(/['\\]/g, '$&$&')}'`
}
