/** Formats a local time like Java's `SimpleDateFormat` with the US locale. */
import { illegalArgument } from './java-exception.ts'

const DAY_MS = 86_400_000

export function formatJavaDate(pattern: string, atMs: number): string {
  const date = new Date(atMs)
  return pattern.replaceAll(/''|'(?:[^']|'')*'|([A-Za-z])\1*/g, (token) => {
    if (token.startsWith("'")) return token.slice(1, -1).replaceAll("''", "'") || "'"
    const text = formatTextField(date, token)
    if (text !== undefined) return text
    const value = numericFieldsOf(date)[token.charAt(0)]
    if (value === undefined) throw illegalArgument(`Illegal pattern character '${token.charAt(0)}'`)
    return String(/^yy$/i.test(token) ? value % 100 : value).padStart(token.length, '0')
  })
}

function formatTextField(date: Date, token: string): string | undefined {
  const style = token.length < 4 ? 'short' : 'long'
  const partOf = (type: 'month' | 'timeZoneName' | 'weekday'): string =>
    new Intl.DateTimeFormat('en-US', { [type]: style })
      .formatToParts(date)
      .find((part) => part.type === type)!.value
  const offset = -date.getTimezoneOffset()
  const pad = (value: number): string => String(Math.floor(value)).padStart(2, '0')
  const hours = `${offset < 0 ? '-' : '+'}${pad(Math.abs(offset) / 60)}`
  const minutes = pad(Math.abs(offset) % 60)
  switch (token.charAt(0)) {
    case 'G':
      return 'AD'
    case 'M':
    case 'L':
      return token.length < 3 ? undefined : partOf('month')
    case 'E':
      return partOf('weekday')
    case 'a':
      return date.getHours() < 12 ? 'AM' : 'PM'
    case 'z':
      return partOf('timeZoneName')
    case 'Z':
      return hours + minutes
    case 'X':
      return offset === 0 ? 'Z' : hours + (['', minutes][token.length - 1] ?? `:${minutes}`)
    default:
      return undefined
  }
}

function numericFieldsOf(date: Date): Readonly<Record<string, number>> {
  const [year, month, day] = [date.getFullYear(), date.getMonth(), date.getDate()]
  const dayOfYear = (it: Date): number =>
    (it.getTime() - Date.UTC(it.getUTCFullYear(), 0, 0)) / DAY_MS
  // A week starts on Sunday, and belongs to the year of its Saturday.
  const daysToSaturday = 6 - date.getDay()
  const saturday = new Date(Date.UTC(year, month, day + daysToSaturday))
  const hour = date.getHours()
  return {
    y: year,
    Y: saturday.getUTCFullYear(),
    M: month + 1,
    L: month + 1,
    w: Math.ceil(dayOfYear(saturday) / 7),
    W: Math.ceil((day + daysToSaturday) / 7),
    D: dayOfYear(new Date(Date.UTC(year, month, day))),
    d: day,
    F: Math.ceil(day / 7),
    u: date.getDay() || 7,
    H: hour,
    k: hour || 24,
    K: hour % 12,
    h: hour % 12 || 12,
    m: date.getMinutes(),
    s: date.getSeconds(),
    S: date.getMilliseconds(),
  }
}
