import { type Disk, replaceFile } from '@samsa/base'
import { readTextFile } from '@samsa/log'
import { RaftDataLostError } from '../errors.ts'

/** Marker file in the metadata log directory of a node that stopped because other voters lack committed records. */
const DATA_LOST_FILE = 'data-lost'
const DATA_LOST_BYTES_MAX = 65_536

/**
 * Throws `RaftDataLostError` while the `data-lost` marker file exists, which an administrator must remove. The
 * node may have the last copy of committed records, and a restart would not detect every kind of conflict again.
 */
export async function checkNothingLost(disk: Disk, directory: string): Promise<void> {
  const why = await readTextFile(disk, `${directory}/${DATA_LOST_FILE}`, DATA_LOST_BYTES_MAX)
  if (why !== undefined) throw new RaftDataLostError(directory, why.trim(), DATA_LOST_FILE)
}

/**
 * Writes and syncs the marker file that records the loss of committed metadata. Resolves to the error that the node
 * then stops with, and never rejects.
 */
export async function markDataLost(
  disk: Disk,
  directory: string,
  why: string,
): Promise<RaftDataLostError> {
  const content = Buffer.from(`${why}\n`)
  try {
    await replaceFile(disk, directory, DATA_LOST_FILE, content, { syncClass: 'quorum' })
    return new RaftDataLostError(directory, why, DATA_LOST_FILE)
  } catch (cause) {
    const unwritten = `${why}. Do not restart this node: the marker file that records this could not be written`
    const error = `${unwritten} (${(cause as Error).message})`
    return new RaftDataLostError(directory, error, DATA_LOST_FILE, { cause })
  }
}
