import { DiskError } from '@samsa/base'
import {
  LogDiskFullError,
  LogFolderGoneError,
  LogOfflineError,
  type LogPostponedError,
  LogTooManyFilesError,
} from '../errors.ts'
import { lacksFiles } from './file-shortage.ts'
import { partitionOfDirectoryName } from './names.ts'

/**
 * Whether a write lacked nothing but room. It can be made again once there is some; a sync that failed
 * cannot, whatever it says, since the system may have dropped what it should have written.
 */
export function isFullDisk(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'DISK_FULL' && !/sync/.test(error.operation)
}

/** Whether the disk is to blame: not when somebody else uses it, or too many files are open. */
export function isDiskFault(error: unknown): boolean {
  if (!(error instanceof DiskError)) return false
  return error.code !== 'DISK_LOCKED' && error.code !== 'DISK_TOO_MANY_FILES'
}

/**
 * What to say of `what` where it failed for lack of room or of open files, and can be done later; undefined
 * where the disk is at fault. Only for work that leaves all as it was when it fails.
 */
export function postponementOf(what: string, error: unknown): LogPostponedError | undefined {
  if (isFullDisk(error)) return new LogDiskFullError(what, { cause: error })
  return lacksFiles(error) ? new LogTooManyFilesError(what, { cause: error }) : undefined
}

/** Why `what`, a log directory or a partition in it, cannot be used any more, by the first thing that failed. */
export function offlineError(
  directory: string,
  what: string,
  why: string,
  cause: unknown,
): LogOfflineError {
  if (cause instanceof DiskError && cause.code === 'DISK_NOT_FOUND') {
    const [, folder = '', rest] = /^\/([^/]+)(\/)?/.exec(cause.path.slice(directory.length)) ?? []
    const isPartition = rest !== undefined || partitionOfDirectoryName(folder) !== undefined
    return new LogFolderGoneError(isPartition ? `${directory}/${folder}` : directory, { cause })
  }
  return new LogOfflineError(what, `${why} (${(cause as Error).message})`, { cause })
}
