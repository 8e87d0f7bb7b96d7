// Warnings and errors for MySQL values and column defaults that change events cannot represent exactly.
import { DataError } from '@samsa/connect/api'
import type { ChangeEvents } from '../../cdc/events.ts'
import type { ColumnDefinition } from '../ddl/column-definition.ts'
import type { MySqlConfig } from '../keys.table.ts'
import type { DateChange, OnDateChange } from './times.ts'

const FAILURE_MODE = 'event.processing.failure.handling.mode'

export function isDateColumn({ type }: ColumnDefinition): boolean {
  return ['date', 'datetime', 'timestamp'].includes(type.kind)
}

function describeDates(table: string, column: ColumnDefinition, change: DateChange): string {
  const [dates, result] = {
    zero: [
      'a zero month or day',
      column.isOptional ? 'null' : "the column's default, or else 1970-01-01",
    ],
    invalid: ['a day that their month lacks', 'days of the next month'],
    adjusted: ['a year below 100', 'dates from 1970 to 2069'],
  }[change]
  return `Dates with ${dates} in ${table}.${column.name} are written as ${result}.`
}

export function watchValueDates(
  table: string,
  column: ColumnDefinition,
  events: ChangeEvents,
): OnDateChange {
  const seen = new Set<DateChange>()
  const cause = `dates of ${column.name} that are zero, invalid or before the year 100 were written as null or as other dates`
  return (change) => {
    events.incomplete.addMissed(table, cause)
    if (seen.has(change)) return
    seen.add(change)
    const advice = change === 'adjusted' ? 'Set enable.time.adjuster=false' : 'Correct these dates'
    events.warnOnce(
      `${describeDates(table, column, change)} ${advice} if consumers must tell them apart.`,
    )
  }
}

/** Reports a key column's date that had to be changed: two rows could then share a record key, and one be lost. */
export function watchKeyDates(
  table: string,
  column: ColumnDefinition,
  events: ChangeEvents,
  config: MySqlConfig,
): OnDateChange {
  const cause = `dates in the key column ${column.name} were changed, so rows may share a key`
  return (change) => {
    if (config[FAILURE_MODE] !== 'fail') return events.incomplete.addMissed(table, cause)
    const advice = change === 'adjusted' ? 'Set enable.time.adjuster=false' : 'Correct these dates'
    throw new DataError(
      `${describeDates(table, column, change)} Different rows could therefore get the same key, and replace each other. ${advice} or choose another key with message.key.columns, and take a new snapshot into empty topics. To go on with such keys, set ${FAILURE_MODE}=warn.`,
    )
  }
}

/** Whether a column's default had bytes that are not UTF-8, which decoding its DDL has replaced with U+FFFD. */
export function hasUnreadableDefault(column: ColumnDefinition): boolean {
  return column.default?.kind === 'text' && column.default.text.includes('\uFFFD')
}

/** Returns a warning if a column's default may be garbled: SHOW CREATE TABLE can print `?` for what utf8mb3 lacks. */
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
