/** Quartz' cron expressions, in UTC: second, minute, hour, day of the month, month, day of the week, and a year or none. */
import { isoTime } from '@samsa/base'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { DAY_MS } from './pem.ts'

interface Field {
  readonly min: number
  readonly max: number
  /** From `min` on. */
  readonly names?: string
}

const fields: readonly Field[] = [
  { min: 0, max: 59 },
  { min: 0, max: 59 },
  { min: 0, max: 23 },
  { min: 1, max: 31 },
  { min: 1, max: 12, names: 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC' },
  { min: 1, max: 7, names: 'SUN MON TUE WED THU FRI SAT' },
  { min: 1970, max: 2199 },
]
const DAY_OF_MONTH = 3
const MONTH = 4
const DAY_OF_WEEK = 5

/** Without windows it is always the time. Throws `RefusedResourceError` for one that cannot be read. */
export function isInWindow(windows: readonly string[] | undefined, nowMs: number): boolean {
  if (windows === undefined || windows.length === 0) return true
  // All are read, so that a mistake shows at any time of the day.
  const results = windows.map((window) => {
    const parts = window.trim().toUpperCase().split(/\s+/)
    const terms = parts.map((part, index) =>
      part.split(',').map((term) => matches(term, index, nowMs)),
    )
    if (parts.length < 6 || terms.flat().includes(undefined)) {
      throw new RefusedResourceError(
        `spec.maintenanceTimeWindows: ${JSON.stringify(window)} is no cron expression that is understood here. ` +
          'Write six fields from the second to the day of the week, as in "* * 0-1 ? * SUN,MON"; W is not supported.',
      )
    }
    return terms.every((results) => results.includes(true))
  })
  return results.includes(true)
}

/** In the order of `fields`. */
function valuesAt(wallMs: number): number[] {
  const [year, month, day, hour, minute, second] = isoTime(wallMs).split(/\D/).map(Number)
  // 1 January 1970 was a Thursday, the fifth day of Quartz' week.
  const weekday = ((Math.floor(wallMs / DAY_MS) + 4) % 7) + 1
  return [second!, minute!, hour!, day!, month!, weekday, year!]
}

/** Undefined for a term that cannot be read. */
function matches(term: string, index: number, nowMs: number): boolean | undefined {
  const field = fields[index]
  if (field === undefined) return undefined
  const now = valuesAt(nowMs)
  const endsWithin = (days: number): boolean =>
    valuesAt(nowMs + days * DAY_MS)[MONTH] !== now[MONTH]
  if (index === DAY_OF_MONTH && term === 'L') return endsWithin(1)
  const [, weekday, nth] =
    (index === DAY_OF_WEEK && /^(\d|[A-Z]{3})(?:L|#([1-5]))$/.exec(term)) || []
  if (weekday === undefined) return isInRange(term, field, now[index]!)
  const isWeek =
    nth === undefined ? endsWithin(7) : Math.ceil(now[DAY_OF_MONTH]! / 7) === Number(nth)
  return isInRange(weekday, field, now[index]!) && isWeek
}

function isInRange(term: string, { min, max, names }: Field, value: number): boolean | undefined {
  const [whole, first, last, step] = /^(?:[*?]|(\w+)(?:-(\w+))?)(?:\/([1-9]\d*))?$/.exec(term) ?? []
  const numberOf = (text: string): number =>
    /^\d+$/.test(text) ? Number(text) : min + (names?.split(' ').indexOf(text) ?? -1)
  const from = first === undefined ? min : numberOf(first)
  const isOpen = first === undefined || step !== undefined
  const to = last === undefined ? (isOpen ? max : from) : numberOf(last)
  if (whole === undefined || [from, to].some((end) => end < min || end > max)) return undefined
  // A range may go over the end: FRI-MON, 22-2.
  const size = max - min + 1
  const distance = (value - from + size) % size
  return distance <= (to - from + size) % size && distance % Number(step ?? 1) === 0
}
