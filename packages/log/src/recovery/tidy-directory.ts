import type { Disk, Logger } from '@samsa/base'
import { unlinkIfThere } from '../files/small-files.ts'
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetOfFileName,
  SEGMENT_SUFFIXES,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/names.ts'

/** Suffix of a KRaft snapshot that is being deleted. Recovery leaves these files for the Raft log to remove. */
const DELETED_CHECKPOINT_SUFFIX = '.checkpoint.deleted'

/** Returns the offset after the last batch of a `.swap` segment, which requires reading its `.log` file. */
export type SwapEnd = (name: string) => Promise<number>

/**
 * Completes or rolls back file operations that a crash interrupted, as Kafka does. `.deleted` files are removed.
 * Incomplete compaction output is removed: `.cleaned` files, and `.swap` files at or above the lowest of those.
 * Other `.swap` files replace the segments they cover. Indexes without a log file are removed. Foreign files are
 * not touched.
 *
 * `names` is the directory listing; the remaining names are returned. Rejects with `DiskError`.
 */
export async function tidyDirectory(
  disk: Disk,
  logger: Logger,
  path: string,
  names: readonly string[],
  swapEnd: SwapEnd,
): Promise<readonly string[]> {
  if (!names.some(isUnusual)) return dropOrphans(disk, logger, path, names)
  const left = await dropUnfinished(disk, path, names)
  await swapIn(disk, logger, path, left, swapEnd)
  await disk.syncDirectory(path)
  return dropOrphans(disk, logger, path, await disk.list(path))
}

function isUnusual(name: string): boolean {
  return isDeleted(name) || isOwn(name, CLEANED_SUFFIX) || isOwn(name, SWAP_SUFFIX)
}

function isDeleted(name: string): boolean {
  return isOwn(name, DELETED_SUFFIX) && !name.endsWith(DELETED_CHECKPOINT_SUFFIX)
}

/** Whether this is one of the log's own files with `suffix`. Their names all start with an offset. */
function isOwn(name: string, suffix: string): boolean {
  return name.endsWith(suffix) && /^\d{20}[.-]/.test(name)
}

/**
 * Returns the base offset in the name of a segment file that has an extra suffix, as in `….log.swap`. Returns −1
 * for other names.
 */
function baseOffsetOf(name: string, suffix: string): number {
  if (!name.endsWith(suffix)) return -1
  const inner = name.slice(0, name.length - suffix.length)
  for (const own of SEGMENT_SUFFIXES) {
    const found = offsetOfFileName(inner, own)
    if (found >= 0) return found
  }
  return -1
}

async function dropUnfinished(
  disk: Disk,
  path: string,
  names: readonly string[],
): Promise<readonly string[]> {
  const cleaned = names
    .map((name) => baseOffsetOf(name, CLEANED_SUFFIX))
    .filter((found) => found >= 0)
  const smallest = Math.min(...cleaned)
  const isUndone = (name: string): boolean =>
    isOwn(name, SWAP_SUFFIX) && baseOffsetOf(name, SWAP_SUFFIX) >= smallest
  const isDropped = (name: string): boolean => isDeleted(name) || isOwn(name, CLEANED_SUFFIX)
  // Delete the unfinished compaction's `.swap` files before its `.cleaned` files. In the opposite order, another
  // crash could leave only `.swap` files, which would look like a finished compaction.
  const undone = names.filter(isUndone)
  for (const name of undone) await unlinkIfThere(disk, `${path}/${name}`)
  if (undone.length > 0) await disk.syncDirectory(path)
  for (const name of names.filter(isDropped)) await unlinkIfThere(disk, `${path}/${name}`)
  return names.filter((name) => !isUndone(name) && !isDropped(name))
}

async function swapIn(
  disk: Disk,
  logger: Logger,
  path: string,
  names: readonly string[],
  swapEnd: SwapEnd,
): Promise<void> {
  const swaps = names.filter((name) => isOwn(name, SWAP_SUFFIX))
  const logs = swaps.filter((name) => name.endsWith(LOG_SUFFIX + SWAP_SUFFIX))
  // Compute each `.swap` segment's offset range separately. One range spanning them all could cover, and delete, a
  // compacted segment that got its final name before the crash.
  const ranges: { readonly from: number; readonly to: number }[] = []
  for (const name of logs) {
    const from = baseOffsetOf(name, SWAP_SUFFIX)
    // An empty `.swap` segment still replaces the segment of the same name and all its indexes.
    ranges.push({ from, to: Math.max(from + 1, await swapEnd(name)) })
  }
  for (const name of names) {
    const base = Math.max(...SEGMENT_SUFFIXES.map((suffix) => offsetOfFileName(name, suffix)))
    const isCovered = ranges.some(({ from, to }) => base >= from && base < to)
    if (isCovered) await unlinkIfThere(disk, `${path}/${name}`)
  }
  for (const name of swaps) {
    const target = name.slice(0, name.length - SWAP_SUFFIX.length)
    logger.log('info', 'completing an interrupted segment swap', { path: `${path}/${target}` })
    await disk.rename(`${path}/${name}`, `${path}/${target}`)
  }
}

async function dropOrphans(
  disk: Disk,
  logger: Logger,
  path: string,
  names: readonly string[],
): Promise<readonly string[]> {
  const isOrphan = (name: string): boolean =>
    [INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX].some(
      (suffix) =>
        offsetOfFileName(name, suffix) >= 0 &&
        !names.includes(name.slice(0, name.length - suffix.length) + LOG_SUFFIX),
    )
  const orphans = names.filter(isOrphan)
  if (orphans.length === 0) return names
  for (const name of orphans) {
    logger.log('warn', 'removing an index that has no log file', { path: `${path}/${name}` })
    await unlinkIfThere(disk, `${path}/${name}`)
  }
  return names.filter((name) => !orphans.includes(name))
}
