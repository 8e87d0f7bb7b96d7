import type { TopicPartition } from '@samsa/base'
import { listOffsetsForAdmin, type OffsetAt } from '../admin/offsets.ts'
import { valueOf } from '../admin/outcome.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { IsolationLevel } from './options.ts'

export const LATEST: OffsetAt = 'latest'
export const EARLIEST: OffsetAt = 'earliest'

/**
 * Looks up one offset (earliest, latest or by timestamp) in each partition; -1 if no record is at or after the
 * timestamp. Rejects with the first error, and at once if a topic is being restored, which outlasts any timeout.
 */
export async function offsetsFor(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  at: OffsetAt,
  isolationLevel?: IsolationLevel,
): Promise<readonly number[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
  return (await listOffsetsForAdmin(cluster, queries, isolationLevel)).map(
    (it) => valueOf(it).offset,
  )
}

export async function offsetFor(
  cluster: Cluster,
  partition: TopicPartition,
  at: OffsetAt,
  isolationLevel?: IsolationLevel,
): Promise<number> {
  return (await offsetsFor(cluster, [partition], at, isolationLevel))[0]!
}
