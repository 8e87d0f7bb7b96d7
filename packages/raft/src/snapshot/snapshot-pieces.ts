import { type Clock, type Disk, DiskError, syncFile, transferred, writeFully } from '@samsa/base'
import { openIfThere } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import { isOfNewerRelease } from '../errors.ts'
import { PART_SUFFIX } from '../store/snapshot-files.ts'
import type { SnapshotHead } from './snapshot.ts'
import { snapshotFileName, type SnapshotId } from './snapshot-id.ts'
import { SnapshotReader } from './snapshot-reader.ts'

/** A chunk of a snapshot that is being transferred between replicas (KIP-630). */

export interface SnapshotPiece {
  /** Size of the whole snapshot file. */
  readonly sizeBytes: number
  /** The bytes at the requested position; empty at or beyond the end of the file. */
  readonly bytes: Uint8Array
}

/** Reads a snapshot chunk. Returns undefined if the snapshot does not exist. */
export async function readPiece(
  disk: Disk,
  directory: string,
  id: SnapshotId,
  position: number,
  bytesMax: number,
): Promise<SnapshotPiece | undefined> {
  // Never serve the snapshot written by formatting (offset 0). It is local to this node, and followers get its
  // content from the log.
  if (id.offset === 0) return undefined
  const path = `${directory}/${snapshotFileName(id)}`
  const file = await openIfThere(disk, path)
  if (file === undefined) return undefined
  try {
    const sizeBytes = await disk.sizeOf(file)
    const length = Math.max(0, Math.min(bytesMax, sizeBytes - position))
    if (position < 0 || length === 0) return { sizeBytes, bytes: new Uint8Array(0) }
    const bytes = new Uint8Array(length)
    const count = await transferred((done) => disk.read(file, bytes, position, done))
    return { sizeBytes, bytes: bytes.subarray(0, count) }
  } finally {
    await disk.close(file)
  }
}

/** Writes a chunk to the snapshot's `.part` file, which readers ignore. The first chunk replaces earlier content. */
export async function storePiece(
  disk: Disk,
  directory: string,
  id: SnapshotId,
  position: number,
  bytes: Uint8Array,
): Promise<void> {
  const file = await disk.open(partPath(directory, id), 'create')
  try {
    if (position === 0) await disk.truncate(file, 0)
    await writeFully(disk, file, bytes, position)
  } finally {
    await disk.close(file)
  }
}

/** Deletes a partial snapshot download. */
async function dropPieces(disk: Disk, directory: string, id: SnapshotId): Promise<void> {
  const part = partPath(directory, id)
  if ((await disk.status(part)) !== undefined) await disk.unlink(part)
}

/**
 * Validates a fully downloaded snapshot, syncs it and gives it its final name. A malformed snapshot is deleted and
 * undefined is returned. Rejects with `MetadataBatchError` if it needs a newer release, or with `DiskError`.
 */
export async function completeSnapshot(
  disk: Disk,
  directory: string,
  id: SnapshotId,
  tools: BatchTools,
  clock: Clock,
): Promise<SnapshotHead | undefined> {
  const snapshot = await decoded(disk, directory, id, tools, clock)
  if (snapshot === undefined) {
    await dropPieces(disk, directory, id)
    return undefined
  }
  const part = partPath(directory, id)
  const file = await disk.open(part, 'write')
  try {
    await syncFile(disk, file, 'quorum')
  } finally {
    await disk.close(file)
  }
  await disk.rename(part, `${directory}/${snapshotFileName(id)}`)
  await disk.syncDirectory(directory)
  return snapshot
}

async function decoded(
  disk: Disk,
  directory: string,
  id: SnapshotId,
  tools: BatchTools,
  clock: Clock,
): Promise<SnapshotHead | undefined> {
  const part = partPath(directory, id)
  try {
    return await SnapshotReader.use({ clock, disk, tools }, part, (reader) =>
      reader.check(id, 'records'),
    )
  } catch (error) {
    if (error instanceof DiskError || isOfNewerRelease(error)) throw error
    return undefined
  }
}

function partPath(directory: string, id: SnapshotId): string {
  return `${directory}/${snapshotFileName(id)}${PART_SUFFIX}`
}
