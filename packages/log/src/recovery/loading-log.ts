import type { ConcurrencyLimiter, Offset } from '@samsa/base'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { unlinkIfThere } from '../files/small-files.ts'
import type { Loss } from '../loss/loss.ts'
import type { SegmentManifest } from '../loss/manifest-file.ts'
import type { OffsetRange } from '../offset-range.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import type { PendingSnapshot, ProducerSnapshots } from '../producer/snapshots.ts'
import type { SegmentList } from '../segment/list.ts'
import type { Segment } from '../segment/segment.ts'
import type { RecoveryVisitor } from '../segment/recover-segment.ts'
import { replayFromSnapshot } from './replay-producers.ts'
import type { TransactionIndexes } from './transaction-indexes.ts'

/** What is known about a partition before it is loaded, mostly from the checkpoints. */
export interface LoadHints {
  /** The file names in the partition directory, if already listed. If absent, the directory may have to be created. */
  readonly files?: readonly string[]
  /** Whether the log is never compacted, so each segment starts where the previous one ends. */
  readonly isContiguous: boolean
  /**
   * From this offset on, recovery treats a gap between two segments as data lost in a crash, and truncates the log
   * at the gap. Absent if compaction may have left gaps anywhere, or if no other replica could restore the records.
   */
  readonly contiguousFrom?: number | undefined
  /** Whether no other broker has the partition, so that records which recovery truncates cannot be fetched again. */
  readonly isOnlyReplica?: boolean
  /** Whether a program that does not update segment manifests has used the log directory last. */
  readonly isForeign?: boolean
  /** The partition's lines in the `lost-records` files. */
  readonly reported?: readonly Loss[]
  /** Whether the log directory had a clean shutdown marker. */
  readonly isCleanStop: boolean
  /** The checkpointed recovery point; 0 if unknown. */
  readonly recoveryPoint: Offset
  /** The checkpointed log start offset; 0 if unknown. */
  readonly logStartOffset: Offset
  /** Limits concurrent recoveries in the log directory. If absent, recovery starts immediately. */
  readonly slots?: ConcurrencyLimiter
}

/** The state that the steps of loading one log share. */
export interface LoadingLog {
  readonly environment: LogEnvironment
  readonly path: string
  readonly config: LogConfig
  readonly hints: LoadHints
  readonly manifest: SegmentManifest | undefined
  readonly segments: SegmentList
  readonly transactionIndexes: TransactionIndexes
  readonly pendingSnapshots: PendingSnapshot[]
  /** An offset that the log is known to have reached. */
  knownEndOffset: number
  isManifestBehind: boolean
  /** The offsets in the middle of the log that this start has found to be lost. */
  gaps: readonly OffsetRange[]
}

export function listedExtent(
  log: LoadingLog,
  { baseOffset, sizeBytes }: Segment,
): RecoveryVisitor['listed'] {
  const listed = log.manifest?.segments.findLast((it) => it.baseOffset === baseOffset)
  if (listed === undefined || log.isManifestBehind) return undefined
  if (listed.endOffset !== null && listed.sizeBytes !== sizeBytes) return undefined
  return {
    sizeBytes: listed.sizeBytes,
    endOffset: listed.endOffset ?? log.manifest!.logEndOffset,
  }
}

/** Deletes the last segment first, and each segment's `.log` file last, so that a crash in between leaves no gap. */
export async function removeSegments(log: LoadingLog, segments: readonly Segment[]): Promise<void> {
  const { disk } = log.environment
  for (const segment of segments.toReversed()) {
    await segment.close()
    for (const file of segment.files.toReversed()) await unlinkIfThere(disk, file.path)
  }
}

export async function loadProducers(
  log: LoadingLog,
  producers: ProducerState,
  snapshots: ProducerSnapshots,
  upTo: Offset,
): Promise<void> {
  await replayFromSnapshot(log, producers, await snapshots.loadNewest(upTo), upTo)
}
