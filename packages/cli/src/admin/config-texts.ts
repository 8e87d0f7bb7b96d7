import { mayContainSecret } from '../frame/secrets.ts'
import { UsageError } from '../frame/usage-error.ts'

/**
 * Parses `key=value` arguments. As in Kafka's tools, one argument may set several keys (`a=1,b=2`) and a value may
 * be in brackets. A comma that is not followed by a key is part of the value: `cleanup.policy=compact,delete`.
 */
export function parseConfigs(
  texts: readonly string[],
  label: string,
): Readonly<Record<string, string>> {
  const configs: Record<string, string> = {}
  for (const text of texts.flatMap(splitSettings)) {
    const [, key, value = ''] = /^\s*([\w.-]+)\s*=(.*)$/s.exec(text) ?? []
    if (key === undefined) {
      const got = mayContainSecret(texts) ? 'in one argument: put it in quotes' : `got "${text}"`
      throw new UsageError(`${label} expects KEY=VALUE, ${got}.`)
    }
    configs[key] = value.replace(/^\[(.*)\]$/s, '$1')
  }
  return configs
}

/**
 * Splits at commas between settings, but not inside brackets or double quotes, where a password may contain
 * anything.
 */
function splitSettings(text: string): string[] {
  const tokens = /"(?:[^"\\]|\\.)*"|=\[.*?\](?=,|$)|,(?=\s*[\w.-]+=)/gs
  const commas = [...text.matchAll(tokens)]
    .filter(([token]) => token === ',')
    .map(({ index }) => index)
  return [-1, ...commas].map((comma, at) => text.slice(comma + 1, commas[at]))
}

/**
 * Parses a replica assignment as Kafka's tools do: `1:2,2:3` lists the brokers of the first and the second
 * partition.
 */
export function parseReplicaAssignment(
  text: string,
  label: string,
): readonly (readonly number[])[] {
  if (!/^\d+(:\d+)*(,\d+(:\d+)*)*$/.test(text)) {
    const wanted = 'the brokers of each partition, such as 1:2,2:3'
    throw new UsageError(`${label} expects ${wanted}, got "${text}".`)
  }
  return text.split(',').map((partition) => partition.split(':').map(Number))
}

/** Formats config changes as `retention.ms=1, cleanup.policy unset`. Returns an empty string if there are none. */
export function formatConfigChanges(
  set: Readonly<Record<string, string>>,
  removed: readonly string[],
): string {
  return [
    ...Object.entries(set).map(([key, value]) => `${key}=${value}`),
    ...removed.map((key) => `${key} unset`),
  ].join(', ')
}
