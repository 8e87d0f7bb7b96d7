import type { Value } from '@samsa/connect/api'
import { countDays, formatInstant, mapDate, mapTime, mapTimestamp } from '../../cdc/modes.ts'
import { logical } from '../../cdc/schemas.ts'
import { ColumnCode } from '../binlog/column-codes.table.ts'
import type { Cursor } from '../binlog/cursor.ts'
import type { ColumnDefinition } from '../ddl/column-definition.ts'
import type { MySqlConfig } from '../keys.table.ts'
import type { Codec, Fail } from './codec.ts'

/** Converts a MySQL date and time (`time` in seconds) to a Connect value, which is null for a zero month or day. */
type FromParts = (year: number, month: number, day: number, time: number, micros: number) => Value

/** Why an event's date differs from MySQL's: a zero month or day, an impossible day, or `enable.time.adjuster`. */
export type DateChange = 'zero' | 'invalid' | 'adjusted'
export type OnDateChange = (change: DateChange) => void

function fromDays(
  config: MySqlConfig,
  onChange: OnDateChange,
  convert: (days: number, time: number, micros: number) => Value,
): FromParts {
  const adjustsYears = config['enable.time.adjuster']
  return (year, month, day, time, micros) => {
    if (month === 0 || day === 0) {
      onChange('zero')
      return null
    }
    const century = adjustsYears && year < 100 ? (year < 70 ? 2000 : 1900) : 0
    const days = countDays(century + year, month, day)
    if (century > 0) onChange('adjusted')
    // With ALLOW_INVALID_DATES, MySQL stores dates such as February 31, which overflow into the next month here.
    if (day > 28 && month < 12 && days >= countDays(century + year, month + 1, 1))
      onChange('invalid')
    return convert(days, time, micros)
  }
}

/** Parses `count` ASCII digits of a date or time. Digits beyond the end of the text count as zeros. */
function readDigits(bytes: Buffer, start: number, count: number, end: number): number {
  let value = 0
  for (let at = start; at < start + count; at++)
    value = value * 10 + (at < end ? bytes[at]! - 48 : 0)
  return value
}

/** Returns a parser for MySQL's `YYYY-MM-DD hh:mm:ss.ffffff`, in which the time or the fraction may be absent. */
function parseWith(convert: FromParts): Codec['fromResult'] {
  return (bytes, start, end) => {
    const read = (at: number, count: number) => readDigits(bytes, start + at, count, end)
    const time = read(11, 2) * 3600 + read(14, 2) * 60 + read(17, 2)
    return convert(read(0, 4), read(5, 2), read(8, 2), time, read(20, 6))
  }
}

/** Reads the fractional seconds of a time in the binlog, which take one byte for every two digits. */
function readMicros(cursor: Cursor, digits: number): number {
  const size = (digits + 1) >> 1
  return cursor.uintBigEndian(size) * 100 ** (3 - size)
}

/** Converts a packed binlog time (hours, six bits of minutes, six bits of seconds) to seconds. */
const unpackTime = (bits: number) => (bits >> 12) * 3600 + ((bits >> 6) & 63) * 60 + (bits & 63)
/** Converts a time that is stored as the decimal number hhmmss, as before MySQL 5.6, to seconds. */
const unpackOldTime = (digits: number) =>
  Math.trunc(digits / 1e4) * 3600 + (Math.trunc(digits / 100) % 100) * 60 + (digits % 100)

export function createDateCodec(config: MySqlConfig, onChange: OnDateChange): Codec {
  const mapping = mapDate(config['time.precision.mode'])
  const convert = fromDays(config, onChange, mapping.convert)
  const read = (cursor: Cursor) => {
    const bits = cursor.uint(3)
    return convert(bits >> 9, (bits >> 5) & 15, bits & 31, 0, 0)
  }
  return {
    schema: mapping.schema,
    fromResult: parseWith(convert),
    createReader: ({ code }) => (code === ColumnCode.date ? read : undefined),
  }
}

export function createDatetimeCodec(
  { length = 0 }: ColumnDefinition,
  config: MySqlConfig,
  fail: Fail,
  onChange: OnDateChange,
): Codec {
  const mapping = mapTimestamp(config['time.precision.mode'], length)
  const convert = fromDays(config, onChange, (days, time, micros) => {
    try {
      return mapping.convert(days * 86_400 + time, micros)
    } catch (error) {
      return fail(`${(error as Error).message}. Set time.precision.mode=microseconds`)
    }
  })
  const readOld = (cursor: Cursor) => {
    const digits = Number(cursor.int64(true))
    const part = (unit: number, size: number) => Math.floor(digits / unit) % size
    return convert(part(1e10, 1e4), part(1e8, 100), part(1e6, 100), unpackOldTime(digits % 1e6), 0)
  }
  return {
    schema: mapping.schema,
    fromResult: parseWith(convert),
    createReader({ code, meta }) {
      if (code === ColumnCode.oldDatetime && length === 0) return readOld
      if (code !== ColumnCode.datetime) return undefined
      // A DATETIME in the binlog has a sign bit, 17 bits for year × 13 + month, 5 for the day, and 17 for the time.
      return (cursor) => {
        const bits = cursor.uintBigEndian(5) - 2 ** 39
        const months = Math.floor(bits / 2 ** 22)
        const time = unpackTime(bits & 0x1_ffff)
        const year = Math.floor(months / 13)
        return convert(year, months % 13, (bits >> 17) & 31, time, readMicros(cursor, meta))
      }
    },
  }
}

export function createTimestampCodec(
  { length = 0 }: ColumnDefinition,
  config: MySqlConfig,
  onChange: OnDateChange,
): Codec {
  const format = (seconds: number, micros: number) => formatInstant(seconds, micros, length)
  const fromParts = fromDays(config, onChange, (days, time, micros) =>
    format(days * 86_400 + time, micros),
  )
  const convert = (seconds: number, micros: number) =>
    seconds === 0 && micros === 0 ? fromParts(0, 0, 0, 0, 0) : format(seconds, micros)
  return {
    schema: logical('string', 'io.debezium.time.ZonedTimestamp'),
    fromResult: parseWith(fromParts),
    createReader({ code, meta }) {
      if (code === ColumnCode.oldTimestamp && length === 0)
        return (cursor) => convert(cursor.uint(4), 0)
      if (code !== ColumnCode.timestamp) return undefined
      return (cursor) => convert(cursor.uintBigEndian(4), readMicros(cursor, meta))
    },
  }
}

export function createTimeCodec(
  { length = 0 }: ColumnDefinition,
  config: MySqlConfig,
  fail: Fail,
): Codec {
  const mapping = mapTime(config['time.precision.mode'], length)
  const convert = (micros: number) => {
    try {
      return mapping.convert(micros)
    } catch (error) {
      return fail((error as Error).message)
    }
  }
  return {
    schema: mapping.schema,
    fromResult(bytes, start, end) {
      const text = bytes.toString('latin1', start, end)
      const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map(Number)
      const micros = (Math.abs(hours) * 60 + minutes) * 60e6 + Math.round(seconds * 1e6)
      return convert(text.startsWith('-') ? -micros : micros)
    },
    createReader({ code, meta }) {
      if (code === ColumnCode.oldTime && length === 0)
        return (cursor) => convert(unpackOldTime(cursor.int(3)) * 1e6)
      if (code !== ColumnCode.time) return undefined
      // A TIME in the binlog is one signed number including the fraction, stored with half its range added.
      const size = (meta + 1) >> 1
      const unit = 256 ** size
      return (cursor) => {
        const signed = cursor.uintBigEndian(3 + size) - 0x80_0000 * unit
        const bits = Math.abs(signed)
        const micros = unpackTime(Math.floor(bits / unit)) * 1e6 + (bits % unit) * 100 ** (3 - size)
        return convert(signed < 0 ? -micros : micros)
      }
    },
  }
}

/** MySQL stores the YEAR 0000 as 0, which Debezium reports as 1900. */
export function createYearCodec(): Codec {
  return {
    schema: logical('int32', 'io.debezium.time.Year'),
    fromResult(bytes, start, end) {
      const year = readDigits(bytes, start, end - start, end)
      return year >= 100 ? year : year + (year > 0 && year < 70 ? 2000 : 1900)
    },
    createReader: ({ code }) =>
      code === ColumnCode.year ? (cursor) => 1900 + cursor.byte() : undefined,
  }
}
