export type TimeKind = 'date' | 'time' | 'instant' | 'local'

const DAY_SECONDS = 86_400

/** Writes a count of days, or of seconds with `places` decimal places, as text. Returns undefined if it is out of range. */
export function readTime(
  count: bigint,
  kind: TimeKind,
  places: number,
): { kind: 'instant' | 'literal'; text: string } | undefined {
  const unit = 10n ** BigInt(places)
  const fraction = ((count % unit) + unit) % unit
  const seconds = Number((count - fraction) / unit) * (kind === 'date' ? DAY_SECONDS : 1)
  const date = new Date(seconds * 1000)
  const year = date.getUTCFullYear()
  if (!(year >= 1 && year <= 9999)) return undefined
  if (kind === 'time' && (seconds < 0 || seconds >= DAY_SECONDS)) return undefined
  const day = date.toISOString().slice(0, 10)
  const decimals = fraction === 0n ? '' : `.${String(fraction).padStart(places, '0')}`
  const time = date.toISOString().slice(11, 19) + decimals
  if (kind === 'instant') return { kind, text: `${day}T${time}Z` }
  return { kind: 'literal', text: { date: day, time, local: `${day} ${time}` }[kind] }
}
