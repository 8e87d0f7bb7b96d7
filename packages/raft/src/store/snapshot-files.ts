import { type Disk, type FileContent, replaceFile, type SyncClass } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import { buildSnapshot } from '../snapshot/build-snapshot.ts'
import type { Snapshot, SnapshotHead } from '../snapshot/snapshot.ts'
import {
  latestSnapshotOf,
  snapshotFileName,
  type SnapshotId,
  snapshotIdOf,
} from '../snapshot/snapshot-id.ts'
import { SnapshotReader, type SnapshotSource } from '../snapshot/snapshot-reader.ts'

/** Returns the newest snapshot in the metadata log directory; undefined if there is none. */
export async function latestSnapshotIn(
  disk: Disk,
  directory: string,
): Promise<SnapshotId | undefined> {
  return latestSnapshotOf(await disk.list(directory))
}

/**
 * Verifies all of a snapshot's CRCs and returns its header. Rejects with `RaftFileFormatError`,
 * `MetadataBatchError` or `DiskError`.
 */
export function readSnapshotHead(
  source: SnapshotSource,
  directory: string,
  id: SnapshotId,
): Promise<SnapshotHead> {
  const path = `${directory}/${snapshotFileName(id)}`
  return SnapshotReader.use(source, path, (reader) => reader.check(id, 'checksums'))
}

/**
 * Reads a small file in snapshot format into memory; undefined if it does not exist. Rejects like
 * `readSnapshotHead`.
 */
export async function readSnapshotFile(
  disk: Disk,
  path: string,
  id: SnapshotId,
  tools: BatchTools,
): Promise<Snapshot | undefined> {
  if ((await disk.status(path)) === undefined) return undefined
  return SnapshotReader.use({ disk, tools }, path, async (reader) => ({
    ...(await reader.check(id, 'checksums')),
    records: [...(await reader.records())],
  }))
}

/**
 * Writes and syncs a snapshot file. Until it is complete, the file has the suffix `.part` and readers ignore it.
 * The default file name is derived from the snapshot ID.
 */
export function writeSnapshot(
  disk: Disk,
  directory: string,
  snapshot: Snapshot,
  tools: BatchTools,
  nowMs: number,
  name: string = snapshotFileName(snapshot.id),
): Promise<void> {
  return writeSnapshotFile(disk, directory, name, buildSnapshot(tools, snapshot, nowMs), 'quorum')
}

/**
 * Writes a snapshot file and syncs it. Pass the sync class `flush` for a background write that no request is
 * waiting for.
 */
export function writeSnapshotFile(
  disk: Disk,
  directory: string,
  name: string,
  content: FileContent,
  syncClass: SyncClass,
): Promise<void> {
  return replaceFile(disk, directory, name, content, {
    temporaryName: `${name}${PART_SUFFIX}`,
    syncClass,
  })
}

/** Returns the snapshot id of a leftover `.part` or `.deleted` file; undefined for any other name. */
export function leftoverOf(fileName: string): SnapshotId | undefined {
  const suffix = LEFTOVER_SUFFIXES.find((known) => fileName.endsWith(known))
  return suffix === undefined ? undefined : snapshotIdOf(fileName.slice(0, -suffix.length))
}

/** File name suffix of an incomplete snapshot. */
export const PART_SUFFIX = '.part'
const LEFTOVER_SUFFIXES: readonly string[] = [PART_SUFFIX, '.deleted']
