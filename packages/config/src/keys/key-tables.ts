import type { BrokerKey, Fallback, TopicKey } from './config-key.ts'
import {
  brokerAbout,
  clientMetricsAbout,
  groupAbout,
  topicAbout,
  topicKeysWithoutEffect,
} from './about.table.ts'
import { authorizerKeyRows, brokerKeyRows, dynamicOnlyKeyRows } from './broker-keys.table.ts'
import { parseBrokerRows, parseTopicRows } from './parse-rows.ts'
import { clientMetricsKeyRows, groupKeyRows, quotaKeyRows } from './resource-keys.table.ts'
import { samsaGroupKeyRows, samsaKeyRows } from './samsa-keys.table.ts'
import { tieringAbout } from './tiering-about.table.ts'
import { topicKeyRows } from './topic-keys.table.ts'

function byName<Key extends { readonly name: string }>(
  keys: readonly Key[],
): ReadonlyMap<string, Key> {
  return new Map(keys.map((key) => [key.name, key]))
}

/** All topic configs by name. */
export const topicKeys: ReadonlyMap<string, TopicKey> = byName(
  parseTopicRows(topicKeyRows, topicAbout),
)

/** Builds the help text for broker configs that supply the default of a topic config. */
function fallbackAbout(): Record<string, string> {
  const about: Record<string, string> = {}
  for (const key of topicKeys.values()) {
    if (topicKeysWithoutEffect.includes(key.name)) continue
    for (const { name } of key.fallbacks) {
      about[name] = `Default for the topic config ${key.name}. ${key.about ?? ''}`
    }
  }
  return about
}

const about: Readonly<Record<string, string>> = {
  ...fallbackAbout(),
  ...brokerAbout,
  ...tieringAbout,
}

/** All keys allowed in `server.properties`: Kafka's, then Samsa's. */
export const staticKeys: ReadonlyMap<string, BrokerKey> = byName([
  ...parseBrokerRows(brokerKeyRows, about),
  ...parseBrokerRows(authorizerKeyRows, about),
  ...parseBrokerRows(samsaKeyRows, about),
])

/** Broker keys that can only be set dynamically. */
export const dynamicOnlyKeys: ReadonlyMap<string, BrokerKey> = byName(
  parseBrokerRows(dynamicOnlyKeyRows, about),
)

/** All group configs by name: Kafka's, then Samsa's. */
export const groupKeys: ReadonlyMap<string, TopicKey> = byName([
  ...parseTopicRows(groupKeyRows, groupAbout),
  ...parseTopicRows(samsaGroupKeyRows, groupAbout),
])

/** All configs of a client metrics subscription by name. */
export const clientMetricsKeys: ReadonlyMap<string, TopicKey> = byName(
  parseTopicRows(clientMetricsKeyRows, clientMetricsAbout),
)

/** All user, client and IP quota keys by name. */
export const quotaKeys: ReadonlyMap<string, TopicKey> = byName(parseTopicRows(quotaKeyRows, {}))

const listenerOverride = /^listener\.name\.[^.]*\.(.*)$/

/** Keys that are set per SASL mechanism too: `listener.name.NAME.MECHANISM.KEY`. */
const mechanismKeys: readonly string[] = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
]

/** `listener.name.internal.ssl.keystore.type` → `ssl.keystore.type`; undefined for other names. */
export function listenerBaseName(name: string): string | undefined {
  const base = listenerOverride.exec(name)?.[1]
  if (base === undefined) return undefined
  return (
    mechanismKeys.find((key) => base.endsWith(key)) ?? base.replace(/^oauthbearer\.(?=sasl\.)/, '')
  )
}

/** Finds a broker key by name, including dynamic-only and listener-prefixed keys. */
export function findBrokerKey(name: string): BrokerKey | undefined {
  const key = staticKeys.get(name) ?? dynamicOnlyKeys.get(name)
  if (key !== undefined) return key
  const base = listenerBaseName(name)
  return base === undefined ? undefined : staticKeys.get(base)
}

/** Maps each name in a group of synonyms to the whole group. */
function groupOf(names: readonly Fallback[]): [string, readonly Fallback[]][] {
  return names.map(({ name }) => [name, names])
}

/**
 * Broker keys that are synonyms, such as `log.retention.ms`, `.minutes` and `.hours`.
 * `log.flush.scheduler.interval.ms` is a fallback of `log.flush.interval.ms` but has no synonyms itself.
 */
const sharedSettings: ReadonlyMap<string, readonly Fallback[]> = new Map(
  [...topicKeys.values()]
    .filter(({ fallbacks }) => fallbacks.length > 1)
    .flatMap(({ fallbacks }) => groupOf(fallbacks))
    .filter(([name]) => name !== 'log.flush.scheduler.interval.ms'),
)

/** A key's synonyms (KIP-226), including itself, in order of precedence. */
export function synonymsOf(name: string): readonly Fallback[] {
  const shared = sharedSettings.get(name)
  if (shared !== undefined) return shared
  const base = listenerBaseName(name)
  if (base === undefined) return [{ name, times: 1 }]
  return [
    { name, times: 1 },
    { name: base, times: 1 },
  ]
}
