const LONG_BOUND = 2 ** 63

/**
 * Converts a value in a resource's `config` to a Kafka config string. Undefined for a map or null, which Kafka
 * cannot represent.
 */
export function configText(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  if (typeof value === 'boolean') return String(value)
  if (typeof value === 'number') return numberText(value)
  if (!Array.isArray(value)) return undefined
  const items = value.map(configText)
  return items.includes(undefined) ? undefined : items.join(',')
}

/**
 * Formats a number as a config value. Java's `Long.MAX_VALUE` is often used for "never", but JSON parsing rounds it
 * up beyond the range of a long, so its exact digits are restored here.
 */
function numberText(value: number): string {
  if (value === LONG_BOUND) return '9223372036854775807'
  if (value === -LONG_BOUND) return '-9223372036854775808'
  return String(value)
}

/** Whether a number is so large that JSON parsing may have rounded it. */
export function mayBeRounded(value: unknown): boolean {
  if (typeof value !== 'number' || Math.abs(value) === LONG_BOUND) return false
  return Math.abs(value) > Number.MAX_SAFE_INTEGER
}
