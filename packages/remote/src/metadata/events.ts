import { leaderEpoch, type NodeId, nodeId, offset, type Uuid } from '@samsa/base'
import {
  decodeRemoteLogRecord,
  encodeRemoteLogRecord,
  partitionForKey,
  type RemoteLogSegmentMetadataRecord,
  RemoteLogRecordType,
} from '@samsa/protocol'
import type { RemotePartition } from '../segments/types.ts'
import type { DeletionState, RemoteSegment, SegmentState } from './types.ts'

interface Authored {
  readonly brokerId: NodeId
  readonly eventTimestampMs: number
}

export interface SegmentUpdate extends RemotePartition, Authored {
  readonly segmentId: Uuid
  readonly state: SegmentState
  readonly customMetadata: Uint8Array | null
}

export interface PartitionDeletion extends RemotePartition, Authored {
  readonly state: DeletionState
}

/** A record of the metadata topic. */
export type MetadataEvent =
  | { readonly type: 'segment'; readonly value: RemoteSegment }
  | { readonly type: 'update'; readonly value: SegmentUpdate }
  | { readonly type: 'deletion'; readonly value: PartitionDeletion }

export const partitionKeyOf = ({ topicId, partition }: RemotePartition): string =>
  `${topicId}/${partition}`

/** Apache Kafka's partitioner: murmur2 of Java's `Objects.hash` of the ID's low half, its high half and the index. */
export function metadataPartitionOf(
  { topicId, partition }: RemotePartition,
  count: number,
): number {
  const id = Buffer.from(topicId, 'base64url')
  const halves = [8, 0].map((at) => id.readInt32BE(at) ^ id.readInt32BE(at + 4))
  const key = Buffer.alloc(4)
  key.writeInt32BE([...halves, partition].reduce((hash, one) => (Math.imul(hash, 31) + one) | 0, 1))
  return partitionForKey(key, count)
}

const UNTAGGED = { unknownTaggedFields: null }

export function encodeEvent({ type, value }: MetadataEvent): Uint8Array {
  const { topic: name, topicId: id, partition, brokerId, eventTimestampMs } = value
  const topicIdPartition = { name, id, partition, ...UNTAGGED }
  const common = { brokerId, eventTimestampMs, ...UNTAGGED }
  if (type === 'deletion') {
    const message = { ...common, topicIdPartition, remotePartitionDeleteState: value.state }
    return encodeRemoteLogRecord(
      RemoteLogRecordType.RemotePartitionDeleteMetadataRecord,
      0,
      message,
    )
  }
  const update = {
    ...common,
    remoteLogSegmentId: { topicIdPartition, id: value.segmentId, ...UNTAGGED },
    customMetadata: value.customMetadata,
    remoteLogSegmentState: value.state,
  }
  if (type === 'update')
    return encodeRemoteLogRecord(
      RemoteLogRecordType.RemoteLogSegmentMetadataUpdateRecord,
      0,
      update,
    )
  return encodeRemoteLogRecord(RemoteLogRecordType.RemoteLogSegmentMetadataRecord, 0, {
    ...update,
    startOffset: value.startOffset,
    endOffset: value.endOffset,
    maxTimestampMs: toInt64(value.maxTimestampMs),
    segmentLeaderEpochs: value.leaderEpochs.map(({ epoch, startOffset }) => ({
      leaderEpoch: epoch,
      offset: startOffset,
      ...UNTAGGED,
    })),
    segmentSizeInBytes: value.sizeBytes,
    txnIndexEmpty: value.isTransactionIndexEmpty,
  })
}

/** A producer can send the largest int64 as a timestamp, which a number rounds up to 2^63. */
const toInt64 = (value: number): bigint =>
  value >= 2 ** 63 ? 2n ** 63n - 1n : BigInt(Math.trunc(value))

/** Returns undefined for a snapshot record, which names no partition. Throws `DecodeError`. */
export function decodeEvent(bytes: Uint8Array): MetadataEvent | undefined {
  const { type, message } = decodeRemoteLogRecord(bytes)
  if (type === RemoteLogRecordType.RemoteLogSegmentMetadataSnapshotRecord) return undefined
  if (type === RemoteLogRecordType.RemoteLogSegmentMetadataRecord)
    return { type: 'segment', value: toSegment(message) }
  const authored = {
    brokerId: nodeId(message.brokerId),
    eventTimestampMs: message.eventTimestampMs,
  }
  if (type === RemoteLogRecordType.RemotePartitionDeleteMetadataRecord) {
    const { name: topic, id: topicId, partition } = message.topicIdPartition
    const state = message.remotePartitionDeleteState as DeletionState
    return { type: 'deletion', value: { topic, topicId, partition, state, ...authored } }
  }
  const { topicIdPartition, id: segmentId } = message.remoteLogSegmentId
  const { name: topic, id: topicId, partition } = topicIdPartition
  const { customMetadata } = message
  const state = message.remoteLogSegmentState as SegmentState
  const value = { topic, topicId, partition, segmentId, state, customMetadata, ...authored }
  return { type: 'update', value }
}

function toSegment(message: RemoteLogSegmentMetadataRecord): RemoteSegment {
  const { topicIdPartition, id } = message.remoteLogSegmentId
  return {
    topic: topicIdPartition.name,
    topicId: topicIdPartition.id,
    partition: topicIdPartition.partition,
    segmentId: id,
    startOffset: offset(message.startOffset),
    endOffset: offset(message.endOffset),
    maxTimestampMs: Number(message.maxTimestampMs),
    brokerId: nodeId(message.brokerId),
    eventTimestampMs: message.eventTimestampMs,
    leaderEpochs: message.segmentLeaderEpochs
      .map((one) => ({ epoch: leaderEpoch(one.leaderEpoch), startOffset: offset(one.offset) }))
      .sort((one, other) => one.epoch - other.epoch),
    sizeBytes: message.segmentSizeInBytes,
    customMetadata: message.customMetadata,
    isTransactionIndexEmpty: message.txnIndexEmpty,
    state: message.remoteLogSegmentState as SegmentState,
  }
}
