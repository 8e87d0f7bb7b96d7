import {
  type ConfigLayers,
  type ConfigValue,
  inheritedValue,
  parseValue,
  topicKeys,
} from '@samsa/config'
import { invalidConfig } from './errors.ts'
import type { ApiError } from '../../controller/api-error.ts'

/** Looks up a topic's effective config value: its override or the inherited value. */
type ValueOf = (name: string) => ConfigValue | null

function checkCompactionLag(valueOf: ValueOf): string | null {
  const min = valueOf('min.compaction.lag.ms')
  const max = valueOf('max.compaction.lag.ms')
  if (min === null || max === null || min.number <= max.number) return null
  return `conflict topic config setting min.compaction.lag.ms (${min.text}) > max.compaction.lag.ms (${max.text})`
}

/** Samsa has no tiered storage and behaves like a Kafka broker that has it disabled. */
function checkRemoteStorage(
  valueOf: ValueOf,
  existing: ReadonlyMap<string, string>,
): string | null {
  if (valueOf('remote.storage.enable')?.flag === true) {
    return 'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.'
  }
  const wasEnabled = existing.get('remote.storage.enable')?.toLowerCase() === 'true'
  if (!wasEnabled || valueOf('remote.log.delete.on.disable')?.flag === true) return null
  return (
    'It is invalid to disable remote storage without deleting remote data. ' +
    'To keep the remote data read-only, set `remote.storage.enable=true,remote.log.copy.disable=true`. ' +
    'To disable remote storage and delete all remote data, set `remote.storage.enable=false,remote.log.delete.on.disable=true`.'
  )
}

const nothing: ReadonlyMap<string, string> = new Map()

/**
 * Validates a topic's complete set of config overrides against the values it inherits from `layers` and its
 * previous overrides. Returns null if valid, else INVALID_CONFIG with Kafka's message for the first problem.
 */
export function validateTopicConfigs(
  configs: ReadonlyMap<string, string | null>,
  layers: ConfigLayers,
  existing: ReadonlyMap<string, string> = nothing,
): ApiError | null {
  const nulls = [...configs].filter(([, text]) => text === null).map(([name]) => name)
  if (nulls.length > 0) {
    return invalidConfig(`Null value not supported for topic configs: ${nulls.join(',')}`)
  }
  const own = new Map<string, ConfigValue>()
  const unknown = [...configs.keys()].find((name) => !topicKeys.has(name))
  if (unknown !== undefined) return invalidConfig(`Unknown topic config name: ${unknown}`)
  for (const [name, text] of configs) {
    const key = topicKeys.get(name)
    if (key === undefined || text === null) continue
    const parsed = parseValue(key, text)
    if (!parsed.ok) return invalidConfig(parsed.failure)
    own.set(name, parsed.value)
  }
  const valueOf = (name: string): ConfigValue | null => {
    const key = topicKeys.get(name)
    return own.get(name) ?? (key === undefined ? null : inheritedValue(layers, key))
  }
  const problem = checkCompactionLag(valueOf) ?? checkRemoteStorage(valueOf, existing)
  return problem === null ? null : invalidConfig(problem)
}
