import type { MetadataResponseTopic } from '@samsa/protocol'
import type { KnownPartition, KnownTopic } from '../cluster/cluster-metadata.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { fetchMetadata } from './metadata.ts'
import { toOutcome } from './response-parts.ts'
import type { Outcomes } from './outcome.ts'

export interface PartitionDescription extends KnownPartition {
  /** Replicas whose broker or log directory is offline. */
  readonly offlineReplicas: readonly number[]
  /** The eligible leader replicas (ELR). Only `describeTopicPartitions` reports them and the last known ELR. */
  readonly eligibleLeaderReplicas?: readonly number[]
  readonly lastKnownElr?: readonly number[]
}

export interface TopicDescription extends KnownTopic {
  /** True for internal topics such as `__consumer_offsets`. */
  readonly isInternal: boolean
  readonly partitions: readonly PartitionDescription[]
}

/** Lists all topics that this client may describe, sorted by name. */
export function listTopics(cluster: Cluster): Promise<readonly TopicDescription[]> {
  return withRetries('Metadata for all topics', cluster.settings, async () => {
    const { topics } = await fetchMetadata(cluster, 'all')
    return topics.map(topicDescriptionOf).sort((one, other) => (one.name < other.name ? -1 : 1))
  })
}

/** Fetches fresh metadata for a topic until the topic exists and all its partitions have a leader. */
export async function waitForLeaders(cluster: Cluster, name: string): Promise<KnownTopic> {
  await cluster.topic(name)
  return withRetries(`Metadata for ${name}`, cluster.settings, async () => {
    await cluster.refresh()
    const topic = await cluster.topic(name)
    if (topic.partitions.every(({ leaderId }) => leaderId >= 0)) return topic
    throw new ClientError('CLIENT_TIMED_OUT', `topic ${name} has a partition without a leader.`)
  })
}

/** Describes the named topics. An unknown topic fails immediately, without retries. */
export function describeTopics(
  cluster: Cluster,
  names: readonly string[],
): Promise<Outcomes<TopicDescription>> {
  return withRetries('Metadata', cluster.settings, async () => {
    const { topics } = await fetchMetadata(cluster, names)
    return new Map(
      topics.map((topic) => {
        const name = topic.name ?? ''
        return [name, toOutcome(`Metadata for ${name}`, topic, () => topicDescriptionOf(topic))]
      }),
    )
  })
}

export function topicDescriptionOf(topic: MetadataResponseTopic): TopicDescription {
  const partitions = topic.partitions.map((state) => ({
    partition: state.partitionIndex,
    leaderId: state.leaderId,
    leaderEpoch: state.leaderEpoch,
    replicas: state.replicaNodes,
    inSyncReplicas: state.isrNodes,
    offlineReplicas: state.offlineReplicas,
  }))
  return {
    name: topic.name ?? '',
    topicId: topic.topicId,
    isInternal: topic.isInternal,
    partitions: partitions.sort((one, other) => one.partition - other.partition),
  }
}
