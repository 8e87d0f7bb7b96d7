import { type Disk, METADATA_TOPIC_ID, renameOver, replaceFile, writeNewFile } from '@samsa/base'
import { isFullDisk } from '../files/disk-faults.ts'
import { MANIFEST_FILE, TIERED_LOGS_FILE } from '../files/names.ts'
import {
  formatManifest,
  listGaps,
  removeManifest,
  type SegmentManifest,
} from '../loss/manifest-file.ts'
import type { LogCore } from './log-core.ts'

/*
 * Keeps a log's segment manifest true. Every function that writes must be called in the log's serial queue, and
 * rejects if the disk fails.
 */

/**
 * Whether the next flush must write the manifest. Appends alone never require it. The metadata log has no manifest,
 * because it has no offset gaps and KRaft checks its start and end.
 */
export function needsManifest(core: LogCore): boolean {
  const { epochs, identity, logEndOffset, manifest, segments } = core
  if (identity.topicId === METADATA_TOPIC_ID || logEndOffset === 0) return false
  if (manifest === undefined || core.isManifestStale) return true
  return (
    manifest.segments.length !== segments.length ||
    manifest.segments.at(-1)!.baseOffset !== segments.active.baseOffset ||
    epochs.needsWrite(logEndOffset)
  )
}

/** Describes the log at the start of a flush. Appends and rolls go on during the flush, which does not cover them. */
export function describeLog(core: LogCore): SegmentManifest {
  const { config, epochs, logEndOffset, logStartOffset, segments } = core
  return {
    logStartOffset,
    logEndOffset,
    isCompacted: config.isCompacted,
    ...(config.isTiered ? { isTiered: true } : {}),
    segments: segments.all.map(({ baseOffset, sizeBytes, transactionIndex }, index) => ({
      baseOffset,
      endOffset: segments.at(index + 1)?.baseOffset ?? null,
      sizeBytes,
      abortsChecksum: transactionIndex.checksum,
    })),
    epochs: epochs.entries.filter(({ startOffset }) => startOffset < logEndOffset),
    snapshots: [],
    ...listGaps(core.losses),
  }
}

/**
 * Writes the manifest once a flush has made the described files durable. The caller must sync the partition
 * directory afterwards.
 */
export async function writeManifest(
  core: LogCore,
  described: SegmentManifest,
  disk: Disk = core.environment.disk,
): Promise<void> {
  const manifest = { ...described, snapshots: core.snapshots.checksums }
  if (manifest.isTiered === true && core.manifest?.isTiered !== true) await markDirectory(core)
  await renameOver(disk, core.identity.path, MANIFEST_FILE, formatManifest(manifest))
  core.manifest = manifest
  core.isManifestStale = false
  core.isDirectoryDirty = true
}

/** Records for `samsa log repair` that a log in this log directory may be tiered, even if it has lost its manifest. */
async function markDirectory({ environment: { disk }, identity }: LogCore): Promise<void> {
  const path = `${identity.directory.path}/${TIERED_LOGS_FILE}`
  if ((await disk.status(path)) !== undefined) return
  await writeNewFile(disk, path, [])
  await disk.syncDirectory(identity.directory.path)
}

/** Records a log start offset that DeleteRecords has raised. On a full disk, only the checkpoint will have it. */
export async function listStartOffset(core: LogCore): Promise<void> {
  const { manifest } = core
  const logStartOffset = Math.min(core.logStartOffset, core.recoveryPoint)
  if (manifest === undefined || manifest.logStartOffset >= logStartOffset) return
  if (core.isOffline) return
  await replaceUnlessFull(core, { ...manifest, logStartOffset }).catch((error: unknown) => {
    throw core.failOrPostpone('update of the log start offset', error)
  })
}

/** Removes the segments with base offsets in [from, to) from the manifest, before they are deleted or replaced. */
export async function unlistSegments(core: LogCore, from: number, to: number): Promise<void> {
  const { manifest } = core
  if (manifest === undefined) return
  const segments = manifest.segments.filter((it) => it.baseOffset < from || it.baseOffset >= to)
  // In a tiered log's manifest, segments that compaction has unlisted would count as offloaded.
  const { isTiered: _, ...untiered } = manifest
  await shrink(core, { ...(core.config.isTiered ? manifest : untiered), segments })
}

/**
 * Removes a tiered log's segments below `baseOffset` from the manifest. It also records the log start offset, which
 * the first segment does not show in such a log.
 */
export async function unlistTieredSegments(
  core: LogCore,
  baseOffset: number,
  logStartOffset: number,
): Promise<void> {
  const { manifest } = core
  if (manifest === undefined) return
  const segments = manifest.segments.filter((it) => it.baseOffset >= baseOffset)
  const start = Math.max(manifest.logStartOffset, Math.min(logStartOffset, baseOffset))
  await shrink(core, { ...manifest, logStartOffset: start, isTiered: true, segments })
}

/** Removes everything from `endOffset` on from the manifest, before the log is truncated to that offset. */
export async function unlistFrom(core: LogCore, endOffset: number): Promise<void> {
  const { manifest } = core
  core.isManifestStale = true
  if (manifest === undefined) return
  const hasActive = manifest.segments.at(-1)?.endOffset === null
  if (hasActive && endOffset >= Math.max(manifest.logEndOffset, manifest.logStartOffset)) return
  await shrink(core, {
    ...manifest,
    logStartOffset: Math.min(manifest.logStartOffset, endOffset),
    // A truncation in a batch or in a compaction gap leaves a log that ends below the truncation offset on disk.
    logEndOffset: 0,
    segments: manifest.segments.filter((it) => (it.endOffset ?? Infinity) <= endOffset),
    epochs: manifest.epochs.filter(({ startOffset }) => startOffset < endOffset),
    snapshots: manifest.snapshots.filter(([at]) => at <= endOffset),
  })
}

/** Call once a truncation is durable, so that a crash cannot leave a gap in the log that no file lists. */
export async function unlistGapsFrom(core: LogCore, logEndOffset: number): Promise<void> {
  if (core.losses.length === 0) return
  await core.applyToLosses({ type: 'truncated', logEndOffset })
  if (core.manifest !== undefined)
    await shrink(core, { ...core.manifest, ...listGaps(core.losses) })
}

/** A full disk must not prevent the deletion that frees it, so the old manifest then makes room for the new one. */
function shrink(core: LogCore, manifest: SegmentManifest): Promise<void> {
  return core.withRetries(async () => {
    if (await replaceUnlessFull(core, manifest)) return
    await discardManifest(core)
    await replaceUnlessFull(core, manifest)
  })
}

export async function discardManifest(core: LogCore): Promise<void> {
  await removeManifest(core.environment.disk, core.identity.path)
  core.manifest = undefined
}

async function replaceUnlessFull(core: LogCore, manifest: SegmentManifest): Promise<boolean> {
  const { environment, identity } = core
  try {
    await replaceFile(environment.disk, identity.path, MANIFEST_FILE, formatManifest(manifest))
  } catch (error) {
    if (isFullDisk(error)) return false
    throw error
  }
  core.manifest = manifest
  return true
}
