const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']

/** Formats a byte count, such as `12.3 KiB`. */
export function formatSize(bytes: number): string {
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  const value = bytes / 1024 ** power
  return `${power === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[power]}`
}

/** Formats a count with its noun: `1 topic`, `3 topics`, `12,345 records`, `2 batches`. */
export function formatCount(count: number, what: string): string {
  const plural = what.endsWith('ch') ? `${what}es` : `${what}s`
  // Adds thousands separators without `Intl`, which takes 10 ms to initialise.
  const digits = String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',')
  return `${digits} ${count === 1 ? what : plural}`
}

const EIGHTHS = ' ▏▎▍▌▋▊▉'

/** Draws `value` as a share of `full`. A value above zero is always visible. */
export function drawBar(value: number, full: number, width: number): string {
  const eighths = value > 0 ? Math.max(1, Math.round((value / full) * width * 8)) : 0
  return ('█'.repeat(eighths >> 3) + EIGHTHS[eighths & 7]!).trimEnd().padEnd(width)
}
