/** Decides which metrics a client pushes, from the `client-metrics` configs in the cluster metadata. */
import type { Logger, Uuid } from '@samsa/base'
import { compilePattern, type Pattern } from '@samsa/base/pattern'
import {
  clientMetricsKeys,
  type ConfigValue,
  javaSplit,
  javaTrim,
  parseValue,
  resourceType,
} from '@samsa/config'
import type { MetadataImage } from '@samsa/metadata'
import { murmur2, uuidHash } from '@samsa/protocol'

/** The values that a subscription's `match` can select, by name; null if the client has sent none. */
export type ClientProperties = Readonly<Record<string, string | null>>

/** What all subscriptions that match a client request from it. */
export interface ClientSubscription {
  readonly id: number
  /** Prefixes of metric names, or only `*`. */
  readonly metrics: readonly string[]
  readonly intervalMs: number
}

interface Subscription {
  readonly metrics: readonly string[]
  readonly intervalMs: number
  readonly patterns: ReadonlyMap<string, Pattern>
}

export const ALL_METRICS = '*'
/** As in Apache Kafka, the default is also the longest interval that a client gets. */
const INTERVAL_MS_DEFAULT = 300_000
/** Matching takes up to one step for each instruction and character, on the event loop. */
const INSTRUCTIONS_MAX = 2000
const PROPERTY_LENGTH_MAX = 1024

export class Subscriptions {
  readonly #logger: Logger
  #configs: MetadataImage['configs'] | undefined
  #text = '[]'
  #all: readonly Subscription[] = []

  constructor(logger: Logger) {
    this.#logger = logger
  }

  /** Reads the subscriptions again if they have changed. Returns an object that is the same until they do. */
  refresh({ configs }: MetadataImage): object {
    if (configs === this.#configs) return this.#all
    this.#configs = configs
    const stored = [...configs.resources()]
      .filter(({ type }) => type === resourceType.clientMetrics)
      .map(({ name, type }) => [name, [...configs.of(type, name)]] as const)
    const text = JSON.stringify(stored)
    if (text === this.#text) return this.#all
    this.#text = text
    this.#all = stored.flatMap(([name, values]) => this.#parse(name, new Map(values)) ?? [])
    return this.#all
  }

  select(instanceId: Uuid, properties: ClientProperties): ClientSubscription {
    const matching = this.#all.filter(({ patterns }) =>
      patterns.entries().every(([name, pattern]) => {
        const value = properties[name] ?? null
        return value !== null && value.length <= PROPERTY_LENGTH_MAX && pattern.testExact(value)
      }),
    )
    const prefixes = new Set(matching.flatMap(({ metrics }) => metrics))
    const metrics = prefixes.has(ALL_METRICS) ? [ALL_METRICS] : [...prefixes].sort()
    const intervalMs = matching.reduce((ms, it) => Math.min(ms, it.intervalMs), INTERVAL_MS_DEFAULT)
    // Every broker computes the same ID, so a client may push to another one than it subscribed at.
    const id = murmur2(Buffer.from(JSON.stringify([metrics, intervalMs]))) ^ uuidHash(instanceId)
    return { id, metrics, intervalMs }
  }

  #parse(name: string, values: ReadonlyMap<string, string>): Subscription | undefined {
    const read = (key: string): ConfigValue | undefined => {
      const text = values.get(key)
      const parsed = text === undefined ? undefined : parseValue(clientMetricsKeys.get(key)!, text)
      return parsed?.ok === true ? parsed.value : undefined
    }
    const patterns = new Map<string, Pattern>()
    for (const selector of read('match')?.list ?? []) {
      const [property = '', text = ''] = javaSplit(selector, '=').map(javaTrim)
      const pattern = compilePattern(text, { syntax: 'java', instructionsMax: INSTRUCTIONS_MAX })
      if (!pattern.ok) {
        this.#logger.log('warn', 'a client metrics subscription matches no client', {
          subscription: name,
          match: selector,
          reason: pattern.failure.reason,
          advice: 'write the pattern in RE2 syntax, without lookaround and backreferences',
        })
        return undefined
      }
      patterns.set(property, pattern.value)
    }
    const intervalMs = read('interval.ms')?.number ?? INTERVAL_MS_DEFAULT
    return { metrics: read('metrics')?.list ?? [], intervalMs, patterns }
  }
}
