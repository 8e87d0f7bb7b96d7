/** Kafka's `ssl.*` and `sasl.*` properties of a client, or as they hold for one listener. */
export interface SecurityProperties {
  /** What was given for the key, which has no listener's prefix; undefined where nothing was. */
  get(key: string): string | undefined
  /** The key as the user wrote it, or should: for errors. */
  nameOf(key: string): string
}

/** Those of a client, whose keys have no prefixes. */
export function clientProperties(given: ReadonlyMap<string, string>): SecurityProperties {
  return { get: (key) => given.get(key), nameOf: (key) => key }
}
