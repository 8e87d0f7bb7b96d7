import { type Disk, DiskError } from '@samsa/base'
import { isNotFound } from '../files/small-files.ts'

/**
 * Number of attempts to remove a directory. Other programs, such as a NAS indexer, may add files while it is being
 * emptied.
 */
const ATTEMPTS = 3

/**
 * Removes a partition directory recursively, including foreign files. Succeeds if it does not exist. Symbolic links
 * are removed but not followed. Rejects with `DiskError`.
 */
export async function removeDirectoryTree(disk: Disk, path: string): Promise<void> {
  try {
    // `unlink` removes anything except a directory.
    await disk.unlink(path)
  } catch (error) {
    if (isNotFound(error)) return
    if ((await disk.status(path))?.isDirectory !== true) throw error
    await emptyAndRemove(disk, path)
  }
}

async function emptyAndRemove(disk: Disk, path: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    for (const name of await disk.list(path)) await removeDirectoryTree(disk, `${path}/${name}`)
    try {
      return await disk.removeDirectory(path)
    } catch (error) {
      const isFilled = error instanceof DiskError && error.code === 'DISK_EXISTS'
      if (!isFilled || attempt === ATTEMPTS) throw error
    }
  }
}
