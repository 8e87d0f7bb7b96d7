import { clientMetricsKeys, groupKeys, topicKeys } from '../keys/key-tables.ts'
import { resourceType, type StoredConfigs } from './config-source.ts'

const keysByType: ReadonlyMap<number, ReadonlyMap<string, unknown>> = new Map<
  number,
  ReadonlyMap<string, unknown>
>([
  [resourceType.topic, topicKeys],
  [resourceType.clientMetrics, clientMetricsKeys],
  [resourceType.group, groupKeys],
])

/**
 * The configs set directly on a topic, group or client metrics subscription. Keys from other Kafka releases, such
 * as `message.format.version`, stay in the metadata but are omitted here.
 */
export function ownConfigs(
  configs: StoredConfigs,
  type: number,
  name: string,
): ReadonlyMap<string, string> {
  const stored = configs.of(type, name)
  const keys = keysByType.get(type)
  const isKnown = (key: string): boolean => keys === undefined || keys.has(key)
  if ([...stored.keys()].every(isKnown)) return stored
  return new Map([...stored].filter(([key]) => isKnown(key)))
}
