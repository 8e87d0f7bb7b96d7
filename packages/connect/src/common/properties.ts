import type { Properties } from '../api/index.ts'

/** Returns the properties whose keys start with a prefix, with that prefix removed. */
export function withPrefix(properties: Properties, prefix: string): Properties {
  return Object.fromEntries(
    Object.entries(properties)
      .filter(([key]) => key.length > prefix.length && key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value]),
  )
}
