import { mayContainSecret } from '../frame/secrets.ts'
import { UsageError } from '../frame/usage-error.ts'

/**
 * `key=value` of each text. As in Kafka's tools one text may set several (`a=1,b=2`), and a value may stand in
 * brackets; a comma without a key behind it belongs to the value: `cleanup.policy=compact,delete`.
 */
export function configsOf(
  texts: readonly string[],
  label: string,
): Readonly<Record<string, string>> {
  const configs: Record<string, string> = {}
  for (const text of texts.flatMap(splitSettings)) {
    const [, key, value = ''] = /^\s*([\w.-]+)\s*=(.*)$/s.exec(text) ?? []
    if (key === undefined) {
      const got = mayContainSecret(texts) ? 'in one argument: put it in quotes' : `got "${text}"`
      throw new UsageError(`${label} wants KEY=VALUE, ${got}.`)
    }
    configs[key] = value.replace(/^\[(.*)\]$/s, '$1')
  }
  return configs
}

/** Not within brackets or double quotes, where a password may contain anything. */
function splitSettings(text: string): string[] {
  const tokens = /"(?:[^"\\]|\\.)*"|=\[.*?\](?=,|$)|,(?=\s*[\w.-]+=)/gs
  const commas = [...text.matchAll(tokens)]
    .filter(([token]) => token === ',')
    .map(({ index }) => index)
  return [-1, ...commas].map((comma, at) => text.slice(comma + 1, commas[at]))
}

/** `1:2,2:3`: brokers of the first partition, of the second, …, as in Kafka's tools. */
export function assignmentOf(text: string, label: string): readonly (readonly number[])[] {
  if (!/^\d+(:\d+)*(,\d+(:\d+)*)*$/.test(text)) {
    const wanted = 'brokers of each partition, such as 1:2,2:3'
    throw new UsageError(`${label} wants ${wanted}, got "${text}".`)
  }
  return text.split(',').map((partition) => partition.split(':').map(Number))
}

/** `retention.ms=1, cleanup.policy not set`; empty without changes. */
export function changesText(
  set: Readonly<Record<string, string>>,
  removed: readonly string[],
): string {
  return [
    ...Object.entries(set).map(([key, value]) => `${key}=${value}`),
    ...removed.map((key) => `${key} not set`),
  ].join(', ')
}
