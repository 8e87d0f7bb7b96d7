import { ZERO_UUID } from '@samsa/base'
import type { TopicImage, TopicsImage } from '@samsa/metadata'
import {
  type DescribeShareGroupOffsetsResponseGroupTopic,
  describeShareGroupOffsetsResponseGroupTopic,
  type DescribeShareGroupOffsetsResponseGroupTopicPartition,
  describeShareGroupOffsetsResponseGroupTopicPartition,
  ErrorCode,
} from '@samsa/protocol'
import type { ShareOffsetsAccess } from '../group-coordinator.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import type { ShareStateAdmin } from './share-state-admin.ts'

export interface ShareOffsetSources extends Omit<ShareOffsetsAccess, 'mayDescribe'> {
  readonly topics: TopicsImage
  readonly shareState: ShareStateAdmin
}

export interface RequestedTopic {
  readonly topicName: string
  readonly partitions: readonly number[]
}

type PartitionOffset = DescribeShareGroupOffsetsResponseGroupTopicPartition

/** A start offset or a count that is not known yet. */
const UNKNOWN = -1

/** Lists the partitions that have state in a group. A group of another type has none. */
export function listInitialized(
  shard: GroupShard,
  groupId: string,
  committed: number,
): RequestedTopic[] {
  const group = shard.groups.getAt(groupId, committed)
  if (group?.type !== 'share') return []
  return [...group.statePartitions.getAt(committed).initialized].flatMap(
    ([topicId, { partitions }]) => {
      const topicName = shard.environment.image.topics.byId(topicId)?.name
      if (topicName === undefined) return []
      return { topicName, partitions: [...partitions].sort((one, other) => one - other) }
    },
  )
}

/**
 * Reads start offsets and lag (KIP-1226). As in Apache Kafka, a partition that does not exist, has no state, or whose
 * state cannot be read has the start offset −1 and no error.
 */
export function readShareOffsets(
  sources: ShareOffsetSources,
  groupId: string,
  requested: readonly RequestedTopic[],
): Promise<DescribeShareGroupOffsetsResponseGroupTopic[]> {
  // A repeated partition is read once, so that the cluster's size bounds the requests to other brokers.
  const reads = new Map<string, Promise<PartitionOffset>>()
  const read = (topic: TopicImage, index: number): Promise<PartitionOffset> => {
    const key = `${topic.id}${index}`
    if (!reads.has(key)) reads.set(key, readPartition(sources, groupId, topic, index))
    return reads.get(key)!
  }
  return Promise.all(
    requested.map(async ({ topicName, partitions }) => {
      const topic = sources.topics.byName(topicName)
      const results = partitions.map((index) =>
        topic?.partitions[index] === undefined
          ? Promise.resolve(noOffset(index))
          : read(topic, index),
      )
      return describeShareGroupOffsetsResponseGroupTopic({
        topicName,
        topicId: topic?.id ?? ZERO_UUID,
        partitions: await Promise.all(results),
      })
    }),
  )
}

async function readPartition(
  { shareState, readEndOffset, checkLogStart }: ShareOffsetSources,
  groupId: string,
  topic: TopicImage,
  partition: number,
): Promise<PartitionOffset> {
  const id = { groupId, topicId: topic.id, partition }
  let summary = await shareState.readSummary(id).toPromise()
  if (checkLogStart !== undefined && summary.errorCode === ErrorCode.NONE) {
    await checkLogStart({ ...id, startOffset: summary.startOffset })
    summary = await shareState.readSummary(id, true).toPromise()
  }
  if (summary.errorCode !== ErrorCode.NONE) return noOffset(partition)
  const { startOffset, leaderEpoch, deliveryCompleteCount, unknownTaggedFields = null } = summary
  const result = { ...noOffset(partition), startOffset, leaderEpoch, unknownTaggedFields }
  if (startOffset === UNKNOWN || deliveryCompleteCount === UNKNOWN) return result
  const { errorCode, offset: endOffset } = await readEndOffset(topic.name, partition)
  if (errorCode === ErrorCode.NONE)
    return { ...result, lag: endOffset - startOffset - deliveryCompleteCount }
  const errorMessage = `Cannot compute the lag, because the leader of ${topic.name}-${partition} did not report its end offset.`
  return { ...result, errorCode, errorMessage }
}

function noOffset(partitionIndex: number): PartitionOffset {
  return describeShareGroupOffsetsResponseGroupTopicPartition({
    partitionIndex,
    startOffset: UNKNOWN,
  })
}
