import type { DescribeConfigsResponseResultConfig } from '@samsa/protocol'
import {
  clientMetricsKeys,
  type ConfigLayers,
  configSource,
  defaultValue,
  groupKeys,
  inheritedValue,
  parseValue,
  type SetValue,
  type TopicKey,
  valuesOf,
} from '@samsa/config'
import { STREAMS_ASSIGNOR, STREAMS_ASSIGNOR_KEY } from '../streams-assignor.ts'
import { describeEntry, selectNames, type DescribeOptions } from './entry.ts'

/** A resource type, such as group, whose configs can be described even if the named resource does not exist. */
export interface NamedResourceKind {
  /** Kafka's name for the resource type in error messages. */
  readonly noun: string
  readonly keys: ReadonlyMap<string, TopicKey>
  /** The source that DescribeConfigs reports for a value that is set on the resource itself. */
  readonly source: number
  /** Returns the lower-priority values (synonyms) that a config falls back to, highest priority first. */
  others(layers: ConfigLayers, key: TopicKey): readonly SetValue[]
}

/** A group config falls back to the corresponding broker config or to its own default. */
export const groupKind: NamedResourceKind = {
  noun: 'Group',
  keys: groupKeys,
  source: configSource.group,
  others(layers, key) {
    const [broker] = key.fallbacks
    if (broker !== undefined) return valuesOf(layers, broker.name)
    const text = defaultValue(key)?.text
    if (text === undefined) return []
    return [{ name: key.name, text, source: configSource.default, times: 1 }]
  },
}

/** How to describe a client metrics subscription's configs, which inherit no values from broker configs. */
export const clientMetricsKind: NamedResourceKind = {
  noun: 'Client metrics subscription',
  keys: clientMetricsKeys,
  source: configSource.clientMetrics,
  others: () => [],
}

/**
 * Builds the DescribeConfigs entries for a resource from its config overrides. The result includes inherited
 * configs and is sorted by name. As in Kafka, an internal config is included only if it is set. One of Samsa's own is
 * included if it is set or requested by name.
 */
export function describeNamed(
  kind: NamedResourceKind,
  layers: ConfigLayers,
  own: ReadonlyMap<string, string>,
  options: DescribeOptions,
): DescribeConfigsResponseResultConfig[] {
  const { keys, source } = kind
  const hasKeyFilter = options.keys !== null && options.keys.length > 0
  return selectNames(keys.keys(), options.keys).flatMap((name) => {
    const key = keys.get(name)
    if (key === undefined) return []
    const text = own.get(name)
    if (name.startsWith('samsa.') && text === undefined && !hasKeyFilter) return []
    const parsed = text === undefined ? undefined : parseValue(key, text)
    const ownText = parsed?.ok === true ? parsed.value.text : text
    const set = ownText === undefined ? [] : [{ name, text: ownText, source, times: 1 }]
    const values = [...set, ...kind.others(layers, key)]
    if (key.isInternal && values.every((it) => it.source === configSource.default)) return []
    const inherited =
      name === STREAMS_ASSIGNOR_KEY ? STREAMS_ASSIGNOR : inheritedValue(layers, key)?.text
    const value = ownText ?? inherited ?? null
    return describeEntry({ name, key, value, isReadOnly: false, values }, options)
  })
}
