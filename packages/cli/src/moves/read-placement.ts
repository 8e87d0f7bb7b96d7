import { partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin, BrokerDescription, PartitionAssignment } from '@samsa/client'

export interface PlannedReassignment extends PartitionAssignment {
  /** The replicas before the reassignment. */
  readonly from: readonly number[]
}

export const newReplicas = ({ replicas, from }: PlannedReassignment): readonly number[] =>
  replicas.filter((id) => !from.includes(id))

/** The cluster's replica assignments as they will be once the reassignments in progress have finished. */
export interface ClusterPlacement {
  /** All registered brokers, including fenced ones. */
  readonly brokers: readonly BrokerDescription[]
  readonly assignments: readonly PartitionAssignment[]
  readonly inProgress: readonly PlannedReassignment[]
  /** Leader IDs by partition name; -1 if a partition has no leader. */
  readonly leaders: ReadonlyMap<string, number>
}

export async function readPlacement(admin: Admin): Promise<ClusterPlacement> {
  const { brokers } = await admin.describeCluster({ includesFenced: true })
  const inProgress = await listInProgress(admin)
  const moving = new Map(inProgress.map((move) => [partitionNameOf(move), move]))
  const partitions = (await admin.listTopics()).flatMap(({ name, partitions: ofTopic }) =>
    ofTopic.map((partition) => ({ topic: name, ...partition })),
  )
  const assignments = partitions.map((known) => {
    const { topic, partition, replicas } = moving.get(partitionNameOf(known)) ?? known
    return { topic, partition, replicas }
  })
  const leaders = new Map(partitions.map((it) => [partitionNameOf(it), it.leaderId]))
  return { brokers, assignments, inProgress, leaders }
}

export async function listInProgress(admin: Admin): Promise<readonly PlannedReassignment[]> {
  return (await admin.listPartitionReassignments()).map((move) => ({
    topic: move.topic,
    partition: move.partition,
    from: move.replicas.filter((id) => !move.addingReplicas.includes(id)),
    replicas: move.replicas.filter((id) => !move.removingReplicas.includes(id)),
  }))
}

/**
 * Fetches replica sizes from the given brokers and returns a look-up function, which gives 0 if a broker did not
 * respond.
 */
export async function fetchReplicaSizes(
  admin: Admin,
  brokerIds: readonly number[],
  partitions: readonly TopicPartition[],
): Promise<(partition: TopicPartition, brokerId: number) => number> {
  const sizes = new Map<string, number>()
  for (const [brokerId, outcome] of await admin.describeLogDirs({ brokerIds, partitions })) {
    const replicas = outcome.ok ? outcome.value.flatMap((directory) => directory.replicas) : []
    for (const replica of replicas) {
      if (!replica.isFuture) sizes.set(`${brokerId} ${partitionNameOf(replica)}`, replica.sizeBytes)
    }
  }
  return (partition, brokerId) => sizes.get(`${brokerId} ${partitionNameOf(partition)}`) ?? 0
}

export function onlineBrokerIds({ brokers }: ClusterPlacement): readonly number[] {
  return brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId)
}
