import type { ColumnDefinition } from './column-definition.ts'
import type { TableDefinition } from './table-definition.ts'

/**
 * Compares a table's definition in the schema history with SHOW CREATE TABLE, as far as it affects change events. MySQL
 * prints many types under another name than the DDL used, which does not count as a difference.
 */
export function findDifference(known: TableDefinition, shown: TableDefinition): string | undefined {
  const { length } = shown.columns
  if (known.columns.length !== length) return 'in the number of columns'
  const column = shown.columns.find((each, at) => !isSameColumn(known.columns[at]!, each))
  if (column !== undefined) return `in column ${column.name}`
  const isUnique = shown.indexes.some(
    (index) => index.isUnique && index.columns.join() === known.key.join(),
  )
  return (known.key.length === 0 ? shown.key.length === 0 : isUnique) ? undefined : 'in the key'
}

function isSameColumn(known: ColumnDefinition, shown: ColumnDefinition): boolean {
  if (known.name !== shown.name || (!known.isOptional && shown.isOptional)) return false
  // MariaDB shows a column that was declared as JSON as LONGTEXT, so the two types count as equal.
  if (known.type.kind === 'json' && shown.type.kind === 'text')
    return shown.charset!.startsWith('utf8')
  return describeType(known) === describeType(shown)
}

function describeType({
  type,
  isUnsigned,
  charset,
  length,
  scale,
  members,
}: ColumnDefinition): string {
  const { kind } = type
  if (type.bytes !== undefined) return `integer ${type.bytes} ${isUnsigned}`
  if (members !== undefined) return JSON.stringify([kind, members])
  if (kind === 'text')
    return charset === 'binary' ? 'binary' : `text ${charset!.replace(/mb[34]$/, '')}`
  if (kind === 'decimal') return `decimal ${scale}`
  if (['bit', 'time', 'datetime', 'timestamp'].includes(kind)) return `${kind} ${length ?? 0}`
  return kind === 'double' ? 'float' : kind
}
