import type { StaticConfig } from './static/static-config.ts'
import type { TopicConfigs } from './topics/topic-config.ts'

/**
 * A node's effective configuration: static properties, overridden by cluster-wide and then per-broker dynamic
 * configs. A read is one map lookup. Each getter asserts that the key exists and has the requested type.
 *
 * There are three ways to follow a dynamic key: read it on every use (`config.number(key)`), derive a cached value
 * with `live`, or subscribe with `onChange` to act immediately.
 */
export interface NodeConfig {
  /**
   * The effective value of a numeric broker key, which must have one. A long is clamped to ±(2^53−1). Synonyms in
   * other units are converted: `log.retention.ms` is 604,800,000 if only `log.retention.hours=168` is set.
   */
  number(key: string): number
  /** Returns a broker config's value as text; '' if it has no value. */
  text(key: string): string
  flag(key: string): boolean
  list(key: string): readonly string[]
  /** Returns a broker config's value as text; null if it has no value. */
  optionalText(key: string): string | null
  /** Whether a broker config has a static or dynamic value, even one that equals its default. */
  isSet(key: string): boolean

  /**
   * Returns a getter that caches the result of `read` until a dynamic config changes. A call costs one comparison,
   * so hot paths can use it.
   */
  live<Value>(read: (config: NodeConfig) => Value): () => Value

  /**
   * Calls `listener` after the effective value of one of `keys` changes, once per committed metadata change.
   * Returns a function that unsubscribes.
   */
  onChange(keys: readonly string[], listener: () => void): () => void

  readonly startup: StaticConfig
  /** The effective configs of each topic. */
  readonly topics: TopicConfigs
}
