import { failure, type Result, type TopicPartition } from '@samsa/base'
import { type PartitionDescription, type QuorumDescription, valueOf } from '@samsa/client'
import type { QueryCluster, BrokerPod, QueryFailure } from './query-cluster.ts'
import type { ClusterAdmin } from './cluster-pass.ts'

export interface PartitionHealth extends PartitionDescription, TopicPartition {
  /** `min.insync.replicas` of the partition's topic. */
  readonly inSyncMin: number
}

/** The state of a cluster's quorum, brokers and partitions, as reported by the cluster. */
export interface ClusterHealth {
  readonly quorum: QuorumDescription
  readonly unfenced: ReadonlySet<number>
  readonly partitions: readonly PartitionHealth[]
}

const IN_SYNC_MIN = 'min.insync.replicas'

/**
 * Fetches the cluster's health. A broker's copy of the metadata may be stale, so this first gets the metadata high
 * watermark from the KRaft quorum, then queries the first of the given brokers that has reached it.
 */
export async function fetchHealth(
  queryCluster: QueryCluster,
  brokers: readonly BrokerPod[],
): Promise<Result<ClusterHealth, QueryFailure>> {
  const response = await queryCluster(brokers, (admin) => admin.describeQuorum())
  if (!response.ok) return response
  const quorum = response.value
  const current = [...quorum.voters, ...quorum.observers].filter(
    ({ logEndOffset }) => quorum.highWatermark >= 0 && logEndOffset >= quorum.highWatermark,
  )
  const caughtUpBrokers = brokers.filter(({ id }) =>
    current.some(({ replicaId }) => replicaId === id),
  )
  if (caughtUpBrokers.length === 0)
    return failure({ message: 'No broker has caught up with the metadata log yet.' })
  return queryCluster(caughtUpBrokers, async (admin) => {
    const { brokers: listed } = await admin.describeCluster()
    const unfenced = new Set(listed.map(({ nodeId }) => nodeId))
    return { quorum, unfenced, partitions: await partitionsOf(admin) }
  })
}

/** Returns the IDs of the brokers that host replicas. */
export function brokersWithReplicas({ partitions }: ClusterHealth): ReadonlySet<number> {
  return new Set(partitions.flatMap(({ replicas }) => replicas))
}

async function partitionsOf(admin: ClusterAdmin): Promise<PartitionHealth[]> {
  const topics = await admin.listTopics()
  const configs = await admin.describeConfigs(
    topics.map(({ name }) => ({ type: 'topic', name, keys: [IN_SYNC_MIN] })),
  )
  return topics.flatMap(({ name: topic, partitions }, at) => {
    const inSyncMin = Number(valueOf(configs[at]!)[0]?.value ?? 1)
    return partitions.map((partition) => ({ ...partition, topic, inSyncMin }))
  })
}
