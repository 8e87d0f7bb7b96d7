// Maps SQL column types to Connect schemas as Confluent's JDBC source connector does.
import { Decimal, logicalTypes, type PrimitiveSchema, type Value } from '@samsa/connect/api'
import { shortenFloat } from '@samsa/serde'
import { countDays, countMillis, formatInstant } from '../../cdc/modes.ts'
import {
  parseDays,
  parseInt64,
  parseMicros,
  parseSeconds,
  parseZonedClock,
} from '../../postgres/text-formats.ts'
import type { ResultColumn } from '../database/session.ts'
import { type TimeZone, wrapDay } from '../database/time.ts'
import type { SourceConfig } from './keys.table.ts'

export interface ColumnReader {
  readonly schema: Omit<PrimitiveSchema, 'isOptional'>
  /** Parses the database's text for a column's value. Throws `RangeError` if the Connect schema cannot hold it. */
  parse(text: string): Value
}

/** Reports that a record does not have the column's exact value, with the reason and what to do. */
export type ReportChange = (reason: string) => void

const named = (type: PrimitiveSchema['type'], name: string) => ({ type, name, version: 1 })

export function mapColumn(
  config: SourceConfig,
  zone: TimeZone,
  column: ResultColumn,
  reportChange: ReportChange,
): ColumnReader {
  const { type } = column
  switch (type) {
    case 'boolean':
      return { schema: { type }, parse: (text) => text === 't' }
    case 'int8':
    case 'int16':
    case 'int32':
    case 'float64':
      return { schema: { type }, parse: Number }
    case 'float32':
      return { schema: { type }, parse: (text) => shortenFloat(Number(text)) }
    case 'int64':
      return { schema: { type }, parse: parseSigned }
    case 'string':
      return { schema: { type }, parse: (text) => text }
    case 'bytes':
      return { schema: { type }, parse: (text) => Buffer.from(text.slice(2), 'hex') }
    case 'bit':
      return { schema: { type: 'int8' }, parse: (text) => Number(text.slice(2)) }
    case 'numeric':
      return mapNumeric(config, column) ?? mapDecimal(column)
    case 'decimal':
      return mapDecimal(column)
    case 'year':
      return {
        schema: named('int32', logicalTypes.date),
        parse: (text) => (Number(text) === 0 ? null : countDays(Number(text), 1, 1)),
      }
    case 'date':
      return {
        schema: named('int32', logicalTypes.date),
        parse: (text) => (isDate(text, reportChange) ? parseDays(text) : null),
      }
    case 'time':
    case 'timetz':
      return {
        schema: named('int32', logicalTypes.time),
        parse(text) {
          if (parseMicros(text) % 1000 !== 0)
            reportChange("Connect's Time has no microseconds. Cast the column to text in a query")
          return parseTime(text, type, zone)
        },
      }
    case 'timestamp':
    case 'timestamptz':
      return mapTimestamp(config, zone, column, reportChange)
  }
}

function parseSigned(text: string): number | bigint {
  const value = parseInt64(text)
  if (value < 2 ** 63) return value
  throw new RangeError('the value does not fit int64, and needs DECIMAL(20)')
}

function mapDecimal({ scale, precision }: ResultColumn): ColumnReader {
  const parameters = {
    scale: String(scale),
    ...(precision !== undefined && { 'connect.decimal.precision': String(precision) }),
  }
  return {
    schema: { ...named('bytes', logicalTypes.decimal), parameters },
    parse: (text) => Decimal.parse(text).withScale(scale),
  }
}

function mapNumeric(config: SourceConfig, column: ResultColumn): ColumnReader | undefined {
  const { scale, precision = Infinity } = column
  const mode =
    config['numeric.mapping'] ?? (config['numeric.precision.mapping'] ? 'precision_only' : 'none')
  const digits = precision - Math.min(scale, 0)
  if (mode === 'none' || (mode === 'precision_only' && scale !== 0)) return undefined
  if (scale > 0 && (digits < 19 || mode === 'best_fit_eager_double'))
    return { schema: { type: 'float64' }, parse: Number }
  if (digits >= 19) return undefined
  const type = digits > 9 ? 'int64' : digits > 4 ? 'int32' : digits > 2 ? 'int16' : 'int8'
  return { schema: { type }, parse: parseInt64 }
}

/** Returns false for a MySQL date with a zero month or day, which becomes null. Throws for an impossible date. */
function isDate(text: string, reportChange: ReportChange): boolean {
  if (text.endsWith('infinity')) throw new RangeError(`Connect's types cannot hold ${text}`)
  if (text.includes('-00')) {
    if (/[1-9]/.test(text))
      reportChange(
        'a date with a zero month or day becomes null. Cast the column to text in a query',
      )
    return false
  }
  // With ALLOW_INVALID_DATES, MySQL stores dates such as February 31, which Connect's types cannot hold.
  const [, year, month] = /^(\d+)-(02|04|06|09|11)-(?:29|3)[^B]*$/.exec(text) ?? []
  if (year !== undefined && parseDays(text) >= countDays(Number(year), Number(month) + 1, 1))
    throw new RangeError('the month has no such day')
  return true
}

function parseTime(text: string, type: 'time' | 'timetz', zone: TimeZone): number {
  const millis = Math.floor(parseMicros(text) / 1000)
  if (type === 'timetz' && text === '24:00:00+00') return 86_400_000
  if (type === 'timetz') return parseZonedClock(text) * 1000 + millis
  const [hours = 0, minutes = 0, seconds = 0] = text.split(/[:.]/).map(Number)
  const total = hours * 3600 + minutes * 60 + seconds
  if (text[0] === '-' || total * 1000 + millis > 86_400_000)
    throw new RangeError(`${text} is not a time of day`)
  const shift = zone.toLocal(0)
  return (shift === 0 ? total : wrapDay(total - shift)) * 1000 + millis
}

/** Parses a timestamp to whole seconds since 1970. One without a time zone is read as local time in `zone`. */
export function parseInstant(text: string, type: ResultColumn['type'], zone: TimeZone): number {
  return type === 'timestamp' ? zone.toInstant(parseSeconds(text)) : parseSeconds(text)
}

function mapTimestamp(
  config: SourceConfig,
  zone: TimeZone,
  { type }: ResultColumn,
  reportChange: ReportChange,
): ColumnReader {
  const form = config['timestamp.granularity']
  const reader = (
    schema: ColumnReader['schema'],
    convert: (seconds: number, micros: number) => Value,
  ): ColumnReader => ({
    schema,
    parse: (text) =>
      isDate(text, reportChange)
        ? convert(parseInstant(text, type, zone), parseMicros(text))
        : null,
  })
  if (form === 'connect_logical')
    return reader(named('int64', logicalTypes.timestamp), (seconds, micros) => {
      if (micros % 1000 !== 0)
        reportChange(
          "Connect's Timestamp has no microseconds. Set timestamp.granularity to keep them",
        )
      return countMillis(seconds, micros)
    })
  const isNanos = form.startsWith('nanos')
  if (form.endsWith('datetime_string'))
    return reader({ type: 'string' }, (seconds, micros) => {
      return formatInstant(zone.toLocal(seconds), micros, 6).replace('Z', isNanos ? '000' : '')
    })
  const count = (seconds: number, micros: number) =>
    (BigInt(seconds) * 1_000_000n + BigInt(micros)) * (isNanos ? 1000n : 1n)
  if (form.endsWith('string'))
    return reader({ type: 'string' }, (seconds, micros) => String(count(seconds, micros)))
  return reader({ type: 'int64' }, (seconds, micros) => {
    const value = count(seconds, micros)
    if (BigInt.asIntN(64, value) !== value) throw new RangeError('the year is out of range')
    return parseInt64(String(value))
  })
}
