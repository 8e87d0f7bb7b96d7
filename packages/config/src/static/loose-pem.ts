import type { ConfigWarning } from './static-config.ts'

const PEM_END = '-----END'

/**
 * The keys that are lines of PEM text whose backslashes are missing. Reported as unknown keys, they would put a
 * private key into the log. `listeners` is the only real key without a dot.
 */
export function loosePemLines(properties: ReadonlyMap<string, string>): ReadonlySet<string> {
  const dotless = [...properties].filter(([key]) => !key.includes('.') && key !== 'listeners')
  const hasPem = dotless.some(([key, value]) => (key + value).includes(PEM_END))
  return new Set(hasPem ? dotless.map(([key]) => key) : [])
}

export function loosePemWarning(source: string): ConfigWarning {
  const message = `Lines of PEM text that belong to no key (${source}) are ignored. In a value, end each line but the last with a backslash.`
  return { key: '', source, message }
}
