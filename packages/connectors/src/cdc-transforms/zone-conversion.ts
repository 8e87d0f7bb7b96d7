import { DataError, type Field, logicalTypes, type Value } from '@samsa/connect/api'
import { narrowInteger } from '@samsa/serde'
import { DAY_SECONDS, splitSeconds, TimeZone } from '../sql/database/time.ts'

const TIMESTAMP_UNITS = new Map<string | undefined, number>([
  [logicalTypes.timestamp, 1e3],
  ['io.debezium.time.Timestamp', 1e3],
  ['io.debezium.time.MicroTimestamp', 1e6],
  ['io.debezium.time.NanoTimestamp', 1e9],
])
const SOURCE_UNITS = new Map([
  ['ts_ms', 1e3],
  ['ts_us', 1e6],
  ['ts_ns', 1e9],
])
const ZONED_TEXT =
  /^(?:([+-]?)(\d{4,6})(-\d\d-\d\d)T)?(\d\d:\d\d(?::\d\d)?)(\.\d+)?(?:Z|([+-])(\d\d):(\d\d)(?::(\d\d))?)$/
/** JavaScript's dates end a few days after this many seconds. PostgreSQL's infinite timestamps are beyond it. */
const SECONDS_MAX = 8.64e12 - 3 * DAY_SECONDS
const LONG_MAX = 2n ** 63n - 1n

/** Converts the values of Debezium's time types to a time zone, with the results of its TimezoneConverter. */
export class ZoneConversion {
  /** A `TimeZone` remembers only its last offset, so the times before and after a local time each have their own. */
  readonly #earlier: TimeZone
  readonly #later: TimeZone

  /** Throws a `ConfigError` for the config key `key` if the time zone is unknown. */
  constructor(key: string, name: string) {
    this.#earlier = new TimeZone(key, name)
    this.#later = new TimeZone(key, name)
  }

  /** Returns values of other types unchanged. `isSource` is true for a field of a change event's `source`. */
  convert({ name, schema }: Field, value: Value, isSource: boolean): Value {
    if (typeof value === 'string') {
      const isZoned = /^io\.debezium\.time\.ZonedTime(stamp)?$/.test(schema.name ?? '')
      return isZoned && !value.endsWith('infinity') ? this.#convertText(name, value) : value
    }
    const isInstant = isSource && schema.name === undefined
    const unit = isInstant ? SOURCE_UNITS.get(name) : TIMESTAMP_UNITS.get(schema.name)
    if (unit === undefined || (typeof value !== 'number' && typeof value !== 'bigint')) return value
    const [seconds] = splitSeconds(value, unit)
    if (Math.abs(seconds) > SECONDS_MAX || value >= LONG_MAX || value < -LONG_MAX) return value
    // A column's timestamp is read as a local time of the zone, but the times of `source` become local times.
    const shift = isInstant ? offsetAt(this.#earlier, seconds) : -this.#offsetOfLocal(seconds)
    const result = BigInt(value) + BigInt(shift) * BigInt(unit)
    if (BigInt.asIntN(64, result) === result) return narrowInteger(result)
    throw new DataError(`The time in field ${name} is out of range in converted.timezone.`)
  }

  #convertText(field: string, text: string): string {
    const [, era, year, day, clock, fraction = '', sign, hours = 0, minutes = 0, rest = 0] =
      ZONED_TEXT.exec(text) ?? []
    const date = year === undefined ? '1970-01-01' : `${era || '+'}${year.padStart(6, '0')}${day}`
    const local = Date.parse(`${date}T${clock}Z`) / 1000
    if (clock === undefined || !(Math.abs(local) <= SECONDS_MAX))
      throw new DataError(`The field ${field} has no ISO 8601 time with an offset.`)
    const given =
      (Number(hours) * 3600 + Number(minutes) * 60 + Number(rest)) * (sign === '-' ? -1 : 1)
    const offset =
      year === undefined
        ? offsetAt(this.#earlier, Math.floor(Date.now() / 1000))
        : this.#offsetOfLocal(local)
    const shifted = new Date((local - given + offset) * 1000).toISOString().slice(0, -5)
    const start = year === undefined ? shifted.slice(-8) : shifted.replace(/^([+-])0{1,2}/, '$1')
    return start + fraction.replace(/\.?0*$/, '') + formatOffset(offset)
  }

  /** As in Java, a local time that a clock change skips or repeats has the offset from before the change. */
  #offsetOfLocal(local: number): number {
    const before = offsetAt(this.#earlier, local - DAY_SECONDS)
    const after = offsetAt(this.#later, local + DAY_SECONDS)
    if (before === after) return before
    return offsetAt(this.#later, local - Math.max(before, after)) === before ? before : after
  }
}

function offsetAt(zone: TimeZone, seconds: number): number {
  return zone.toLocal(seconds) - seconds
}

function formatOffset(seconds: number): string {
  if (seconds === 0) return 'Z'
  const clock = new Date(Math.abs(seconds) * 1000).toISOString().slice(11, 19)
  return (seconds < 0 ? '-' : '+') + clock.replace(/:00$/, '')
}
