const LONG_BOUND = 2 ** 63

/** A value of a resource's `config` as Kafka takes it. Undefined for a map or null, which it has no form for. */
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

/** Whether reading JSON may have changed the digits of a number. */
export function mayBeRounded(value: unknown): boolean {
  if (typeof value !== 'number' || Math.abs(value) === LONG_BOUND) return false
  return Math.abs(value) > Number.MAX_SAFE_INTEGER
}
