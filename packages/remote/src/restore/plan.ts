import { RestoreError } from '@samsa/backup/restore'
import { forEachLimited } from '@samsa/base'
import type { SegmentStore } from '../segments/types.ts'
import { type GroupOffset, PARTITION_OBJECT, readClusterObject } from '../tasks/own-objects.ts'
import { listSource, type SourcePartition, type StoredTopic } from './list-source.ts'
import { type PartitionPlan, planPartition, type RestoreSource } from './plan-partition.ts'

/** Partitions that are read at a time. Each holds up to about 30 MiB. */
const PARALLEL_PARTITIONS = 4
/** A folder with a large number as its name must not exhaust the memory. */
const PARTITIONS_MAX = 100_000

/** What the store says about a topic, before any segment is read. */
export interface SourceTopic extends StoredTopic {
  /** Every partition, also those of which the store has nothing. */
  readonly partitions: readonly SourcePartition[]
  /** The configs that were set on the topic; undefined if no partition has Samsa's object. */
  readonly configs: Readonly<Record<string, string>> | undefined
  /** Whether a Samsa cluster owned the prefix. */
  readonly isClaimed: boolean
  readonly sizeBytes: number
}

export interface RestoredOffset extends GroupOffset {
  readonly partition: number
  /** The offset in the old cluster, which differs if that record is not restored. */
  readonly storedOffset: number
}

export interface RestorePlan {
  readonly partitions: readonly PartitionPlan[]
  readonly groupOffsets: readonly RestoredOffset[]
}

/** Lists a topic's objects. `partitionsMin` adds partitions that the store may not know. */
export async function readSourceTopic(
  store: SegmentStore,
  topic: StoredTopic,
  partitionsMin = 0,
): Promise<SourceTopic> {
  const listed = new Map<number, SourcePartition>()
  await forEachLimited(
    await store.listPartitions(topic),
    PARALLEL_PARTITIONS,
    async (partition) => {
      listed.set(partition.partition, await listSource(store, partition))
    },
  )
  const objects = [...listed.values()].flatMap(({ object }) => object ?? [])
  const count = [...listed.values()].reduce(
    (most, { partition, object }) =>
      Math.max(most, partition.partition + 1, object?.partitionCount ?? 0),
    partitionsMin,
  )
  if (listed.size === 0 || count > PARTITIONS_MAX)
    throw new RestoreError(
      `The store has ${listed.size === 0 ? 0 : count} partitions of topic ${topic.topic}, but a restore needs 1 to ${PARTITIONS_MAX}.`,
    )
  const partitions = Array.from(
    { length: count },
    (_, partition): SourcePartition =>
      listed.get(partition) ?? {
        partition: { ...topic, partition },
        object: undefined,
        copiedEnd: undefined,
        manifests: new Map(),
        extraSegments: 0,
        damage: [],
      },
  )
  const segments = partitions.flatMap(({ manifests }) => [...manifests.keys()])
  return {
    topic: topic.topic,
    topicId: topic.topicId,
    partitions,
    configs: objects.toSorted((one, other) => other.writtenMs - one.writtenMs)[0]?.configs,
    isClaimed: (await readClusterObject(store)) !== undefined,
    sizeBytes: segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  }
}

/** Reads and checks every segment that a restore needs. It writes nothing. */
export async function planRestore(
  from: RestoreSource,
  source: SourceTopic,
  onRead: (bytes: number) => void,
): Promise<RestorePlan> {
  const partitions: PartitionPlan[] = []
  await forEachLimited(source.partitions, PARALLEL_PARTITIONS, async (one) => {
    const plan = await planPartition(from, one, onRead)
    const expectsObject = source.isClaimed || source.configs !== undefined
    const lacksObject = expectsObject && one.object === undefined && one.manifests.size > 0
    const damage = lacksObject ? [...plan.damage, NO_OBJECT] : plan.damage
    partitions[plan.partition] = { ...plan, damage }
  })
  const groupOffsets = partitions.flatMap(({ partition, startOffset, endOffset }) =>
    (source.partitions[partition]!.object?.groupOffsets ?? []).map((stored) => ({
      ...stored,
      partition,
      storedOffset: stored.offset,
      offset: Math.min(Math.max(stored.offset, startOffset), endOffset),
    })),
  )
  return { partitions, groupOffsets }
}

const NO_OBJECT = `There is no intact ${PARTITION_OBJECT}, so deleted records of the first segments and those of a lost history can come back, and the group offsets are unknown.`
