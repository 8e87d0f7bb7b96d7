import type { ConfigWarning } from './static-config.ts'

const PEM_END = '-----END'

/**
 * Finds config keys that are really lines of a multi-line PEM value whose trailing backslashes are missing.
 * Reporting them as unknown keys would log a private key. They are recognized by having no dot, unlike every real
 * key except `listeners`.
 */
export function loosePemLines(properties: ReadonlyMap<string, string>): ReadonlySet<string> {
  const dotless = [...properties].filter(([key]) => !key.includes('.') && key !== 'listeners')
  const hasPem = dotless.some(([key, value]) => (key + value).includes(PEM_END))
  return new Set(hasPem ? dotless.map(([key]) => key) : [])
}

export function loosePemWarning(source: string): ConfigWarning {
  const message = `Ignoring PEM lines that belong to no key (${source}). In a multi-line value, end each line but the last with a backslash.`
  return { key: '', source, message }
}
