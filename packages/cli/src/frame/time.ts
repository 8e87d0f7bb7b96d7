import { parseDurationMs } from './duration.ts'
import { type Option, type OptionSpec, type OptionValue, valued } from './option.ts'
import { UsageError } from './usage-error.ts'

/**
 * Parses a time to milliseconds since 1970: `2026-05-01`, `2026-05-01T09:30`, `2026-05-01T09:30:00.000+02:00` or a
 * numeric timestamp, which stays exact even if it is in nanoseconds. A time without a zone is UTC, as in Kafka's
 * tools. Returns undefined for invalid input, such as 30 February.
 */
export function parseTimeMs(text: string): number | bigint | undefined {
  if (/^\d{10,15}$/.test(text)) return Number(text)
  if (/^\d{16,19}$/.test(text) && BigInt(text) < 2n ** 63n) return BigInt(text)
  const match =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?))?(Z|[+-]\d\d:?\d\d)?$/i.exec(text)
  if (match === null) return undefined
  const [, day = '', time = '00:00', zone = 'Z'] = match
  const midnightMs = Date.parse(`${day}T00:00Z`)
  // Reject a date such as 30 February, which `Date.parse` would turn into a day in March.
  if (Number.isNaN(midnightMs) || !new Date(midnightMs).toISOString().startsWith(day))
    return undefined
  const parsed = Date.parse(`${day}T${time.replace(',', '.')}${zone.toUpperCase()}`)
  return Number.isNaN(parsed) ? undefined : parsed
}

/** Like `parseTimeMs`, but also accepts `@` followed by any number or by a relative time: `@-1h` is one hour ago. */
export function parseTimeOrRelativeMs(text: string, nowMs: number): number | bigint | undefined {
  if (!text.startsWith('@')) return parseTimeMs(text)
  const moment = text.slice(1)
  if (/^\d{1,15}$/.test(moment)) return Number(moment)
  if (!moment.startsWith('-')) return parseTimeMs(moment)
  const agoMs = parseDurationMs(moment.slice(1))
  return agoMs === undefined ? undefined : nowMs - agoMs
}

/** A time option, whose value is in milliseconds since 1970. */
export function time<const Spec extends OptionSpec>(
  spec: Spec,
): Option<OptionValue<number | bigint, Spec>> {
  return valued(spec, (text, label) => {
    const parsed = parseTimeOrRelativeMs(text, Date.now())
    if (parsed !== undefined) return parsed
    throw new UsageError(
      `${label} expects a time such as 2026-05-01T09:30 (UTC), 2026-05-01T09:30+02:00 or @-1h, got "${text}".`,
    )
  })
}
