import type { LogEnvironment } from '../environment.ts'
import { LogPostponedError } from '../errors.ts'
import { DELETE_DIRECTORY_SUFFIX, folderNameAside } from '../files/names.ts'
import type { Log } from '../partition/log.ts'
import { failDirectory } from './fail-directory.ts'
import type { LogFolders } from './log-folders.ts'

/** What became of the directory that a partition has left. */
export interface LeftDirectory {
  readonly path: string
  /** Why it still has the partition's name; undefined where it has given it up. */
  readonly failure: unknown
}

/**
 * Gives a complete copy the name of its partition, then takes the name from the log. A crash in between leaves
 * two whole folders, of which the metadata names the new one. Rejects with `LogPostponedError` or the failure that
 * took the copy's directory offline; the log is untouched then.
 */
export async function swapNames(
  { disk, random }: LogEnvironment,
  folders: LogFolders,
  log: Log,
  copy: Log,
): Promise<LeftDirectory> {
  try {
    await folders.promote(copy)
  } catch (error) {
    if (error instanceof LogPostponedError) throw error
    const { directory } = copy.core.identity
    throw failDirectory(directory, `${log.name} cannot be put in its place`, error)
  }
  const left = log.core.identity
  const name = folderNameAside(log.topic, log.partition, random.uuid(), DELETE_DIRECTORY_SUFFIX)
  const aside = `${left.directory.path}/${name}`
  try {
    await disk.rename(left.path, aside)
    await disk.syncDirectory(left.directory.path)
    return { path: aside, failure: undefined }
  } catch (failure) {
    return { path: left.path, failure }
  }
}
