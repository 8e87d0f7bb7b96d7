import { partitionNameOf, type TopicPartition } from '@samsa/base'
import type { OffsetFields, SourceOffset } from '@samsa/connect/api'
import type { Route } from '../offsets/run.ts'
import type { PartitionMetrics } from './metrics.ts'

/** A stored source offset. Apache's MirrorMaker stores no topic IDs and no leader epoch. */
export interface StoredPosition {
  readonly nextOffset: number
  readonly lastEpoch: number
  readonly topicId: string | undefined
  readonly remoteTopicId: string | undefined
}

export interface CopyStart {
  readonly route: Route
  readonly nextOffset: number
  readonly lastEpoch: number
  /** The remote partition's end offset. */
  readonly downstream: number
  readonly stored: StoredPosition | undefined
  /** The cluster on which the topic was recreated since the source offset was stored, if any. */
  readonly recreatedOn: 'source' | 'target' | undefined
}

export function sourcePartitionOf(
  alias: string,
  { topic, partition }: TopicPartition,
): OffsetFields {
  return { cluster: alias, partition, topic }
}

export function decodePosition(fields: OffsetFields | undefined): StoredPosition | undefined {
  const { offset, samsa_topic_id, samsa_remote_topic_id, samsa_leader_epoch } = fields ?? {}
  const topicId = typeof samsa_topic_id === 'string' ? samsa_topic_id : undefined
  // Apache's MirrorMaker treats a negative stored offset as no offset. Samsa stores -1 to mean "resume at offset 0",
  // and recognizes its own offsets by the fields that are stored with them. An old source has no topic ID.
  const isOwn = topicId !== undefined || samsa_leader_epoch !== undefined
  if (typeof offset !== 'number' || offset < (isOwn ? -1 : 0)) return undefined
  return {
    nextOffset: offset + 1,
    lastEpoch: typeof samsa_leader_epoch === 'number' ? samsa_leader_epoch : -1,
    topicId,
    remoteTopicId: typeof samsa_remote_topic_id === 'string' ? samsa_remote_topic_id : undefined,
  }
}

/** The state of one source partition in a task. */
export class PartitionCopy {
  readonly start: CopyStart
  readonly route: Route
  readonly name: string
  readonly metrics: PartitionMetrics
  /** Whether the source has responded to a fetch, which proves that the known topic ID is not stale. */
  isConfirmed = false
  /** The next offset to fetch from the source partition. */
  readOffset: number
  /** The source partition's end at the last fetch; -1 if unknown. */
  endOffset = -1
  /** The start offsets of the source partition's recent leader epochs, ascending. Used to rewind after truncation. */
  epochStarts: { readonly epoch: number; readonly offset: number }[] = []
  /** Everything before this offset is on the target, or has been reported as lost. */
  copiedOffset: number
  copiedEpoch: number
  /** The offset after the last record that was written to the remote partition. */
  downstream: number
  /** Set after a failed write. The partition's source offset must then not advance, or records would be skipped. */
  hasFailed = false

  constructor(start: CopyStart, metrics: PartitionMetrics) {
    this.start = start
    this.route = start.route
    this.name = partitionNameOf(start.route)
    this.metrics = metrics
    this.readOffset = this.copiedOffset = start.nextOffset
    this.copiedEpoch = start.lastEpoch
    this.downstream = start.downstream
  }

  /** Returns the source offset for Connect to store. As in Apache's MirrorMaker, it is the next offset minus one. */
  toSourceOffset(alias: string): SourceOffset {
    const { topicId, remoteTopicId } = this.route
    const offset = {
      offset: this.copiedOffset - 1,
      samsa_leader_epoch: this.copiedEpoch,
      ...(topicId === '' ? {} : { samsa_topic_id: topicId }),
      ...(remoteTopicId === '' ? {} : { samsa_remote_topic_id: remoteTopicId }),
    }
    return { partition: sourcePartitionOf(alias, this.route), offset }
  }
}
