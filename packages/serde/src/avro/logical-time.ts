export type TimeKind = 'date' | 'time' | 'instant' | 'local'

const DAY_SECONDS = 86_400

const pad = (value: number): string => (value < 10 ? `0${value}` : `${value}`)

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
  // A search calls this for every record, and `toISOString` takes several times as long.
  const day = `${String(year).padStart(4, '0')}-${pad(date.getUTCMonth() + 1)}-${pad(date.getUTCDate())}`
  if (kind === 'date') return { kind: 'literal', text: day }
  const decimals = fraction === 0n ? '' : `.${String(fraction).padStart(places, '0')}`
  const time = `${pad(date.getUTCHours())}:${pad(date.getUTCMinutes())}:${pad(date.getUTCSeconds())}${decimals}`
  if (kind === 'instant') return { kind, text: `${day}T${time}Z` }
  return { kind: 'literal', text: kind === 'time' ? time : `${day} ${time}` }
}
