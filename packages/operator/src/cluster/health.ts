import { failure, partitionNameOf, type Result, type TopicPartition } from '@samsa/base'
import { type PartitionDescription, type QuorumDescription, valueOf } from '@samsa/client'
import type { QueryCluster, BrokerPod, QueryFailure } from './query-cluster.ts'
import type { ClusterAdmin } from './cluster-pass.ts'

export interface PartitionHealth extends PartitionDescription, TopicPartition {
  /** `min.insync.replicas` of the partition's topic. */
  readonly inSyncMin: number
  /** The replicas that a reassignment is adding. */
  readonly addingReplicas?: readonly number[] | undefined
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

/** Lists the replicas that belong in the ISR. A replica that a reassignment is still copying may need days to join it. */
export function listExpectedReplicas({
  replicas,
  inSyncReplicas,
  addingReplicas = [],
}: PartitionHealth): number[] {
  return replicas.filter((id) => inSyncReplicas.includes(id) || !addingReplicas.includes(id))
}

async function partitionsOf(admin: ClusterAdmin): Promise<PartitionHealth[]> {
  const topics = await admin.listTopics()
  const configs = await admin.describeConfigs(
    topics.map(({ name }) => ({ type: 'topic', name, keys: [IN_SYNC_MIN] })),
  )
  const moving = new Map(
    (await admin.listPartitionReassignments()).map((it) => [partitionNameOf(it), it]),
  )
  return topics.flatMap(({ name: topic, partitions }, at) => {
    const inSyncMin = Number(valueOf(configs[at]!)[0]?.value ?? 1)
    return partitions.map((partition) => ({
      ...partition,
      topic,
      inSyncMin,
      addingReplicas: moving.get(partitionNameOf({ ...partition, topic }))?.addingReplicas,
    }))
  })
}
