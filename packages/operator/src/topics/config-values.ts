import { parseValue, topicKeys } from '@samsa/config'

/**
 * Compares config values after parsing, because Kafka returns them normalized: `1.0` for `1`, `compact,delete` for
 * `compact, delete`.
 */
export function isSameValue(key: string, one: string, other: string): boolean {
  return one === other || normalize(key, one) === normalize(key, other)
}

function normalize(name: string, text: string): string {
  const key = topicKeys.get(name)
  const parsed = key === undefined ? undefined : parseValue(key, text)
  return parsed?.ok === true ? parsed.value.text : text.trim()
}
