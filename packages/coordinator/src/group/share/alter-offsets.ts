import { TimeSlice, ZERO_UUID } from '@samsa/base'
import type { TopicImage, TopicsImage } from '@samsa/metadata'
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponseTopic,
  alterShareGroupOffsetsResponseTopic,
  type AlterShareGroupOffsetsResponseTopicPartition,
  alterShareGroupOffsetsResponseTopicPartition,
  ErrorCode,
} from '@samsa/protocol'
import { Rejection } from '../modern/rejection.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import { finishInitialization } from './initialize.ts'
import { commitDraft } from './share-draft.ts'
import { listStateTopics, markInitializing, type StateTopics } from './state-partitions.ts'

type PartitionResult = AlterShareGroupOffsetsResponseTopicPartition

interface Change {
  readonly topic: TopicImage
  readonly partition: number
  readonly startOffset: number
  /** The partition's entries in the response. A request may repeat a partition, and its last offset applies. */
  readonly results: PartitionResult[]
}

/**
 * Sets start offsets of an empty share group, which is created if needed, and discards the delivery state of those
 * partitions.
 */
export async function alterShareOffsets(
  shard: GroupShard,
  { groupId, topics }: AlterShareGroupOffsetsRequest,
): Promise<AlterShareGroupOffsetsResponseTopic[] | Rejection> {
  const slice = new TimeSlice(shard.clock)
  const { responses, changes } = listChanges(shard.environment.image.topics, topics)
  // One record lists all partitions, so a large write needs a turn of its own.
  if (slice.isOver()) await slice.next()
  const stateEpoch = await commitDraft(shard, groupId, 'alterShareOffsets', (draft) => {
    const rejection = draft.checkEmpty(true)
    if (rejection !== undefined) return rejection
    const known = listStateTopics(draft.group.statePartitions.get())
    if (changes.length > 0)
      draft.changeStatePartitions((state) => markInitializing(state, toStateTopics(changes)))
    // A higher state epoch fences the old state that partition leaders still hold, and delayed earlier requests.
    if (changes.some(({ topic }) => known.has(topic.id))) {
      draft.rebalanceReason ??= 'offsets were reset'
      draft.updateGroupEpoch()
      draft.resetTargetAssignment()
    }
    return draft.group.epochs.get().groupEpoch
  })
  if (stateEpoch instanceof Rejection) return stateEpoch
  const done: Change[] = []
  await Promise.all(
    changes.map(async (change) => {
      const id = { groupId, topicId: change.topic.id, partition: change.partition }
      const call = shard.shareState.initializeState(id, stateEpoch, change.startOffset, shard)
      const { errorCode, errorMessage } = await call.toPromise()
      if (errorCode === ErrorCode.NONE) done.push(change)
      else for (const result of change.results) Object.assign(result, { errorCode, errorMessage })
    }),
  )
  if (done.length === 0) return responses
  // Respond only after this write. Without it, the next member's heartbeat would initialize the partitions again.
  return (await finishInitialization(shard, groupId, toStateTopics(done))) ?? responses
}

function listChanges(
  known: TopicsImage,
  topics: AlterShareGroupOffsetsRequest['topics'],
): { responses: AlterShareGroupOffsetsResponseTopic[]; changes: Change[] } {
  const changes = new Map<string, Change>()
  const responses = topics.map(({ topicName, partitions }) => {
    const topic = known.byName(topicName)
    const results = partitions.map(({ partitionIndex: partition, startOffset }) => {
      const result = alterShareGroupOffsetsResponseTopicPartition({ partitionIndex: partition })
      if (topic?.partitions[partition] === undefined)
        return { ...result, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
      if (startOffset < -1) {
        const errorMessage = `Start offset ${startOffset} is invalid. Use 0 or more, or -1 to apply share.auto.offset.reset.`
        return { ...result, errorCode: ErrorCode.INVALID_REQUEST, errorMessage }
      }
      const key = `${topic.id}${partition}`
      const entries = changes.get(key)?.results ?? []
      entries.push(result)
      changes.set(key, { topic, partition, startOffset, results: entries })
      return result
    })
    return alterShareGroupOffsetsResponseTopic({
      topicName,
      topicId: topic?.id ?? ZERO_UUID,
      partitions: results,
    })
  })
  return { responses, changes: [...changes.values()] }
}

function toStateTopics(changes: readonly Change[]): StateTopics {
  return new Map(
    Array.from(
      Map.groupBy(changes, ({ topic }) => topic),
      ([{ id, name }, ofTopic]) => [
        id,
        { name, partitions: new Set(ofTopic.map(({ partition }) => partition)) },
      ],
    ),
  )
}
