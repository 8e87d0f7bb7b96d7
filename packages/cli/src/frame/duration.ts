import { type Option, type OptionSpec, type OptionValue, valued } from './option.ts'
import { UsageError } from './usage-error.ts'

const unitMs: Readonly<Record<string, number>> = {
  w: 604_800_000,
  d: 86_400_000,
  h: 3_600_000,
  m: 60_000,
  s: 1000,
  ms: 1,
}

/**
 * Parses a duration to milliseconds: `1h30m`, `10s`, `500ms`, ISO 8601 `PT1H30M` or a bare number. Undefined if
 * invalid.
 */
export function parseDurationMs(text: string): number | undefined {
  if (/^\d+$/.test(text)) return Number(text)
  const plain = /^(?:\d+(?:\.\d+)?(?:ms|[wdhms]))+$/
  const iso = /^P(?=.)(?:\d+W)?(?:\d+D)?(?:T(?=.)(?:\d+H)?(?:\d+M)?(?:\d+(?:\.\d+)?S)?)?$/i
  if (!plain.test(text) && !iso.test(text)) return undefined
  const parts = text.toLowerCase().matchAll(/(\d+(?:\.\d+)?)(ms|[wdhms])/g)
  let sumMs = 0
  for (const [, count, unit = ''] of parts) sumMs += Number(count) * (unitMs[unit] ?? 0)
  return Math.round(sumMs)
}

/** Formats a duration in its two largest units, as the options accept it: `250ms`, `45s`, `1h30m`. */
export function formatDuration(durationMs: number): string {
  if (durationMs < 1000) return `${Math.max(0, Math.round(durationMs))}ms`
  const units = ['d', 'h', 'm', 's'].filter((unit) => unitMs[unit]! <= durationMs).slice(0, 2)
  let leftMs = durationMs
  const parts = units.map((unit) => {
    const count = Math.floor(leftMs / unitMs[unit]!)
    leftMs -= count * unitMs[unit]!
    return count === 0 ? '' : `${count}${unit}`
  })
  return parts.join('')
}

/** A duration option, whose value is in milliseconds. */
export function duration<const Spec extends OptionSpec>(
  spec: Spec,
): Option<OptionValue<number, Spec>> {
  return valued(spec, (text, label) => {
    const parsed = parseDurationMs(text)
    if (parsed !== undefined) return parsed
    throw new UsageError(`${label} expects a duration such as 10s or 1h30m, got "${text}".`)
  })
}
