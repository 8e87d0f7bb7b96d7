// Warnings for the values and defaults that events cannot carry unchanged.
import type { Value } from '@samsa/connect/api'
import type { ColumnDefinition } from '../ddl/column-definition.ts'
import type { Codec } from './codec.ts'

export function isDateColumn({ type }: ColumnDefinition): boolean {
  return ['date', 'datetime', 'timestamp'].includes(type.kind)
}

/** A codec never sees a NULL, so its null is a date with a zero month or day. */
export function watchZeroDates(codec: Codec, onZeroDate: () => void): Codec {
  const check = (value: Value) => {
    if (value === null) onZeroDate()
    return value
  }
  return {
    schema: codec.schema,
    fromResult: (bytes, start, end) => check(codec.fromResult(bytes, start, end)),
    createReader(stored) {
      const read = codec.createReader(stored)
      return read && ((cursor) => check(read(cursor)))
    },
  }
}

export function describeZeroDates(table: string, column: ColumnDefinition, isKey: boolean): string {
  const result = column.isOptional ? 'null' : "the column's default, or else 1970-01-01"
  const advice = isKey
    ? 'Different rows can therefore get the same key, and replace each other. Correct these dates, and then take a snapshot of the table.'
    : 'Correct these dates if consumers must tell them apart.'
  return `Dates with a zero month or day in ${table}.${column.name} are written as ${result}. ${advice}`
}

/** Statements are decoded as UTF-8, which replaces other bytes with U+FFFD. */
export function hasUnreadableDefault(column: ColumnDefinition): boolean {
  return column.default?.kind === 'text' && column.default.text.includes('\uFFFD')
}

/** SHOW CREATE TABLE can print `?` for whatever utf8mb3 lacks, which looks the same as a real question mark. */
export function findDefaultProblem(table: string, column: ColumnDefinition): string | undefined {
  const { name, type, charset = '', default: literal } = column
  const subject = `The default of ${table}.${name}`
  const advice = 'Set the default yourself in copies of the table.'
  if (hasUnreadableDefault(column))
    return `${subject} has bytes that are not UTF-8, and is left out of the schema. ${advice}`
  const exceedsUtf8mb3 =
    type.kind === 'binary' || /^(binary|utf8mb4|utf16|utf32|gb18030)/.test(charset)
  return exceedsUtf8mb3 && literal?.kind === 'text' && literal.text.includes('?')
    ? `${subject} has a question mark, which the server also shows for an emoji or a binary byte. ${advice}`
    : undefined
}
