/** Kafka's `ssl.*` and `sasl.*` properties for a client or for one listener. */
export interface SecurityProperties {
  /** Returns a property's value, or undefined if it is not set. Pass the key without a listener prefix. */
  get(key: string): string | undefined
  /** Returns a config key with the prefix that the user wrote or should write, for error messages. */
  nameOf(key: string): string
}

/** Wraps a client's properties, whose keys have no prefixes. */
export function clientProperties(given: ReadonlyMap<string, string>): SecurityProperties {
  return { get: (key) => given.get(key), nameOf: (key) => key }
}
