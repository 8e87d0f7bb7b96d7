import { type Disk, DiskError } from '@samsa/base'
import { readTextFile, unlinkIfThere, writeNewFile } from '../files/atomic-file.ts'
import { CLEAN_SHUTDOWN_FILE } from '../files/names.ts'
import type { CleanShutdownMarker } from '../types.ts'

const MARKER_BYTES_MAX = 4096
/** There while a broker uses the directory, so that a copy of a running broker's directory has it too. */
export const RUNNING_FILE = '.samsa_running'

export function formatCleanShutdown(marker: CleanShutdownMarker): string {
  return JSON.stringify({ version: 0, brokerEpoch: marker.brokerEpoch })
}

/**
 * The marker's presence alone says "clean"; a content that cannot be read (older releases wrote an
 * empty file) has no broker epoch.
 */
export function parseCleanShutdown(text: string): CleanShutdownMarker {
  try {
    const value = JSON.parse(text) as { version?: unknown; brokerEpoch?: unknown }
    const { brokerEpoch } = value
    if (value.version === 0 && Number.isSafeInteger(brokerEpoch)) {
      return { brokerEpoch: brokerEpoch as number }
    }
  } catch {
    // Not JSON: the same as no epoch.
  }
  return { brokerEpoch: -1 }
}

/**
 * Reads and removes the marker, in this order and before anything is loaded: a crash while loading
 * then counts as unclean. Null after an unclean stop, and if a copy of a running broker's directory was
 * restored over this one, which leaves the marker beside older logs.
 */
export async function takeCleanShutdown(
  disk: Disk,
  directory: string,
): Promise<CleanShutdownMarker | null> {
  const path = `${directory}/${CLEAN_SHUTDOWN_FILE}`
  const text = await readTextFile(disk, path, MARKER_BYTES_MAX)
  if (text === undefined) return null
  await unlinkIfThere(disk, path)
  await disk.syncDirectory(directory)
  const isOverwritten = (await disk.status(`${directory}/${RUNNING_FILE}`)) !== undefined
  return isOverwritten ? null : parseCleanShutdown(text)
}

/** Before the broker writes to its logs. A disk that refuses this shows its fault on the next write. */
export async function markRunning(disk: Disk, directory: string): Promise<void> {
  try {
    await disk.close(await disk.open(`${directory}/${RUNNING_FILE}`, 'create'))
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
  }
}

/** Last act of a clean stop; on the platter when it resolves. */
export async function writeCleanShutdown(
  disk: Disk,
  directory: string,
  marker: CleanShutdownMarker,
): Promise<void> {
  const content = Buffer.from(formatCleanShutdown(marker))
  await unlinkIfThere(disk, `${directory}/${RUNNING_FILE}`)
  await writeNewFile(disk, `${directory}/${CLEAN_SHUTDOWN_FILE}`, content)
  await disk.syncDirectory(directory)
}
