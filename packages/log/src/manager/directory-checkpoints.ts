import type { Offset } from '@samsa/base'
import { type OffsetsByPartition, readOffsetCheckpoint } from '../checkpoint/offset-checkpoint.ts'
import type { LogEnvironment } from '../environment.ts'
import { LogFileFormatError } from '../errors.ts'
import {
  FIRST_DIRTY_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_OFFSET_FILE,
  RECOVERY_POINT_FILE,
} from '../files/names.ts'

/** What the last run left in the checkpoint files of a directory. */
export interface DirectoryCheckpoints {
  readonly recoveryPoints: OffsetsByPartition
  readonly logStartOffsets: OffsetsByPartition
  readonly highWatermarks: OffsetsByPartition
  readonly firstDirtyOffsets: OffsetsByPartition
}

/** A file that cannot be read counts as empty: logs are then checked from their beginning. */
export async function readCheckpoints(
  environment: LogEnvironment,
  path: string,
): Promise<DirectoryCheckpoints> {
  const read = async (name: string): Promise<OffsetsByPartition> => {
    try {
      return await readOffsetCheckpoint(environment.disk, path, name)
    } catch (error) {
      if (!(error instanceof LogFileFormatError)) throw error
      environment.logger.log('warn', 'checkpoint file is ignored', { error })
      return new Map<string, Offset>()
    }
  }
  return {
    recoveryPoints: await read(RECOVERY_POINT_FILE),
    logStartOffsets: await read(LOG_START_OFFSET_FILE),
    highWatermarks: await read(HIGH_WATERMARK_FILE),
    firstDirtyOffsets: await read(FIRST_DIRTY_OFFSET_FILE),
  }
}

/** The log reached at least this offset when the checkpoints were written. */
export function checkpointedEnd(checkpoints: DirectoryCheckpoints, name: string): number {
  const { highWatermarks, recoveryPoints } = checkpoints
  return Math.max(highWatermarks.get(name) ?? 0, recoveryPoints.get(name) ?? 0)
}

/**
 * The offset from which compaction cannot have left gaps, since a log's gaps are kept below its checkpointed
 * recovery point. That holds only in a directory that a crash of this program left. Undefined without an entry.
 */
export function contiguousFrom(
  { firstDirtyOffsets, recoveryPoints }: DirectoryCheckpoints,
  name: string,
): number | undefined {
  const recoveryPoint = recoveryPoints.get(name)
  return recoveryPoint === undefined
    ? undefined
    : Math.max(recoveryPoint, firstDirtyOffsets.get(name) ?? 0)
}
