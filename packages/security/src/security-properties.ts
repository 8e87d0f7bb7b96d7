/** Kafka's `ssl.*` and `sasl.*` properties for a client or for one listener. */
export interface SecurityProperties {
  /** Returns the value of a key given without a listener prefix; undefined if it is not set. */
  get(key: string): string | undefined
  /** Returns the key as the user wrote it or should write it, for error messages. */
  nameOf(key: string): string
}

/** Wraps a client's properties, whose keys have no prefixes. */
export function clientProperties(given: ReadonlyMap<string, string>): SecurityProperties {
  return { get: (key) => given.get(key), nameOf: (key) => key }
}
