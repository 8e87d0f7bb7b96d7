import {
  brokerValue,
  checkCopyLag,
  checkLocalRetention,
  type ConfigLayers,
  type ConfigValue,
  inheritedValue,
  parseValue,
  TIERING_KEY,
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

function checkCopyDisabled(valueOf: ValueOf): string | undefined {
  if (valueOf('remote.log.copy.disable')?.flag !== true) return undefined
  const total = ['retention.bytes', 'retention.ms'].find(
    (name) => ![-2, valueOf(name)?.number].includes(valueOf(`local.${name}`)?.number),
  )
  if (total === undefined) return undefined
  return (
    `When \`remote.log.copy.disable\` is set to true, the \`local.${total}\` and \`${total}\` must be set to the ` +
    'identical value because there will be no more logs copied to the remote storage.'
  )
}

function checkTieredTopic(valueOf: ValueOf, layers: ConfigLayers): string | undefined {
  if (brokerValue(layers, TIERING_KEY)?.flag !== true)
    return 'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.'
  if (valueOf('cleanup.policy')?.list.includes('compact') === true)
    return 'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.'
  return (
    checkLocalRetention('', 'bytes', valueOf) ??
    checkLocalRetention('', 'ms', valueOf) ??
    checkCopyLag('', valueOf) ??
    checkCopyDisabled(valueOf)
  )
}

function checkRemoteStorage(
  valueOf: ValueOf,
  layers: ConfigLayers,
  existing: ReadonlyMap<string, string>,
): string | null {
  if (valueOf('remote.storage.enable')?.flag === true)
    return checkTieredTopic(valueOf, layers) ?? null
  const wasEnabled = existing.get('remote.storage.enable')?.trim().toLowerCase() === 'true'
  if (!wasEnabled || valueOf('remote.log.delete.on.disable')?.flag === true) return null
  return (
    'It is invalid to disable remote storage without deleting remote data. ' +
    'If you want to keep the remote data and turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. ' +
    'If you want to disable remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.'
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
  const problem = checkCompactionLag(valueOf) ?? checkRemoteStorage(valueOf, layers, existing)
  return problem === null ? null : invalidConfig(problem)
}
