import { type Disk, replaceFile } from '@samsa/base'

/** Marker file for a metadata log that started empty and has not caught up with a leader yet. */
const NEW_LOG_FILE = 'new-log'

const CONTENT = Buffer.from(
  'This metadata log started empty or may be incomplete. Until it has caught up with a KRaft leader, this node\n' +
    'votes only after all other voters have reported their log ends. Samsa deletes this file automatically.\n',
)

/**
 * Whether the `new-log` marker file exists, which means that the metadata log started empty and has not caught up
 * with a KRaft leader yet. Rejects with `DiskError`.
 */
export async function isMarkedNew(disk: Disk, directory: string): Promise<boolean> {
  return (await disk.status(`${directory}/${NEW_LOG_FILE}`)) !== undefined
}

/**
 * Writes and syncs the `new-log` marker file. Without it, a node that stops while catching up would restart with a
 * non-empty log and not know that it still lacks acknowledged records. Rejects with `DiskError`.
 */
export function markNew(disk: Disk, directory: string): Promise<void> {
  return replaceFile(disk, directory, NEW_LOG_FILE, CONTENT, { syncClass: 'quorum' })
}

/** Removes the `new-log` marker file once the log has caught up. Rejects with `DiskError`. */
export async function unmarkNew(disk: Disk, directory: string): Promise<void> {
  await disk.unlink(`${directory}/${NEW_LOG_FILE}`)
  await disk.syncDirectory(directory)
}
