import { ConfigError } from '@samsa/connect/api'
import { BoundedCache } from '@samsa/serde'

/** A time zone's UTC offset is looked up once per quarter of an hour, because it never changes within one. */
const STEP_MS = 15 * 60_000
const CACHED_STEPS_MAX = 10_000

/** Returns a function that converts epoch milliseconds to a time zone's local time, by adding its UTC offset. */
export function compileTimeZone(timeZone: string): (timeMs: number) => number {
  if (timeZone === 'UTC' || timeZone === '') return (timeMs) => timeMs
  let format: Intl.DateTimeFormat
  try {
    format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })
  } catch {
    throw new ConfigError(
      'timezone',
      `Unknown timezone ${timeZone}. Use a name such as Europe/Prague.`,
    )
  }
  const readOffsetMs = (timeMs: number): number => {
    const [, sign = '+', hours = 0, minutes = 0] =
      /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? []
    return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000
  }
  const offsets = new BoundedCache<number, number>(CACHED_STEPS_MAX)
  return (timeMs) => {
    const step = Math.floor(timeMs / STEP_MS)
    return timeMs + (offsets.get(step) ?? offsets.set(step, readOffsetMs(step * STEP_MS)))
  }
}
