import { readResyncMs, type EnvironmentReader } from './settings.ts'

export interface TopicOperatorSettings {
  readonly namespace: string
  readonly labels: string | undefined
  readonly resyncMs: number
  readonly usesFinalizers: boolean
  readonly alterableConfigs: 'all' | readonly string[]
  readonly changesReplicas: boolean
}

/** Reads the settings from the environment variables of Strimzi's Topic Operator. Throws `SettingsError`. */
export function readTopicSettings(
  variables: EnvironmentReader,
  home: string,
): TopicOperatorSettings {
  return {
    namespace: variables.namespace('STRIMZI_NAMESPACE') ?? home,
    labels: variables.selector('STRIMZI_RESOURCE_LABELS'),
    resyncMs: readResyncMs(variables),
    usesFinalizers: variables.flag('STRIMZI_USE_FINALIZERS', true),
    alterableConfigs: alterableOf(variables.list('STRIMZI_ALTERABLE_TOPIC_CONFIG')),
    changesReplicas: variables.flag('STRIMZI_CRUISE_CONTROL_ENABLED', false),
  }
}

function alterableOf(keys: readonly string[]): 'all' | readonly string[] {
  const word = keys.join().toUpperCase()
  if (word === '' || word === 'ALL') return 'all'
  return word === 'NONE' ? [] : keys
}
