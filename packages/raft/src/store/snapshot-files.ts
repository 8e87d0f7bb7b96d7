import type { Disk, SyncClass } from '@samsa/base'
import { type FileContent, replaceFile } from '@samsa/log'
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

/** The newest snapshot in the directory of the metadata log; undefined when there is none. */
export async function latestSnapshotIn(
  disk: Disk,
  directory: string,
): Promise<SnapshotId | undefined> {
  return latestSnapshotOf(await disk.list(directory))
}

/**
 * What a snapshot says of itself, once all its CRCs were found right. Rejects with `RaftFileFormatError`,
 * `MetadataBatchError`, `DiskError`.
 */
export function readSnapshotHead(
  source: SnapshotSource,
  directory: string,
  id: SnapshotId,
): Promise<SnapshotHead> {
  const path = `${directory}/${snapshotFileName(id)}`
  return SnapshotReader.use(source, path, (reader) => reader.check(id, 'checksums'))
}

/** All of a small file in a snapshot's format; undefined when it does not exist. Rejects likewise. */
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
 * Writes a snapshot, by default under the name of its id; on the platter when it resolves. Until then
 * it is `….part`, which readers ignore.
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

/** A snapshot's content as a file; nobody waits for a sync of class `flush`. */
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

/**
 * Of which snapshot it is what stopped half way, or was on its way out when it stopped; undefined for any
 * other name.
 */
export function leftoverOf(fileName: string): SnapshotId | undefined {
  const suffix = LEFTOVER_SUFFIXES.find((known) => fileName.endsWith(known))
  return suffix === undefined ? undefined : snapshotIdOf(fileName.slice(0, -suffix.length))
}

/** Of a snapshot that is not whole yet. */
export const PART_SUFFIX = '.part'
const LEFTOVER_SUFFIXES: readonly string[] = [PART_SUFFIX, '.deleted']
