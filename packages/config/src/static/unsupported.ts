import { findBrokerKey } from '../keys/key-tables.ts'
import type { ConfigValue } from '../values/config-value.ts'
import { ConfigError } from './config-error.ts'

/** Who switches it on relies on old segments being kept elsewhere. */
export function unsupportedTiering(parsed: ReadonlyMap<string, ConfigValue>): ConfigError[] {
  const key = 'remote.log.storage.system.enable'
  if (parsed.get(key)?.flag !== true) return []
  const message =
    `${key}=true: tiered storage is not built, and old segments would be kept nowhere else: remove ` +
    `the key to start all the same.`
  return [new ConfigError('CONFIG_UNSUPPORTED', key, message)]
}

const KAFKA_OWN = 'org.apache.kafka.'

/**
 * Classes of somebody's own: a policy that is not asked, a principal that is not made. Apache Kafka does
 * not start either where it cannot find them.
 */
export function unsupportedClasses(parsed: ReadonlyMap<string, ConfigValue>): ConfigError[] {
  return [...parsed].flatMap(([key, { text }]) => {
    if (findBrokerKey(key)?.type !== 'class' || text === '' || text.startsWith(KAFKA_OWN)) return []
    const message =
      `${key}=${text}: no Java classes are loaded here, and what this one decides would go ` +
      `undecided: remove the key to start all the same.`
    return [new ConfigError('CONFIG_UNSUPPORTED', key, message)]
  })
}
