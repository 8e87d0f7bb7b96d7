import { durationUnitMs } from '@samsa/base'
import { type Option, type OptionSpec, type OptionValue, valued } from './option.ts'
import { UsageError } from './usage-error.ts'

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
  for (const [, count, unit = ''] of parts) sumMs += Number(count) * (durationUnitMs[unit] ?? 0)
  return Math.round(sumMs)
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
