import type { LeaderEpoch, Offset } from '@samsa/base'
import type { SegmentInfo } from '../segments/types.ts'

export const METADATA_TOPIC = '__remote_log_metadata'

/** Apache Kafka's `RemoteLogSegmentState`. */
export const SegmentState = {
  COPY_STARTED: 0,
  COPY_FINISHED: 1,
  DELETE_STARTED: 2,
  DELETE_FINISHED: 3,
} as const
export type SegmentState = (typeof SegmentState)[keyof typeof SegmentState]

/** Apache Kafka's `RemotePartitionDeleteState`. */
export const DeletionState = { MARKED: 0, STARTED: 1, FINISHED: 2 } as const
export type DeletionState = (typeof DeletionState)[keyof typeof DeletionState]

/** What the metadata topic says about a segment. It is immutable, and names the segment for a `SegmentStore`. */
export interface RemoteSegment extends SegmentInfo {
  readonly sizeBytes: number
  readonly customMetadata: Uint8Array | null
  /** If true, the segment has no abort marker. Apache Kafka before 4.0 always wrote false. */
  readonly isTransactionIndexEmpty: boolean
  readonly state: SegmentState
}

export interface EpochStart {
  readonly epoch: LeaderEpoch
  readonly startOffset: Offset
}

/** The offsets of a finished segment that have the same leader epochs as a replica's log. */
export interface SegmentSpan {
  readonly segment: RemoteSegment
  readonly startOffset: Offset
  /**
   * The last offset that may be served. It is below the segment's own only after an unclean election: later batches,
   * and abort markers at later offsets, belong to another history.
   */
  readonly endOffset: Offset
}
