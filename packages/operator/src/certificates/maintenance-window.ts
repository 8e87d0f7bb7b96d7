/**
 * One field of a Quartz cron expression, evaluated in UTC. The fields are second, minute, hour, day of month,
 * month, day of week, and an optional year.
 */
import { isoTime } from '@samsa/base'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { DAY_MS } from './pem.ts'

interface Field {
  readonly min: number
  readonly max: number
  /** Space-separated names for the cron field's values, such as `JAN FEB`, starting with the lowest value. */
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

/**
 * Whether `nowMs` is in a maintenance window; always true if none is configured. Throws `InvalidResourceError` for
 * an invalid expression.
 */
export function isInWindow(windows: readonly string[] | undefined, nowMs: number): boolean {
  if (windows === undefined || windows.length === 0) return true
  // Parse every maintenance window, even after one has matched, so that an invalid one is reported at any time of
  // day.
  const results = windows.map((window) => {
    const parts = window.trim().toUpperCase().split(/\s+/)
    const terms = parts.map((part, index) =>
      part.split(',').map((term) => matches(term, index, nowMs)),
    )
    if (parts.length < 6 || terms.flat().includes(undefined)) {
      throw new InvalidResourceError(
        `spec.maintenanceTimeWindows: ${JSON.stringify(window)} is not a supported cron expression. Use ` +
          'six fields, from second to day of week, as in "* * 0-1 ? * SUN,MON". W is not supported.',
      )
    }
    return terms.every((results) => results.includes(true))
  })
  return results.includes(true)
}

/** Splits a time into its cron field values: second, minute, hour, day of month, month, day of week and year. */
function valuesAt(wallMs: number): number[] {
  const [year, month, day, hour, minute, second] = isoTime(wallMs).split(/\D/).map(Number)
  // 1 January 1970 was a Thursday, which is day 5 of the week in Quartz.
  const weekday = ((Math.floor(wallMs / DAY_MS) + 4) % 7) + 1
  return [second!, minute!, hour!, day!, month!, weekday, year!]
}

/** Whether one term of a cron field matches the time; undefined if the term is invalid. */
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
  // A range may wrap around, as in FRI-MON or 22-2.
  const size = max - min + 1
  const distance = (value - from + size) % size
  return distance <= (to - from + size) % size && distance % Number(step ?? 1) === 0
}
