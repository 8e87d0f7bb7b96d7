import type { TopicPartition } from '@samsa/base'
import type { Outcome, PartitionDescription, Reassignment, TopicDescription } from '@samsa/client'

/**
 * How long the executor waits for a broker's metadata to catch up with the controller. After that, it treats an
 * unexpected state, such as a different replica list, as real instead of stale.
 */
export const METADATA_LAG_MS_MAX = 10_000

/** Where a broker stores a partition. */
export interface ReplicaLocation extends TopicPartition {
  readonly path?: string
  readonly sizeBytes?: number
  /** The future replica, which a broker writes while it moves a partition between its log directories. */
  readonly future?: { readonly path: string; readonly sizeBytes: number }
}

export interface BrokerDirectories {
  /** Whether each log directory is online, by path. */
  readonly paths: ReadonlyMap<string, boolean>
  /** The log directory and size of the broker's replicas, by partition name. */
  readonly replicas: ReadonlyMap<string, ReplicaLocation>
}

/** The part of the cluster's state that the executor reads in one poll to decide how each move continues. */
export interface Observation {
  readonly online: ReadonlySet<number>
  /** All reassignments in progress, by partition name. They come from the controller, so they are never stale. */
  readonly reassignments: ReadonlyMap<string, Reassignment>
  /** Topic descriptions by name. They come from one broker's metadata, which may lag behind the controller's. */
  readonly topics: Map<string, Outcome<TopicDescription>>
  /** Each topic's `min.insync.replicas`. It is read only if needed, and undefined if the client may not read it. */
  readonly minIsr: Map<string, number | undefined>
  /** The DescribeLogDirs results by broker ID. A broker that is offline or slow to respond is missing. */
  readonly directories: Map<number, Outcome<BrokerDirectories>>
}

export function partitionOf(
  { topics }: Pick<Observation, 'topics'>,
  { topic, partition }: TopicPartition,
): PartitionDescription | undefined {
  const outcome = topics.get(topic)
  return outcome?.ok ? outcome.value.partitions[partition] : undefined
}

export function locationOf(
  { directories }: Pick<Observation, 'directories'>,
  brokerId: number,
  partitionName: string,
): ReplicaLocation | undefined {
  const outcome = directories.get(brokerId)
  return outcome?.ok ? outcome.value.replicas.get(partitionName) : undefined
}
