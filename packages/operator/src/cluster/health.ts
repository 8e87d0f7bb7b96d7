import { failure, type Result, type TopicPartition } from '@samsa/base'
import { type PartitionDescription, type QuorumDescription, valueOf } from '@samsa/client'
import type { Ask, Broker, Silence } from './ask-cluster.ts'
import type { ClusterAdmin } from './cluster-pass.ts'

export interface PartitionHealth extends PartitionDescription, TopicPartition {
  /** `min.insync.replicas` of its topic. */
  readonly inSyncMin: number
}

/** What a cluster says of itself. */
export interface Health {
  readonly quorum: QuorumDescription
  readonly unfenced: ReadonlySet<number>
  readonly partitions: readonly PartitionHealth[]
}

const IN_SYNC_MIN = 'min.insync.replicas'

/**
 * Each broker answers from its own copy of the metadata, which may be old. So the quorum's leader is asked first, and
 * the rest is taken from the first of `brokers` that has all which is committed.
 */
export async function askHealth(
  ask: Ask,
  brokers: readonly Broker[],
): Promise<Result<Health, Silence>> {
  const answer = await ask(brokers, (admin) => admin.describeQuorum())
  if (!answer.ok) return answer
  const quorum = answer.value
  const current = [...quorum.voters, ...quorum.observers].filter(
    ({ logEndOffset }) => quorum.highWatermark >= 0 && logEndOffset >= quorum.highWatermark,
  )
  const witnesses = brokers.filter(({ id }) => current.some(({ replicaId }) => replicaId === id))
  if (witnesses.length === 0) return failure({ message: 'No broker has the newest metadata yet.' })
  return ask(witnesses, async (admin) => {
    const { brokers: listed } = await admin.describeCluster()
    const unfenced = new Set(listed.map(({ nodeId }) => nodeId))
    return { quorum, unfenced, partitions: await partitionsOf(admin) }
  })
}

/** The ids of the brokers that have replicas. */
export function holdersOf({ partitions }: Health): ReadonlySet<number> {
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
