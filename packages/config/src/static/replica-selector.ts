import type { ConfigValue } from '../values/config-value.ts'
import type { GivenValue } from './given-values.ts'
import type { ConfigWarning } from './static-config.ts'

const KEY = 'replica.selector.class'
const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
const LEADER = 'org.apache.kafka.common.replica.LeaderSelector'

/** Whether leaders send consumers to a replica in their rack (KIP-392). */
export function selectsByRack(parsed: ReadonlyMap<string, ConfigValue>): boolean {
  return parsed.get(KEY)?.text === RACK_AWARE
}

/** No refusal, as other classes get: files with this key have started nodes before, and leaders serve the same records. */
export function selectorWarnings(given: ReadonlyMap<string, GivenValue>): ConfigWarning[] {
  const { value = '', source = '' } = given.get(KEY) ?? {}
  const name = value.trim()
  if (name === '' || name === RACK_AWARE || name === LEADER) return []
  const message = `${KEY}=${name}: no Java classes are loaded here, so consumers read from leaders. For reading in their rack set it to ${RACK_AWARE}.`
  return [{ key: KEY, source, message }]
}
