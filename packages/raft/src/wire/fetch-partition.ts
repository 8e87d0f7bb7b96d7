import { leaderEpoch, METADATA_TOPIC_ID, NO_LEADER_EPOCH, NO_OFFSET, offset } from '@samsa/base'
import {
  type FetchRequestTopicPartition,
  fetchRequestTopicPartition,
  type FetchResponseTopicPartition,
  fetchResponseTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { codeOf } from './errors.ts'
import { METADATA_PARTITION } from './partition.ts'

/**
 * The default value of a Fetch request's high watermark field, for a replica that does not send one. With this
 * value, the leader never responds early just to report a new high watermark.
 */
const ANY_HIGH_WATERMARK = 2n ** 63n - 1n

export function highWatermarkOf(known: bigint): number {
  return known === ANY_HIGH_WATERMARK ? Infinity : Number(known)
}

export function writeRequestPartition(request: core.FetchRequest): FetchRequestTopicPartition {
  const { bytesMax, epoch, highWatermark, logEnd, replica } = request
  return fetchRequestTopicPartition({
    partition: METADATA_PARTITION,
    currentLeaderEpoch: epoch,
    fetchOffset: logEnd.offset,
    lastFetchedEpoch: logEnd.epoch,
    partitionMaxBytes: bytesMax,
    replicaDirectoryId: replica.directoryId,
    highWatermark: highWatermark === Infinity ? ANY_HIGH_WATERMARK : BigInt(highWatermark),
  })
}

export function writeResponsePartition(response: core.FetchResponse): FetchResponseTopicPartition {
  const { diverging, epoch, error, leaderId, records, snapshot } = response
  return fetchResponseTopicPartition({
    partitionIndex: METADATA_PARTITION,
    errorCode: codeOf(error),
    highWatermark: response.highWatermark,
    logStartOffset: response.logStartOffset,
    ...(diverging === null ? {} : { divergingEpoch: writePoint(diverging) }),
    currentLeader: { leaderId, leaderEpoch: epoch, unknownTaggedFields: null },
    ...(snapshot === null ? {} : { snapshotId: writePoint(snapshot) }),
    records: recordsOf(records),
  })
}

interface Point {
  endOffset: number
  epoch: number
  unknownTaggedFields: null
}

function writePoint({ epoch, offset: endOffset }: core.OffsetAndEpoch): Point {
  return { epoch, endOffset, unknownTaggedFields: null }
}

/** Decodes an offset and epoch. Returns null if both are −1 (not set), and undefined if they are invalid. */
export function pointOf({
  endOffset,
  epoch,
}: Omit<Point, 'unknownTaggedFields'>): core.OffsetAndEpoch | null | undefined {
  if (endOffset === NO_OFFSET && epoch === NO_LEADER_EPOCH) return null
  if (endOffset < 0 || epoch < 0) return undefined
  return { offset: offset(endOffset), epoch: leaderEpoch(epoch) }
}

interface TopicById<Partition> {
  readonly topicId: string
  readonly partitions: readonly Partition[]
}

/**
 * Returns the entry for the metadata log's partition, matched by topic ID. Returns undefined if the message has any
 * other partition entry.
 */
export function partitionById<Partition>(
  topics: readonly TopicById<Partition>[],
  indexOf: (partition: Partition) => number,
): Partition | undefined {
  const [topic] = topics
  if (topics.length !== 1 || topic?.topicId !== METADATA_TOPIC_ID) return undefined
  const [partition] = topic.partitions
  if (partition === undefined || topic.partitions.length !== 1) return undefined
  return indexOf(partition) === METADATA_PARTITION ? partition : undefined
}
