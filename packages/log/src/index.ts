export { type AppendOrigin, type AppendOwner, Append } from './append.ts'
export type {
  ActiveProducer,
  AppendDone,
  AppendEntry,
  AppendOutcome,
  LogDirectory,
  LogListener,
  LogManager,
  LogPlacement,
  LogRead,
  LogSources,
  OwnedPartitionLog,
  PartitionLog,
  PartitionAssignments,
  AssignedPartition,
  ReadDone,
  ReadOptions,
  ReplicaBatchSource,
  TimestampOffset,
  WithheldReplica,
} from './types.ts'
export type { ClosedSegment, LogTier, SegmentView, TierRestart } from './tier-types.ts'
export type { EpochEntry } from './epoch/leader-epoch-cache.ts'
export type { AbortedTransaction } from './index/aborted-transaction.ts'
export { createScanTask } from './tier/scan-task.ts'
export { createCheckTask } from './segment/check-task.ts'
export { holdsBack, isReported, isReportedGap, type Loss, replicationLimit } from './loss/loss.ts'
export { formatOffsetRange } from './offset-range.ts'
export { LOST_RECORDS_FILE, QUORUM_CHECKPOINT_FILE } from './files/names.ts'
export { defaultCheckConfig, defaultCleanerConfig, defaultLogConfig } from './config.ts'
export type { CheckConfig, CleanerConfig, LogConfig } from './config.ts'
export { createCleanerTasks } from './clean/cleaner-tasks.ts'
export { defaultLogIntervals, defaultLogLimits } from './options.ts'
export type { LiveLogLimits, LogDependencies, LogIntervals, LogLimits } from './options.ts'
export {
  LogDirectoryMissingError,
  LogDirectoryIdentityError,
  LogDirectoryUnformattedError,
  LogRepairError,
  LogOfflineError,
  LogPostponedError,
  LogTooManyFilesError,
  LogTopicIdMismatchError,
  LogWithheldError,
} from './errors.ts'
export { isNotFound, openIfThere, readTextFile, unlinkIfThere } from './files/small-files.ts'
export { FileShortage } from './files/file-shortage.ts'
export { parseTruncatedFileName, truncatedFileName } from './files/truncated-file.ts'
export { openLogManager } from './manager/open-log-manager.ts'
export { openPartitionLog } from './manager/open-partition-log.ts'
export {
  isReservedDirectory,
  type MetaProperties,
  newDirectoryId,
  readMetaProperties,
  writeMetaProperties,
} from './meta/meta-properties.ts'
// The `inspect` module loads every protocol schema. A starting broker avoids that cost by importing these from here.
export { partitionsIn } from './inspect/partitions-in.ts'
export { type SegmentPart, segmentParts } from './inspect/segment-parts.ts'
export { isRepairMarker } from './producer/control-marker.ts'
export { RESERVE_BYTES_MAX } from './space/reserve-rule.ts'
export { type AgedSegment, type BlockedRetention } from './segment/blocked-retention.ts'
export type { SizedStray } from './files/stray.ts'
export { decideStray, type StrayFacts, type StrayState } from './manager/stray-rule.ts'
