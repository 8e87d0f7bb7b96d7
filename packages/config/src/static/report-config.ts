import { findBrokerKey, staticKeys } from '../keys/key-tables.ts'
import type { ConfigError } from './config-error.ts'
import { type ConfigSources, gatherValues } from './given-values.ts'
import { weakProtocolWarnings } from './listener-protocols.ts'
import { loadStaticConfig } from './load-static-config.ts'
import { readValues } from './read-values.ts'
import { selectorWarnings } from './replica-selector.ts'
import type { ConfigWarning } from './static-config.ts'

export interface ReportedValue {
  readonly key: string
  /** Null for secrets. */
  readonly value: string | null
  /** `server.properties`, `environment variable KAFKA_X`, `-o`; null for the key's default. */
  readonly source: string | null
  readonly isSecret: boolean
}

/** What a node would start with, and what it would say to it. */
export interface ConfigReport {
  /** Of known keys, with values that a node starts with and does not follow. */
  readonly valueWarnings: readonly ConfigWarning[]
  /** Known keys that were given, and the defaults of the others that count here, by name. */
  readonly values: readonly ReportedValue[]
  /** With any of them no node starts. */
  readonly errors: readonly ConfigError[]
  /** One for each key that nobody knows. */
  readonly warnings: readonly ConfigWarning[]
  /** Known keys that were given and have no effect here. */
  readonly unusedKeys: readonly string[]
}

/** As `loadStaticConfig`, with all that can be told also of what starts no node. */
export function reportConfig(sources: ConfigSources): ConfigReport {
  const { values: given, warnings: ofSources } = gatherValues(sources)
  const { warnings, unusedKeys } = readValues(given)
  const loaded = loadStaticConfig(sources)
  const unknown = new Set(warnings.map(({ key }) => key))
  const reported: ReportedValue[] = []
  for (const [key, { value, source }] of given) {
    // The older name of node.id, which stands in for it.
    const isStandIn = key === 'broker.id' && given.get('node.id') === given.get(key)
    if (unknown.has(key) || isStandIn) continue
    // A provider's parameter may be its own login.
    const isSecret = findBrokerKey(key)?.type === 'password' || key.includes('.param.')
    reported.push({ key, value: isSecret ? null : value, source, isSecret })
  }
  for (const { name: key, about, defaultText: value } of staticKeys.values()) {
    if (about === null || value === null || given.has(key)) continue
    reported.push({ key, value, source: null, isSecret: false })
  }
  return {
    values: reported.sort((one, other) => (one.key < other.key ? -1 : 1)),
    errors: loaded.ok ? [] : loaded.failure,
    warnings: [...ofSources.filter((it) => it.isTrailingComment !== true), ...warnings],
    valueWarnings: [
      ...ofSources.filter((it) => it.isTrailingComment === true && loaded.ok),
      ...selectorWarnings(given),
      ...(loaded.ok ? weakProtocolWarnings(loaded.value, given) : []),
    ],
    unusedKeys,
  }
}
