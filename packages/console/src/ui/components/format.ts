/** An integer as a number, or as digits if it may need 64 bits. */
export type Integer = number | bigint | string

const exact = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 })
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 })

/** Every digit, in groups: 1,234,567. */
export function formatInteger(value: Integer): string {
  return exact.format(typeof value === 'string' ? BigInt(value) : value)
}

/** Three significant digits, for rates and axes: 1.23M. */
export function formatCompact(value: number): string {
  return compact.format(Math.abs(value) < 10 ? Math.round(value * 10) / 10 : value)
}

/** Such as `1 topic` and `1,200 topics`. */
export function formatPlural(count: Integer, noun: string, plural = `${noun}s`): string {
  return `${formatInteger(count)} ${String(count) === '1' ? noun : plural}`
}

export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  const value = bytes / 1024 ** power
  return `${value.toFixed(power === 0 || value >= 100 ? 0 : 1)} ${units[power]}`
}

const durationUnits = [
  [365 * 86_400_000, 'year', 'years'],
  [86_400_000, 'day', 'days'],
  [3_600_000, 'h', 'h'],
  [60_000, 'min', 'min'],
  [1000, 's', 's'],
] as const

/** In the largest unit that fits: `7 days`, `1.5 h`. */
export function formatDuration(ms: number): string {
  const [size, one, many] = durationUnits.find(([unit]) => ms >= unit) ?? [1, 'ms', 'ms']
  const value = ms / size
  const rounded = value < 10 ? Math.round(value * 10) / 10 : Math.round(value)
  return `${rounded.toLocaleString('en-US')} ${rounded === 1 ? one : many}`
}

export const timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone

/** In the browser's time zone: `2026-03-01 14:05:09.120`. A time that no calendar has stays a number. */
export function formatTime(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000)
  return Number.isNaN(local.getTime())
    ? String(ms)
    : local.toISOString().replace('T', ' ').slice(0, -1)
}

export function formatAge(ms: number): string {
  const ageMs = Date.now() - ms
  if (Math.abs(ageMs) < 1000) return 'just now'
  return ageMs > 0 ? `${formatDuration(ageMs)} ago` : `in ${formatDuration(-ageMs)}`
}

/** A rate per second, in the first unit in which it is at least 1: `12/s`, `3/min`. */
export function formatRate(perSecond: number): string {
  if (perSecond === 0 || perSecond >= 1) return `${formatCompact(perSecond)}/s`
  return perSecond >= 1 / 60
    ? `${formatCompact(perSecond * 60)}/min`
    : `${formatCompact(perSecond * 3600)}/h`
}
