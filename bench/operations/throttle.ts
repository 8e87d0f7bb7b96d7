import { type ConfigChange, valueOf } from '@samsa/client'
import { NODE_IDS } from '../cluster/clusters.ts'
import { type FilledTopic, reassignFromSource, withFilledTopic } from './reassignment.ts'
import type { OperationsContext } from './operations-context.ts'

const PARTITIONS = 12
const MEGABYTES_PER_SECOND = [5, 50]
const RATE_KEYS = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const REPLICAS_KEYS = [
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
]

/** Measures reassignments with leader and follower throttles, set as `kafka-reassign-partitions --throttle` does. */
export async function measureThrottledReassignment({
  cluster,
  record,
  seconds,
}: OperationsContext): Promise<void> {
  for (const megabytes of MEGABYTES_PER_SECOND) {
    const rate = megabytes * 1e6
    const size = { partitions: PARTITIONS, bytes: rate * seconds }
    const reached = await withFilledTopic(cluster, size, (filled) => measureRate(filled, rate))
    const goal = { of: 'value', min: 90, max: 110 } as const
    record(`throttled to ${megabytes} MB/s: % of that rate`, (100 * reached) / rate, goal)
  }
}

/** Runs a throttled reassignment and returns the achieved rate in bytes per second. */
async function measureRate(filled: FilledTopic, rate: number): Promise<number> {
  const { admin, bytes, topic } = filled
  const alter = async (changes: readonly ConfigChange[]): Promise<void> => {
    for (const change of changes) valueOf((await admin.alterConfigs([change]))[0]!)
  }
  const allSetTo = (keys: readonly string[], value: string) =>
    Object.fromEntries(keys.map((key) => [key, value]))
  const brokers = NODE_IDS.map((id) => ({ type: 'broker', name: String(id) }) as const)
  await alter([
    ...brokers.map((broker) => ({ ...broker, set: allSetTo(RATE_KEYS, String(rate)) })),
    { type: 'topic', name: topic.name, set: allSetTo(REPLICAS_KEYS, '*') },
  ])
  const seconds = await reassignFromSource(filled)
  await alter(brokers.map((broker) => ({ ...broker, remove: RATE_KEYS })))
  return bytes / seconds
}
