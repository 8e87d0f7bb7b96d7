import { type Disk, replaceFile } from '@samsa/base'
import { readTextFile } from '@samsa/log'
import { logDirectoryOf } from './quorum-checkpoint.ts'

/** Reports that the cluster has continued without committed metadata, until an administrator deletes the file. */
export const METADATA_LOST_FILE = 'metadata-lost'
const FILE_BYTES_MAX = 65_536

/** Returns the recorded loss with advice for an administrator; undefined if there is none. Rejects with `DiskError`. */
export async function readMetadataLoss(disk: Disk, logPath: string): Promise<string | undefined> {
  const path = `${logDirectoryOf(logPath)}/${METADATA_LOST_FILE}`
  const loss = await readTextFile(disk, path, FILE_BYTES_MAX)
  if (loss === undefined) return undefined
  return (
    `${loss.trim()}. Changes to topics, configs, ACLs and users may be undone, and the partitions of lost topics are ` +
    `kept in directories named *-stray. Repeat those changes, then delete ${disk.absolutePath(path)}`
  )
}

/** Rejects with `DiskError`. */
export function writeMetadataLoss(disk: Disk, logPath: string, loss: string): Promise<void> {
  const content = Buffer.from(`${loss}\n`)
  return replaceFile(disk, logDirectoryOf(logPath), METADATA_LOST_FILE, content, {
    syncClass: 'quorum',
  })
}
