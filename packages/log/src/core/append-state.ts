import type { Offset, ProducerId } from '@samsa/base'
import type { ProducerEntry } from '../producer/producer-entry.ts'

/** The log state that is needed to plan a write. */
export interface AppendState {
  readonly logEndOffset: Offset
  readonly producers: ReadonlyMap<ProducerId, ProducerEntry>
  readonly segment: AppendSegmentState
  readonly bounds: AppendBounds
  /** Whether the producer may have an earlier transaction that began in remote storage and has lost its marker. */
  mayLackMarker?(producerId: ProducerId): boolean
}

/** The active segment's state that is needed to plan a write. */
export interface AppendSegmentState {
  readonly baseOffset: Offset
  readonly sizeBytes: number
  readonly firstTimestamp: number
  readonly createdMs: number
  /** Random amount by which this segment rolls earlier than `segment.ms`. */
  readonly rollJitterMs: number
  readonly isSealed: boolean
  readonly offsetIndexRoom: number
  readonly timeIndexRoom: number
}

export interface AppendBounds {
  readonly segmentBytes: number
  readonly segmentMs: number
  readonly indexIntervalBytes: number
  readonly groupBytesMax: number
  readonly groupPiecesMax: number
}
