/** The throttles of kafka-reassign-partitions (KIP-73). */
import { partitionNameOf, type TopicPartition } from '@samsa/base'
import {
  type Admin,
  type ConfigChange,
  type PartitionAssignment,
  type Reassignment,
  valueOf,
} from '@samsa/client'
import {
  DIRECTORY_RATE,
  FOLLOWER_RATE,
  LEADER_RATE,
  THROTTLE_RATES,
  THROTTLED_FOLLOWERS,
  THROTTLED_LEADERS,
} from '@samsa/client/checks'
import { toBrokerSet } from '../partition-lists.ts'
import type { ToolContext } from '../tool.ts'
import { type Plan, pluralSuffix, topicsOf } from './reassign-plan.ts'

/** The brokers from which a partition is copied, and those to which it is copied. */
interface Transfer extends TopicPartition {
  readonly sources: readonly number[]
  readonly destinations: readonly number[]
}

async function alter(admin: Admin, changes: readonly ConfigChange[]): Promise<void> {
  for (const outcome of await admin.alterConfigs(changes)) valueOf(outcome)
}

function forBrokers(
  ids: readonly number[],
  change: Pick<ConfigChange, 'set' | 'remove'>,
): readonly ConfigChange[] {
  return [...new Set(ids)].map((id) => ({ type: 'broker', name: `${id}`, ...change }))
}

/** Lists the transfers of the plan and of the reassignments in progress, which get the new throttle too. */
export function listTransfers(
  targets: readonly PartitionAssignment[],
  current: readonly PartitionAssignment[],
  active: readonly Reassignment[],
): readonly Transfer[] {
  const transfers = new Map<string, Transfer>()
  for (const { topic, partition, replicas, addingReplicas: destinations } of active) {
    const sources = replicas.filter((id) => !destinations.includes(id))
    const transfer = { topic, partition, sources, destinations }
    transfers.set(partitionNameOf(transfer), transfer)
  }
  const replicasByName = new Map(current.map((it) => [partitionNameOf(it), it.replicas]))
  for (const { topic, partition, replicas } of targets) {
    const name = partitionNameOf({ topic, partition })
    const sources = transfers.get(name)?.sources ?? replicasByName.get(name)!
    const destinations = replicas.filter((id) => !sources.includes(id))
    transfers.set(name, { topic, partition, sources, destinations })
  }
  return [...transfers.values()]
}

export async function throttleTransfers(
  admin: Admin,
  transfers: readonly Transfer[],
  bytesPerSecond: bigint,
): Promise<void> {
  const ofTopics = [...Map.groupBy(transfers, ({ topic }) => topic)].map(([name, ofTopic]) => {
    const list = (side: 'sources' | 'destinations'): string =>
      ofTopic
        .flatMap((transfer) => transfer[side].map((id) => `${transfer.partition}:${id}`))
        .sort()
        .join(',')
    const set = {
      [THROTTLED_LEADERS]: list('sources'),
      [THROTTLED_FOLLOWERS]: list('destinations'),
    }
    return { type: 'topic', name, set } as const
  })
  await alter(admin, ofTopics)
  const ids = transfers.flatMap(({ sources, destinations }) => [...sources, ...destinations])
  const rate = `${bytesPerSecond}`
  await alter(admin, forBrokers(ids, { set: { [LEADER_RATE]: rate, [FOLLOWER_RATE]: rate } }))
}

export async function throttleDirectoryMoves(
  admin: Admin,
  { moves }: Plan,
  bytesPerSecond: bigint,
): Promise<void> {
  const ids = moves.map(({ brokerId }) => brokerId)
  await alter(admin, forBrokers(ids, { set: { [DIRECTORY_RATE]: `${bytesPerSecond}` } }))
}

/** Removes the throttles of the plan's topics and of all brokers, because the plan does not name the sources. */
export async function clearThrottles(
  { args, print, warn }: ToolContext,
  admin: Admin,
  { assignments }: Plan,
): Promise<void> {
  const isAtController = args.has('bootstrap-controller')
  if (isAtController) {
    warn(
      'WARN A controller cannot list the brokers, so those that are not in the plan stay throttled. Run --verify with --bootstrap-server to clear them.',
    )
  }
  const brokers = isAtController ? [] : (await admin.describeCluster()).brokers
  const ids = toBrokerSet([
    ...brokers.map(({ nodeId }) => nodeId),
    ...assignments.flatMap(({ replicas }) => replicas),
  ])
  print(`Clearing broker-level throttles on broker${pluralSuffix(ids)} ${ids.join(',')}`)
  await alter(admin, forBrokers(ids, { remove: THROTTLE_RATES }))
  const topics = topicsOf(assignments)
  print(`Clearing topic-level throttles on topic${pluralSuffix(topics)} ${topics.join(',')}`)
  await alter(
    admin,
    topics.map((name) => ({
      type: 'topic',
      name,
      remove: [THROTTLED_LEADERS, THROTTLED_FOLLOWERS],
    })),
  )
}
