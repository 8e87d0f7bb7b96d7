import type { ConfigValue } from '../values/config-value.ts'
import { ConfigError } from './config-error.ts'

const KEY = 'replica.selector.class'
const RACK_AWARE = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
const LEADER = 'org.apache.kafka.common.replica.LeaderSelector'

/** Whether leaders send consumers to a replica in their rack (KIP-392). */
export function selectsByRack(parsed: ReadonlyMap<string, ConfigValue>): boolean {
  return parsed.get(KEY)?.text === RACK_AWARE
}

export function unsupportedSelector(parsed: ReadonlyMap<string, ConfigValue>): ConfigError[] {
  const name = parsed.get(KEY)?.text ?? ''
  if (name === '' || name === RACK_AWARE || name === LEADER) return []
  const message = `${KEY}=${name}: no Java classes are loaded here. For reading in a consumer's rack set it to ${RACK_AWARE}.`
  return [new ConfigError('CONFIG_UNSUPPORTED', KEY, message)]
}
