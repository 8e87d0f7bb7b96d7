import { partitionName } from '@samsa/base'
import type { LogDirectory } from './log-dirs.ts'
import type { Outcome } from './outcome.ts'
import type { TopicDescription } from './topics.ts'

/** A tiered partition, as its leader reports it. The sizes are null while the leader loads its remote metadata. */
export interface TierUse {
  readonly localStartOffset: number
  /** The segments in remote storage. Those that are also local count here too. */
  readonly remoteBytes: number | null
  /** The closed segments that are not uploaded yet. */
  readonly backlogBytes: number | null
  readonly problems: readonly string[]
}

export type TierSum = Pick<TierUse, 'remoteBytes' | 'backlogBytes'>

/** Returns the tiered partitions by name. DescribeLogDirs must have been called with `includesTruncations`. */
export function findTierUse(
  topics: readonly Pick<TopicDescription, 'name' | 'partitions'>[],
  logDirs: ReadonlyMap<number, Outcome<readonly LogDirectory[]>>,
): ReadonlyMap<string, TierUse> {
  const leaders = new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, leaderId }) => [partitionName(name, partition), leaderId]),
    ),
  )
  const found = new Map<string, TierUse>()
  for (const [nodeId, outcome] of logDirs) {
    const replicas = outcome.ok ? outcome.value.flatMap((directory) => directory.replicas) : []
    for (const { topic, partition, tier } of replicas) {
      const name = partitionName(topic, partition)
      if (tier === undefined || leaders.get(name) !== nodeId) continue
      found.set(name, {
        localStartOffset: tier.localLogStartOffset,
        remoteBytes: tier.remoteBytes < 0 ? null : tier.remoteBytes,
        backlogBytes: tier.backlogBytes < 0 ? null : tier.backlogBytes,
        problems: tier.problems,
      })
    }
  }
  return found
}

/** A sum is null if any of its parts is. */
export function sumTierUse(partitions: readonly TierSum[]): TierSum {
  const sumOf = (field: keyof TierSum): number | null =>
    partitions.some((it) => it[field] === null)
      ? null
      : partitions.reduce((sum, it) => sum + it[field]!, 0)
  return { remoteBytes: sumOf('remoteBytes'), backlogBytes: sumOf('backlogBytes') }
}

/** As in Apache Kafka, Metadata does not mark the topic of the remote segments as internal. */
export function holdsBrokerState({
  isInternal,
  name,
}: Pick<TopicDescription, 'isInternal' | 'name'>): boolean {
  return isInternal || name === '__remote_log_metadata'
}
