/** Kafka's `ConfigDef.Type`. */
export type ConfigType =
  | 'boolean'
  | 'string'
  | 'int'
  | 'short'
  | 'long'
  | 'double'
  | 'list'
  | 'class'
  | 'password'

export type Importance = 'high' | 'medium' | 'low'

/** Whether and at which scope a key can be changed at runtime (KIP-226). */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide'

/** A restriction on a key's values in addition to its type. */
export type Constraint =
  | { readonly kind: 'any' }
  /** An inclusive range of valid numbers. It may have no maximum, and may allow one extra value outside the range. */
  | {
      readonly kind: 'range'
      readonly min: number
      readonly max: number | null
      readonly also: number | null
    }
  | {
      readonly kind: 'oneOf'
      readonly values: readonly string[]
      readonly isCaseInsensitive: boolean
    }
  | { readonly kind: 'notBlank' }
  /**
   * A list-valued config that keeps its order and drops duplicates. `values` lists the allowed elements; null
   * allows any.
   */
  | {
      readonly kind: 'set'
      readonly values: readonly string[] | null
      readonly allowsEmpty: boolean
    }
  /** A list of throttled replicas: `partition:broker` pairs, or `*` for all. */
  | { readonly kind: 'throttledReplicas' }
  /** An offset reset strategy: `earliest`, `latest`, or `by_duration:` with an ISO 8601 duration. */
  | { readonly kind: 'offsetReset' }
  /** A list of KRaft voters, each as `id@host:port`. */
  | { readonly kind: 'quorumVoters' }
  /** A list of bootstrap servers, each as `host:port`. */
  | { readonly kind: 'bootstrapServers' }
  /** An HTTP address: `host:port`, `:port` or `port`; empty for none. */
  | { readonly kind: 'httpAddress' }

export interface ConfigKey {
  readonly name: string
  readonly type: ConfigType
  /** The config's default value as text; null if it has none. */
  readonly defaultText: string | null
  readonly isRequired: boolean
  readonly constraint: Constraint
  readonly importance: Importance
  /** Whether the config is internal: DescribeConfigs omits it unless it is set. */
  readonly isInternal: boolean
  /** The value is secret and is never returned or logged. */
  readonly isSensitive: boolean
  /** The key's description; null if Samsa accepts the key but does not use it. */
  readonly about: string | null
}

export interface BrokerKey extends ConfigKey {
  readonly update: UpdateMode
  /** True for `samsa.*` keys, which DescribeConfigs returns only if requested by name. */
  readonly isOurs: boolean
}

/** A broker key that provides the default of a topic config. */
export interface Fallback {
  readonly name: string
  /** Unit conversion factor, such as 3,600,000 from `log.retention.hours` to `retention.ms`. */
  readonly times: number
}

export interface TopicKey extends ConfigKey {
  /**
   * The broker configs that provide this topic config's default; the first one that is set wins. Empty if there are
   * none.
   */
  readonly fallbacks: readonly Fallback[]
}

/** ConfigType codes of a DescribeConfigs response (KIP-569). */
export const configTypeCode: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
}
