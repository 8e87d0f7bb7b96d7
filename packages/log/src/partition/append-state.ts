import type { LeaderEpoch, Offset, ProducerId } from '@samsa/base'
import type { EpochEntry } from '../epoch/leader-epoch-cache.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { ProducerUpdate } from '../producer/producer-update.ts'
import type { TransactionStep } from '../producer/transactions.ts'
import type { AppendOutcome } from '../types.ts'

/** The log state that `planAppend` reads. */
export interface AppendState {
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly latestLeaderEpoch: LeaderEpoch
  readonly producers: ReadonlyMap<ProducerId, ProducerEntry>
  readonly segment: AppendSegmentState
  readonly bounds: AppendBounds
}

/** The state of the active segment that `planAppend` reads. */
export interface AppendSegmentState {
  readonly baseOffset: Offset
  readonly sizeBytes: number
  readonly firstTimestamp: number
  readonly createdMs: number
  /** Subtracted from `segment.ms`. */
  readonly rollJitterMs: number
  readonly bytesSinceIndexEntry: number
  readonly maxTimestamp: number
  readonly maxTimestampOffset: Offset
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

/** An index entry to add once the append group is written. */
export interface PlannedIndexEntry {
  readonly lastOffset: Offset
  readonly position: number
  readonly maxTimestamp: number
  readonly maxTimestampOffset: Offset
}

/** The bytes to write and the log state that results. None of that state applies until the write has completed. */
export interface AppendPlan {
  /** Number of queue entries that this plan completes; 0 only if `rollsFirst`. */
  readonly takenCount: number
  /** Whether the log must roll before the first entry fits. */
  readonly rollsFirst: boolean
  /** One outcome per taken entry, in order. Those of accepted entries are valid only once the write has completed. */
  readonly outcomes: readonly AppendOutcome[]
  /** Bytes of the accepted entries, in order. */
  readonly pieces: readonly Uint8Array[]
  /** For each piece, the index of its entry in `outcomes`. */
  readonly pieceEntries: readonly number[]
  readonly sizeBytes: number
  readonly batchCount: number
  readonly endOffset: Offset
  readonly producerUpdates: readonly ProducerUpdate[]
  /** Transaction state changes, in batch order. */
  readonly transactionSteps: readonly TransactionStep[]
  readonly epochStarts: readonly EpochEntry[]
  readonly indexEntries: readonly PlannedIndexEntry[]
  readonly bytesSinceIndexEntry: number
  readonly firstTimestamp: number
  readonly maxTimestamp: number
  readonly maxTimestampOffset: Offset
}
