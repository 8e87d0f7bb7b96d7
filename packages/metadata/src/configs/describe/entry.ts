import {
  describeConfigsResponseResultConfig,
  describeConfigsResponseResultConfigSynonym,
  type DescribeConfigsResponseResultConfig,
  type DescribeConfigsResponseResultConfigSynonym,
} from '@samsa/protocol'
import {
  type ConfigKey,
  configSource,
  configTypeCode,
  meaningOf,
  type SetValue,
} from '@samsa/config'

/** Options that select what a DescribeConfigs response includes. */
export interface DescribeOptions {
  /** The requested config names; null for all. */
  readonly keys: readonly string[] | null
  readonly includeSynonyms: boolean
  readonly includeDocumentation: boolean
}

export interface DescribedConfig {
  readonly name: string
  /** The config's definition; undefined for an unknown config, whose value is then treated as sensitive. */
  readonly key: ConfigKey | undefined
  readonly value: string | null
  readonly isReadOnly: boolean
  /** The config's values from all sources, highest priority first. */
  readonly values: readonly SetValue[]
}

const NOT_USED = 'Samsa accepts this config but does not use it.'
const UNKNOWN_TYPE = 0

function documentationOf(key: ConfigKey | undefined): string | null {
  if (key === undefined) return null
  return key.about ?? `${meaningOf(key)} ${NOT_USED}`.trimStart()
}

function synonymsOf(
  values: readonly SetValue[],
  isSensitive: boolean,
): DescribeConfigsResponseResultConfigSynonym[] {
  return values.map(({ name, text, source }) =>
    describeConfigsResponseResultConfigSynonym({ name, value: isSensitive ? null : text, source }),
  )
}

/** Builds one DescribeConfigs entry (KIP-133, KIP-226, KIP-569). */
export function describeEntry(
  { name, key, value, isReadOnly, values }: DescribedConfig,
  options: DescribeOptions,
): DescribeConfigsResponseResultConfig {
  const isSensitive = key?.isSensitive ?? true
  return describeConfigsResponseResultConfig({
    name,
    value: isSensitive ? null : value,
    readOnly: isReadOnly,
    configSource: values[0]?.source ?? configSource.default,
    isSensitive,
    synonyms: options.includeSynonyms ? synonymsOf(values, isSensitive) : [],
    configType: key === undefined ? UNKNOWN_TYPE : configTypeCode[key.type],
    documentation: options.includeDocumentation ? documentationOf(key) : null,
  })
}

/** Returns the sorted config names that match the request's key filter. */
export function selectNames(names: Iterable<string>, keys: readonly string[] | null): string[] {
  const requested = keys === null || keys.length === 0 ? null : new Set(keys)
  const chosen = new Set<string>()
  for (const name of names) if (requested === null || requested.has(name)) chosen.add(name)
  return [...chosen].sort()
}
