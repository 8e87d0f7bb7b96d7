import type { Acl, ConfigEntry } from '@samsa/client'
import type { ConfigOf } from '@samsa/connect/api'
import { compilePatterns, compileTopicFilter, type NameFilter } from '../flow/filters.ts'
import { ReplicationPolicy } from '../flow/replication-policy.ts'
import type { sourceKeys } from './keys.table.ts'

export type SourceConfig = ConfigOf<typeof sourceKeys>

export interface ConfigDifference {
  readonly set: Readonly<Record<string, string>>
  readonly remove: readonly string[]
}

/** Decides which topics, configs and ACLs go to the target, by Apache's rules. */
export class SourceRules {
  readonly #config: SourceConfig
  readonly #policy: ReplicationPolicy
  readonly #isWanted: NameFilter
  readonly #isExcludedConfig: NameFilter

  /** Throws `ConfigError`. */
  constructor(config: SourceConfig) {
    const key = 'config.properties.exclude'
    this.#config = config
    this.#policy = new ReplicationPolicy(config)
    this.#isWanted = compileTopicFilter(config)
    this.#isExcludedConfig = compilePatterns(key, config[key])
  }

  copiesTopic(topic: string): boolean {
    const [config, policy] = [this.#config, this.#policy]
    const isHeartbeats = config['heartbeats.replication.enabled'] && policy.isHeartbeatsTopic(topic)
    return (
      (isHeartbeats || this.#isWanted(topic)) &&
      !policy.isInternalTopic(topic) &&
      !policy.cameFrom(topic, config['target.cluster.alias'])
    )
  }

  /** Returns the changes that a remote topic needs. Without `remote`, it assumes that every config differs. */
  compareConfigs(
    source: readonly ConfigEntry[],
    remote?: readonly ConfigEntry[],
  ): ConfigDifference {
    const overrides = remote?.filter((entry) => entry.source === 'DYNAMIC_TOPIC_CONFIG')
    const current = overrides && new Map(overrides.map(({ name, value }) => [name, value]))
    const set: Record<string, string> = {}
    const remove: string[] = []
    for (const { isReadOnly, isSensitive, name, source: origin, value } of source) {
      if (isReadOnly || isSensitive || origin === 'STATIC_BROKER_CONFIG') continue
      if (this.#isExcludedConfig(name)) continue
      if (origin === 'DEFAULT_CONFIG' && this.#config['use.defaults.from'] === 'target') {
        if (current?.has(name) !== false) remove.push(name)
      } else if (value !== null && current?.get(name) !== value) set[name] = value
    }
    return { set, remove }
  }

  /** Only the mirror should write to a remote topic, so no ACL that allows Write is copied. */
  remoteAclOf(acl: Acl): Acl | undefined {
    const { operation, patternType, permission, resourceName, resourceType } = acl
    if (resourceType !== 'topic' || patternType !== 'literal') return undefined
    if (!this.copiesTopic(resourceName)) return undefined
    if (permission === 'allow' && operation === 'write') return undefined
    return {
      ...acl,
      resourceName: this.#policy.remoteTopic(resourceName),
      operation: permission === 'allow' && operation === 'all' ? 'read' : operation,
    }
  }
}
