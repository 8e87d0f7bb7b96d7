/** The topic configs that decide which records a topic keeps and accepts. */
import type { ConfigEntry } from '@samsa/client'

/** A topic's effective configs, wherever they are set. */
export type ConfigValues = ReadonlyMap<string, string>

interface DataConfig {
  /** The cleanup policy without which the config has no effect. */
  readonly policy?: 'delete' | 'compact'
  /** Warning text for a topic config that is stricter on the target, like "deletes records that the source keeps". */
  readonly effect: string
}

const DELETES = 'deletes records that the source keeps'
const REJECTS = 'rejects records that the source accepts'
const LONG_MAX = '9223372036854775807'
export const RECORD_AGE_KEY = 'message.timestamp.before.max.ms'

export const dataConfigs: ReadonlyMap<string, DataConfig> = new Map<string, DataConfig>([
  ['cleanup.policy', { effect: DELETES }],
  ['retention.ms', { policy: 'delete', effect: DELETES }],
  ['retention.bytes', { policy: 'delete', effect: DELETES }],
  ['delete.retention.ms', { policy: 'compact', effect: DELETES }],
  ['min.compaction.lag.ms', { policy: 'compact', effect: DELETES }],
  ['max.message.bytes', { effect: REJECTS }],
  [RECORD_AGE_KEY, { effect: REJECTS }],
  ['message.timestamp.after.max.ms', { effect: REJECTS }],
])

export function toConfigValues(entries: readonly ConfigEntry[]): ConfigValues {
  return new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
}

/** Returns a topic's values of the configs that decide which records it keeps and accepts. */
export function selectDataConfigs(source: ConfigValues): Map<string, string> {
  // Before Kafka 3.6, `message.timestamp.difference.max.ms` limited both past and future timestamps.
  const difference = source.get('message.timestamp.difference.max.ms')
  const values = new Map<string, string>()
  for (const name of dataConfigs.keys()) {
    const value =
      source.get(name) ?? (name.startsWith('message.timestamp.') ? difference : undefined)
    if (value !== undefined) values.set(name, value)
  }
  return values
}

/**
 * Returns the configs that a remote topic needs to keep and accept all of its source's records. They are the source's
 * values, except that `message.timestamp.before.max.ms` is unlimited, because records are older when copied.
 */
export function findRequiredConfigs(source: ConfigValues): ConfigValues {
  return selectDataConfigs(source).set(RECORD_AGE_KEY, LONG_MAX)
}

export function listPolicies(configs: ConfigValues): readonly string[] {
  return splitPolicies(configs.get('cleanup.policy') ?? 'delete')
}

/** Whether a topic keeps or accepts fewer records if a config is `value` instead of `required`. */
export function isStricter(
  name: string,
  value: string,
  required: string,
  policies: readonly string[],
): boolean {
  const { policy } = dataConfigs.get(name)!
  if (policy !== undefined && !policies.includes(policy)) return false
  if (name === 'cleanup.policy')
    return splitPolicies(value).some((each) => !splitPolicies(required).includes(each))
  return parseLimit(value) < parseLimit(required)
}

/** Parses a limit such as `retention.ms`. A negative value or Java's `Long.MAX_VALUE` means unlimited. */
export function parseLimit(text: string = '-1'): number {
  const limit = Number(text)
  return limit < 0 || limit >= Number(LONG_MAX) ? Infinity : limit
}

/** Returns a warning for each config with which a remote topic keeps or accepts fewer records than its source. */
export function describeStricterConfigs(
  remoteTopic: string,
  source: ConfigValues,
  remote: ConfigValues,
): string[] {
  const current = selectDataConfigs(remote)
  const findStricter = (policies: readonly string[]): [string, string][] =>
    [...selectDataConfigs(source)].filter(([name, required]) =>
      isStricter(name, current.get(name) ?? required, required, policies),
    )
  // The warning advises raising limits such as `retention.ms` before changing `cleanup.policy`. In the other order, the
  // new policy could delete records under the old limits.
  const limits = findStricter(listPolicies(source))
    .filter(([name]) => dataConfigs.get(name)!.policy !== undefined)
    .map((limit) => limit.join('='))
  const sentences = findStricter(listPolicies(remote)).map(([name, required]) => {
    const steps = [...(name === 'cleanup.policy' ? limits : []), `${name}=${required}`]
    return `${remoteTopic} has ${name}=${current.get(name)} on the target, so it ${dataConfigs.get(name)!.effect}. Set ${steps.join(', then ')} there.`
  })
  const key = 'message.timestamp.type'
  if (source.get(key) === 'CreateTime' && remote.get(key) === 'LogAppendTime')
    sentences.push(
      `${remoteTopic} has ${key}=LogAppendTime on the target, so it replaces the timestamps that the source keeps. Set ${key}=CreateTime there; records that are already copied keep their new timestamps.`,
    )
  return sentences
}

function splitPolicies(text: string): readonly string[] {
  return text.split(',').flatMap((each) => each.trim() || [])
}
