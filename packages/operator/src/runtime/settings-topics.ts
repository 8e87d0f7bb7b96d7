import type { Labels } from '../kube/objects.ts'
import { labelsFor } from '../kube/selector.ts'
import { readResyncMs, type EnvironmentReader } from './settings.ts'

export interface TopicOperatorSettings {
  readonly namespace: string
  readonly labels: string | undefined
  readonly resyncMs: number
  readonly usesFinalizers: boolean
  readonly alterableConfigs: 'all' | readonly string[]
  readonly changesReplicas: boolean
  readonly importLabels: Labels | undefined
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
    importLabels: readImportLabels(variables),
  }
}

function readImportLabels(variables: EnvironmentReader): Labels | undefined {
  if (!variables.flag('SAMSA_BIDIRECTIONAL_TOPICS', false)) return undefined
  const when = 'when SAMSA_BIDIRECTIONAL_TOPICS is true'
  if (!variables.flag('STRIMZI_USE_FINALIZERS', true))
    variables.reject('STRIMZI_USE_FINALIZERS', `true ${when}`)
  return (
    labelsFor(variables.selector('STRIMZI_RESOURCE_LABELS') ?? '') ??
    variables.reject('STRIMZI_RESOURCE_LABELS', `labels such as team=data,stage=test ${when}`)
  )
}

function alterableOf(keys: readonly string[]): 'all' | readonly string[] {
  const word = keys.join().toUpperCase()
  if (word === '' || word === 'ALL') return 'all'
  return word === 'NONE' ? [] : keys
}
