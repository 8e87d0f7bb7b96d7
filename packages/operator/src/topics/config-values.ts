import { parseValue, topicKeys } from '@samsa/config'

const LONG_BOUND = 2 ** 63

/** A value of `spec.config` as Kafka takes it. Undefined for a map or null, which it has no form for. */
export function configText(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  if (typeof value === 'boolean') return String(value)
  if (typeof value === 'number') return numberText(value)
  if (!Array.isArray(value)) return undefined
  const items = value.map(configText)
  return items.includes(undefined) ? undefined : items.join(',')
}

/** Java's largest long, which people write for "never", is rounded beyond its range when JSON is read. */
function numberText(value: number): string {
  if (value === LONG_BOUND) return '9223372036854775807'
  if (value === -LONG_BOUND) return '-9223372036854775808'
  return String(value)
}

/** Kafka tells a value as it has parsed it: `1.0` for `1`, `compact,delete` for `compact, delete`. */
export function isSameValue(key: string, one: string, other: string): boolean {
  return one === other || toldAs(key, one) === toldAs(key, other)
}

function toldAs(name: string, text: string): string {
  const key = topicKeys.get(name)
  const parsed = key === undefined ? undefined : parseValue(key, text)
  return parsed?.ok === true ? parsed.value.text : text.trim()
}
