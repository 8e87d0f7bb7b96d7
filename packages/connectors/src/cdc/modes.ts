import { Decimal, logicalTypes, type Schema, type Value } from '@samsa/connect/api'
import type { CdcConfig } from './keys.table.ts'
import { logical, required, struct } from './schemas.ts'

/** The non-optional Connect schema for a database type, and the function that converts values to it. */
export interface Mapping<Input extends unknown[]> {
  readonly schema: Schema
  readonly convert: (...input: Input) => Value
}

/** The Gregorian calendar's 400-year cycle. Shifting by it brings PostgreSQL's far dates into JavaScript's range. */
export const CYCLE_SECONDS: number = 146_097 * 86_400
const DAY_MICROS = 86_400e6

type TimeMode = CdcConfig['time.precision.mode']

export function mapDate(mode: TimeMode): Mapping<[days: number]> {
  if (mode === 'isostring')
    return {
      schema: logical('string', 'io.debezium.time.IsoDate'),
      convert: (days) => `${formatDateTime(days * 86_400).slice(0, -9)}Z`,
    }
  const name = mode === 'connect' ? logicalTypes.date : 'io.debezium.time.Date'
  return { schema: logical('int32', name), convert: (days) => days }
}

/** Maps a TIME column by `time.precision.mode`. `digits` is the number of fractional digits of its seconds. */
export function mapTime(mode: TimeMode, digits: number): Mapping<[micros: number]> {
  if (mode === 'isostring')
    return {
      schema: logical('string', 'io.debezium.time.IsoTime'),
      convert(micros) {
        if (micros < 0 || micros > DAY_MICROS)
          throw new RangeError('a time outside a day needs time.precision.mode=microseconds')
        return micros === DAY_MICROS
          ? '24:00:00Z'
          : formatInstant(Math.floor(micros / 1e6), micros % 1e6).slice(11)
      },
    }
  if (mode === 'nanoseconds')
    return {
      schema: logical('int64', 'io.debezium.time.NanoTime'),
      convert: (micros) => micros * 1000,
    }
  if (mode === 'connect' || (mode === 'adaptive' && digits <= 3))
    return {
      schema: logical('int32', mode === 'connect' ? logicalTypes.time : 'io.debezium.time.Time'),
      convert: (micros) => Math.trunc(micros / 1000),
    }
  return { schema: logical('int64', 'io.debezium.time.MicroTime'), convert: (micros) => micros }
}

/** Maps a timestamp column without a time zone. Its values are given as seconds since 1970 plus microseconds. */
export function mapTimestamp(
  mode: TimeMode,
  digits: number,
): Mapping<[seconds: number, micros: number]> {
  if (mode === 'isostring')
    return {
      schema: logical('string', 'io.debezium.time.IsoTimestamp'),
      convert: (seconds, micros) => formatInstant(seconds, micros),
    }
  if (mode === 'nanoseconds')
    return {
      schema: logical('int64', 'io.debezium.time.NanoTimestamp'),
      convert(seconds, micros) {
        const nanos = BigInt(seconds) * 1_000_000_000n + BigInt(micros * 1000)
        if (BigInt.asIntN(64, nanos) === nanos) return nanos
        throw new RangeError('the timestamp does not fit 64 bits of nanoseconds')
      },
    }
  if (mode === 'connect' || (mode !== 'microseconds' && digits <= 3))
    return {
      schema: logical(
        'int64',
        mode === 'connect' ? logicalTypes.timestamp : 'io.debezium.time.Timestamp',
      ),
      convert: (seconds, micros) => countMillis(seconds, micros),
    }
  return {
    schema: logical('int64', 'io.debezium.time.MicroTimestamp'),
    convert(seconds, micros) {
      if (Math.abs(seconds) < 9e9) return seconds * 1e6 + micros
      const count = BigInt(seconds) * 1_000_000n + BigInt(micros)
      if (BigInt.asIntN(64, count) === count) return count
      throw new RangeError('the timestamp needs time.precision.mode=isostring')
    },
  }
}

export function countMillis(seconds: number, micros: number): number | bigint {
  const rest = Math.floor(micros / 1000)
  const millis = seconds * 1000 + rest
  return Number.isSafeInteger(millis) ? millis : BigInt(seconds) * 1000n + BigInt(rest)
}

/** Formats a time in UTC as ISO 8601, with `digits` fractional digits, or else with as few as possible. */
export function formatInstant(seconds: number, micros: number, digits?: number): string {
  const all = String(micros).padStart(6, '0')
  const fraction = digits === undefined ? all.replace(/0+$/, '') : all.slice(0, digits)
  return `${formatDateTime(seconds)}${fraction === '' ? '' : '.'}${fraction}Z`
}

/** Formats a time in ISO 8601 as Java does: the year has at least four digits, and a sign outside 0 to 9999. */
function formatDateTime(seconds: number): string {
  const date = new Date((seconds % CYCLE_SECONDS) * 1000)
  const year = date.getUTCFullYear() + 400 * Math.trunc(seconds / CYCLE_SECONDS)
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  return sign + String(Math.abs(year)).padStart(4, '0') + date.toISOString().slice(4, -5)
}

/** Counts the days since 1970 in the Gregorian calendar. Months start at 1, and year 0 is 1 BC. */
export function countDays(year: number, month: number, day: number): number {
  // The day count treats March as the first month, so that a leap day is the last day of its year.
  const years = month > 2 ? year : year - 1
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  return years * 365 + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 719_469
}

/** Maps decimal text by `decimal.handling.mode`. If the column declares no scale, each value carries its own. */
export function mapDecimal(
  mode: CdcConfig['decimal.handling.mode'],
  precision: number | undefined,
  scale: number | undefined,
): Mapping<[text: string]> {
  if (mode === 'double') return { schema: required('float64'), convert: Number }
  if (mode === 'string') return { schema: required('string'), convert: (text) => text }
  if (scale === undefined) {
    const fields = { scale: required('int32'), value: required('bytes') }
    return {
      schema: {
        ...struct('io.debezium.data.VariableScaleDecimal', fields, 1),
        doc: 'Variable scaled decimal',
      },
      convert(text) {
        const decimal = stripZeros(parseDecimal(text))
        return { scale: decimal.scale, value: decimal.toBytes() }
      },
    }
  }
  const parameters = {
    scale: String(scale),
    ...(precision === undefined ? {} : { 'connect.decimal.precision': String(precision) }),
  }
  return {
    schema: logical('bytes', logicalTypes.decimal, parameters),
    convert: (text) => parseDecimal(text).withScale(scale),
  }
}

function parseDecimal(text: string): Decimal {
  const point = text.indexOf('.')
  if (point < 0) return new Decimal(BigInt(text), 0)
  return new Decimal(BigInt(text.slice(0, point) + text.slice(point + 1)), text.length - point - 1)
}

function stripZeros({ unscaled, scale }: Decimal): Decimal {
  if (unscaled === 0n) return new Decimal(0n, 0)
  const digits = unscaled.toString()
  let length = digits.length
  while (digits.length - length < scale && digits[length - 1] === '0') length--
  return new Decimal(BigInt(digits.slice(0, length)), scale - digits.length + length)
}

/** Maps a binary column by `binary.handling.mode`. In the mode `bytes`, a value shares its input's memory. */
export function mapBinary(mode: CdcConfig['binary.handling.mode']): Mapping<[bytes: Buffer]> {
  if (mode === 'bytes') return { schema: required('bytes'), convert: (bytes) => bytes }
  const schema = required('string')
  if (mode !== 'base64-url-safe') return { schema, convert: (bytes) => bytes.toString(mode) }
  // Node's `base64url` is not used, because it lacks the padding that Debezium writes.
  return {
    schema,
    convert: (bytes) => bytes.toString('base64').replaceAll('+', '-').replaceAll('/', '_'),
  }
}
