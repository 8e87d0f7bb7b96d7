import { type Disk, type DirectoryLock, DiskError } from '@samsa/base'
import { type FoundPartitions, partitionsIn } from '@samsa/log/inspect'
import { CommandError } from '../frame/command-error.ts'

/** A locked log directory. No node can start on it until `release` is called. */
export interface StoppedDirectory {
  readonly partitions: FoundPartitions
  release(): Promise<void>
}

/**
 * Finds the partitions under a path (a log directory or one partition's directory) and locks the log directory. For
 * read-only access, a missing lock file is not created: its absence shows that no node has run there.
 */
export async function lockStoppedDirectory(
  disk: Disk,
  path: string,
  isToBeWritten: boolean,
): Promise<StoppedDirectory> {
  const partitions = await partitionsIn(disk, path)
  if (partitions === undefined) {
    const remedy = 'Specify a log directory from log.dirs, or the directory of one partition'
    throw new CommandError(`no partitions found in ${path}. ${remedy}.`)
  }
  const lock = await acquireLock(disk, partitions.directory, isToBeWritten)
  return { partitions, release: async () => lock?.release() }
}

async function acquireLock(
  disk: Disk,
  directory: string,
  isToBeWritten: boolean,
): Promise<DirectoryLock | undefined> {
  const hasLock = (await disk.status(`${directory}/.lock`)) !== undefined
  if (!isToBeWritten && !hasLock) return undefined
  try {
    return await disk.lockDirectory(directory)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    // A user without write permission cannot lock the log directory, but may still read it.
    if (!isToBeWritten && error.code === 'DISK_PERMISSION') return undefined
    if (error.code !== 'DISK_LOCKED') throw error
    const message = error.message.replace(/ Stop it, or .*$/, ' Stop it first.')
    throw new CommandError(message, { cause: error })
  }
}

/** Narrows the partitions to those of `--partition`, if given. Throws `CommandError` for one that does not exist. */
export function selectPartitions(
  { directory, names, isAll }: FoundPartitions,
  chosen: readonly string[],
): FoundPartitions {
  const missing = chosen.find((name) => !names.includes(name))
  if (missing !== undefined) {
    throw new CommandError(`partition ${missing} does not exist in ${directory}.`)
  }
  return {
    directory,
    names: chosen.length === 0 ? names : chosen,
    isAll: isAll && chosen.length === 0,
  }
}
