import { type Disk, NO_OFFSET, offset, type Offset } from '@samsa/base'
import type { OffsetCheckpointEntry } from '../checkpoint/offset-checkpoint.ts'
import type { Log } from '../partition/log.ts'
import { DirectoryFiles } from './directory-files.ts'
import type { OpenDirectory } from './open-directory.ts'

interface CheckpointedLogs {
  all(): Iterable<Log>
  highWatermark(log: Log): Offset | undefined
}

/** Connects a log directory's checkpoint files to the offsets of its logs. */
export function filesOf(
  disk: Disk,
  directory: OpenDirectory,
  logs: CheckpointedLogs,
): DirectoryFiles {
  function* entries(offsetOf: (log: Log) => Offset | undefined): Generator<OffsetCheckpointEntry> {
    for (const log of logs.all()) {
      if (log.core.identity.directory !== directory.state) continue
      const at = offsetOf(log)
      if (at !== undefined) yield { topic: log.topic, partition: log.partition, offset: at }
    }
  }
  return new DirectoryFiles(disk, directory, {
    recoveryPoints: () => entries((log) => log.core.checkpointed(log.recoveryPoint)),
    logStartOffsets: () => entries(startOffsetToCheckpoint),
    highWatermarks: () => entries((log) => highWatermarkToCheckpoint(log, logs)),
    firstDirtyOffsets: () => entries(knownFirstDirtyOffset),
  })
}

/** Until replication reports a high watermark, the value that was loaded from disk is written again. */
function highWatermarkToCheckpoint(log: Log, logs: CheckpointedLogs): Offset | undefined {
  const at = logs.highWatermark(log) ?? log.core.loadedHighWatermark
  return at === NO_OFFSET ? undefined : log.core.checkpointed(at)
}

/**
 * Returns the log start offset to checkpoint. It is needed even if it equals the first segment's base offset,
 * because a power failure can bring back deleted segments. It is capped at the recovery point, so that after a
 * crash the log cannot end before its start offset.
 */
function startOffsetToCheckpoint(log: Log): Offset | undefined {
  const at = Math.min(log.logStartOffset, log.recoveryPoint)
  return at > 0 ? offset(at) : undefined
}

/** Returns the first dirty offset, or undefined if the log was never compacted. */
function knownFirstDirtyOffset({ core }: Log): Offset | undefined {
  return core.firstDirtyOffset === NO_OFFSET ? undefined : core.firstDirtyOffset
}
