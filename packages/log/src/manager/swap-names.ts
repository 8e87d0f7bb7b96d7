import type { LogEnvironment } from '../environment.ts'
import { LogPostponedError } from '../errors.ts'
import { DELETE_DIRECTORY_SUFFIX, suffixedDirectoryName } from '../files/names.ts'
import type { Log } from '../partition/log.ts'
import { failDirectory } from './fail-directory.ts'
import type { PartitionDirectories } from './log-folders.ts'

/** The state of a partition's old directory after a move. */
export interface OldDirectory {
  readonly path: string
  /** The error that prevented renaming it; undefined if it was renamed. */
  readonly failure: unknown
}

/**
 * Renames a complete future log to its partition's name, then renames the old log for deletion. A crash in between
 * leaves two complete directories, and the metadata points to the new one. Rejects with `LogPostponedError` or with
 * the failure that took the future log's directory offline; the old log is untouched in that case.
 */
export async function swapNames(
  { disk, random }: LogEnvironment,
  folders: PartitionDirectories,
  log: Log,
  copy: Log,
): Promise<OldDirectory> {
  try {
    await folders.promote(copy)
  } catch (error) {
    if (error instanceof LogPostponedError) throw error
    const { directory } = copy.core.identity
    throw failDirectory(directory, `failed to promote the future log of ${log.name}`, error)
  }
  const left = log.core.identity
  const name = suffixedDirectoryName(
    log.topic,
    log.partition,
    random.uuid(),
    DELETE_DIRECTORY_SUFFIX,
  )
  const aside = `${left.directory.path}/${name}`
  try {
    await disk.rename(left.path, aside)
    await disk.syncDirectory(left.directory.path)
    return { path: aside, failure: undefined }
  } catch (failure) {
    return { path: left.path, failure }
  }
}
