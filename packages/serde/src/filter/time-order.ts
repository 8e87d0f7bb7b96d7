// Orders times in ISO 8601, whose texts sort wrongly if they differ in precision, separator or zone.
import { decodeRange } from './bytes.ts'

const DATE_TIME =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?(Z|[+-]\d\d:?\d\d)?$/
const DATE_TIME_LENGTH_MAX = '2026-05-01T09:30:00.123456789+02:00'.length

export interface Time {
  readonly wholeMs: number
  readonly nanoseconds: number
  readonly hasZone: boolean
}

/** Returns undefined for a text that is no time. */
export type TimeOrder = (bytes: Uint8Array, start: number, end: number) => number | undefined

/**
 * Returns undefined if the literal is no date with a time. A literal without a zone is compared with the time as it is
 * written. Beside a literal with a zone, a time without one is in UTC.
 */
export function createTimeOrder(literal: string): TimeOrder | undefined {
  const wanted = parseTime(literal, true)
  if (wanted === undefined) return undefined
  return (bytes, start, end) => {
    if (end - start > DATE_TIME_LENGTH_MAX) return undefined
    const time = parseTime(decodeRange(bytes, start, end), wanted.hasZone)
    return time && (time.wholeMs - wanted.wholeMs || time.nanoseconds - wanted.nanoseconds)
  }
}

export function parseTime(text: string, appliesZone: boolean): Time | undefined {
  const [, day, minute, second = '00', fraction = '', zone] = DATE_TIME.exec(text) ?? []
  if (day === undefined) return undefined
  const offset = appliesZone ? zone?.replace(/(\d\d)(\d\d)$/, '$1:$2') : undefined
  const wholeMs = Date.parse(`${day}T${minute}:${second}${offset ?? 'Z'}`)
  if (Number.isNaN(wholeMs)) return undefined
  return { wholeMs, nanoseconds: Number(fraction.padEnd(9, '0')), hasZone: zone !== undefined }
}
