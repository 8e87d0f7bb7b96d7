import { type ConfigValue, invalidValue } from '@samsa/base/settings'
import { staticKeys, topicKeys } from '../keys/key-tables.ts'

export const TIERING_KEY = 'remote.log.storage.system.enable'

/** Coordinators and the tier itself read these topics from the local disk, so they are never tiered. */
export const untieredTopics: ReadonlySet<string> = new Set([
  '__cluster_metadata',
  '__consumer_offsets',
  '__remote_log_metadata',
  '__share_group_state',
  '__transaction_state',
])

type ValueOf = (name: string) => ConfigValue | null
/** The broker's keys have the prefix `log.`, and a topic's keys have none. */
type Prefix = 'log.' | ''

/** The value of `local.retention.*` that means the same as `retention.*`. */
export const SAME_AS_TOTAL = -2
const UNITS = ['ms', 'bytes'] as const

function invalid(name: string, { text }: ConfigValue, why: string): string {
  return invalidValue((staticKeys.get(name) ?? topicKeys.get(name))!, text, why)
}

/** Checks that local retention does not exceed total retention. Returns Kafka's message for a problem. */
export function checkLocalRetention(
  prefix: Prefix,
  unit: 'ms' | 'bytes',
  valueOf: ValueOf,
): string | undefined {
  const [local, whole] = [`${prefix}local.retention.${unit}`, `${prefix}retention.${unit}`]
  const [limit, value] = [valueOf(whole), valueOf(local)]
  if (limit === null || value === null) return undefined
  if (limit.number < 0 || value.number === SAME_AS_TOTAL) return undefined
  if (value.number === -1)
    return invalid(local, value, `Value must not be -1 as ${whole} value is set as ${limit.text}.`)
  if (value.number <= limit.number) return undefined
  return invalid(local, value, `Value must not be more than ${whole} property value: ${limit.text}`)
}

/** Checks that a segment is due for remote storage before local retention would delete it (KIP-1241). */
export function checkCopyLag(prefix: Prefix, valueOf: ValueOf): string | undefined {
  // If both are invalid, Apache Kafka reports the size for a topic, and the time for a broker.
  for (const unit of prefix === '' ? UNITS.toReversed() : UNITS) {
    const [name, local] = [`${prefix}remote.copy.lag.${unit}`, `${prefix}local.retention.${unit}`]
    const isTotal = valueOf(local)?.number === SAME_AS_TOTAL
    const [limit, lag] = [valueOf(isTotal ? `${prefix}retention.${unit}` : local), valueOf(name)]
    if (limit === null || lag === null || limit.number < 0 || lag.number <= limit.number) continue
    return invalid(name, lag, `Value must not exceed ${local} (effective value: ${limit.text})`)
  }
  return undefined
}

/** Checks the broker's defaults for tiered topics. */
export function checkTieringDefaults(valueOf: ValueOf): string | undefined {
  return (
    checkLocalRetention('log.', 'ms', valueOf) ??
    checkLocalRetention('log.', 'bytes', valueOf) ??
    checkCopyLag('log.', valueOf)
  )
}
