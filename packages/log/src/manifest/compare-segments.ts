import type { Disk } from '@samsa/base'
import { LogRestoreConflictError } from '../errors.ts'
import { INDEX_SUFFIX, LOG_SUFFIX, offsetFileName, offsetOfFileName } from '../files/names.ts'
import { HeaderCursor } from '../segment/header-cursor.ts'
import type { ListedSegment, SegmentManifest } from './manifest-file.ts'
import type { OffsetRange } from './offset-range.ts'

/** A partition directory as it is found on disk, with its entries in the log directory's checkpoints. */
export interface FoundSegments {
  readonly path: string
  readonly names: readonly string[]
  /** The sizes of the `.log` files by base offset, in ascending order. */
  readonly sizes: ReadonlyMap<number, number>
  readonly isCleanStop: boolean
  readonly recoveryPoint: number
  readonly logStartOffset: number
}

export interface SegmentComparison {
  /** Lost offsets of closed segments, ascending and not adjacent. */
  readonly gaps: readonly OffsetRange[]
  /** Whether the active segment is gone after a crash, so that nothing shows how far the log had grown. */
  readonly isEndUnknown: boolean
  /** Whether the manifest is an older copy: the log has synced data that no crash could have left unlisted. */
  readonly isBehind: boolean
  /** Whether a listed segment is missing or has changed, with or without a loss of records. */
  readonly hasChanged: boolean
}

const SCRATCH_BYTES = 65_536
const STEP_BATCHES = 4096

/**
 * Compares a partition's segments with its manifest. Reads a segment only if its size is not the listed one, or if
 * the log has rolled since it was listed. Rejects with `DiskError`.
 */
export async function compareSegments(
  disk: Disk,
  manifest: SegmentManifest | undefined,
  found: FoundSegments,
): Promise<SegmentComparison> {
  const { isCleanStop, sizes } = found
  if (manifest === undefined) {
    const isEndUnknown = !isCleanStop && hasOnlyIndexes(found.names)
    return { gaps: [], isEndUnknown, isBehind: false, hasChanged: false }
  }
  const active = manifest.segments.find(({ endOffset }) => endOffset === null)
  const later = [...sizes.keys()].filter((base) => base > (active?.baseOffset ?? Infinity))
  const activeBytes = active && sizes.get(active.baseOffset)
  const growth = active === undefined ? 0 : (activeBytes ?? -1) - active.sizeBytes
  const isBehind = isCleanStop
    ? later.length > 0 || growth > 0
    : later.some((base) => base < found.recoveryPoint)
  const changed = manifest.segments.filter(
    (listed) => listed !== active && sizes.get(listed.baseOffset) !== listed.sizeBytes,
  )
  const hasChanged = changed.length > 0 || growth < 0
  // An older manifest cannot account for the segments that compaction has replaced since.
  if (isBehind && manifest.isCompacted && hasChanged) {
    return { gaps: [], isEndUnknown: false, isBehind, hasChanged }
  }
  const lost: OffsetRange[] = []
  for (const listed of changed) lost.push(await findLostRange(disk, found, listed, manifest))
  for (const [index, to] of later.slice(0, isBehind ? 1 : undefined).entries()) {
    const { nextOffset, validBytes } = await findEnd(
      disk,
      found,
      later[index - 1] ?? active!.baseOffset,
    )
    // After a truncation into a compaction gap, the log end offset is above the segment's last batch.
    const isAsListed = index === 0 && validBytes === active!.sizeBytes
    lost.push({ from: isAsListed ? manifest.logEndOffset : nextOffset, to })
  }
  const isActiveGone = active !== undefined && activeBytes === undefined && later.length === 0
  // Nor can it account for the first segments that local retention has deleted since.
  const [firstBase = 0] = isBehind && manifest.isTiered === true ? sizes.keys() : []
  const gaps = mergeRanges(lost, Math.max(found.logStartOffset, firstBase))
  return { gaps, isEndUnknown: isActiveGone && !isCleanStop, isBehind, hasChanged }
}

/** Includes the gaps of earlier starts, because deleting the empty segment in such a gap makes no new one. */
export function findFirstGap(
  manifest: SegmentManifest | undefined,
  { gaps, isBehind }: SegmentComparison,
  logStartOffset: number,
): OffsetRange | undefined {
  const start = Math.max(manifest?.segments[0]?.baseOffset ?? Infinity, logStartOffset)
  const earlier = isBehind ? [] : (manifest?.gaps ?? [])
  return mergeRanges([...gaps, ...earlier], start)[0]
}

/**
 * Rejects with `LogRestoreConflictError` if a segment has been copied into a known gap, and the log is compacted or an
 * earlier compaction has merged the segments around it. The cleaner's own segments never match, because it unlists the
 * segments that it replaces.
 */
export async function checkSegmentsInGaps(
  disk: Disk,
  manifest: SegmentManifest | undefined,
  found: FoundSegments & SegmentComparison,
  isTopicCompacted = false,
): Promise<void> {
  if (manifest?.gaps === undefined || found.isBehind) return
  const closed = manifest.segments.filter(({ endOffset }) => endOffset !== null)
  const gaps = mergeRanges(manifest.gaps, 0)
  const ends = new Map<ListedSegment, number>()
  // All three lists ascend, so the indexes only advance.
  let [listedIndex, gapIndex] = [0, 0]
  for (const [base, sizeBytes] of found.sizes) {
    while ((closed[listedIndex]?.endOffset ?? Infinity) <= base) listedIndex += 1
    while ((gaps[gapIndex]?.to ?? Infinity) <= base) gapIndex += 1
    const [listed, gap] = [closed[listedIndex], gaps[gapIndex]]
    if (listed === undefined || gap === undefined) return
    const listedBytes = listed.baseOffset === base ? listed.sizeBytes : 0
    if (base < listed.baseOffset || sizeBytes <= listedBytes) continue
    const { nextOffset, validBytes } = await findEnd(disk, found, base)
    if (nextOffset <= gap.from || validBytes <= listedBytes) continue
    if (listed.baseOffset < base && !ends.has(listed))
      ends.set(listed, (await findEnd(disk, found, listed.baseOffset)).nextOffset)
    const overlaps = listed.baseOffset < base && ends.get(listed)! > base
    if (!overlaps && !isTopicCompacted && !manifest.isCompacted) continue
    throw new LogRestoreConflictError(
      disk.absolutePath(`${found.path}/${offsetFileName(base, LOG_SUFFIX)}`),
      overlaps
        ? 'it overlaps the segment before it, whose records it would hide'
        : 'the topic is compacted, so it could bring back deleted keys or repeat records',
    )
  }
}

/** A segment's `.log` file is created before its indexes, and the broker deletes it by giving it a suffix. */
function hasOnlyIndexes(names: readonly string[]): boolean {
  return (
    !names.some((name) => name.includes(LOG_SUFFIX)) &&
    names.some((name) => offsetOfFileName(name, INDEX_SUFFIX) >= 0)
  )
}

/** Returns the offsets that a closed segment of an unexpected size has lost. The range may be empty. */
async function findLostRange(
  disk: Disk,
  found: FoundSegments,
  { baseOffset, endOffset, sizeBytes }: ListedSegment,
  { isCompacted }: SegmentManifest,
): Promise<OffsetRange> {
  const to = endOffset!
  const { nextOffset, validBytes } = await findEnd(disk, found, baseOffset)
  // Bytes after the listed batches are preallocated space that a power failure has brought back.
  if (validBytes === sizeBytes || sizeBytes === 0) return { from: to, to }
  // A copy from before a compaction has every offset, but also keys whose tombstones are gone by now.
  const isOlderCopy = nextOffset >= to && (isCompacted || validBytes < sizeBytes)
  return { from: isOlderCopy ? baseOffset : nextOffset, to }
}

/** Follows a segment's batch headers as far as they are valid. */
export async function findEnd(
  disk: Disk,
  { path, sizes }: Pick<FoundSegments, 'path' | 'sizes'>,
  baseOffset: number,
): Promise<{ readonly nextOffset: number; readonly validBytes: number }> {
  const sizeBytes = sizes.get(baseOffset) ?? 0
  const scratch = new Uint8Array(Math.min(SCRATCH_BYTES, sizeBytes))
  let [nextOffset, validBytes] = [baseOffset, 0]
  // The file is opened for each step, which lets other work run in between.
  for (let count = STEP_BATCHES; count === STEP_BATCHES && validBytes < sizeBytes;) {
    const file = await disk.open(`${path}/${offsetFileName(baseOffset, LOG_SUFFIX)}`, 'read')
    try {
      const cursor = new HeaderCursor(disk, file, validBytes, sizeBytes, scratch)
      for (count = 0; count < STEP_BATCHES && cursor.next(); count += 1) {
        ;({ nextOffset } = cursor.batch)
      }
      validBytes = cursor.endOfBatch
    } finally {
      await disk.close(file)
    }
  }
  return { nextOffset, validBytes }
}

/** Sorts ranges, joins those that touch, and drops the offsets below `startOffset`. */
export function mergeRanges(ranges: readonly OffsetRange[], startOffset: number): OffsetRange[] {
  const merged: OffsetRange[] = []
  for (const range of ranges.toSorted((one, other) => one.from - other.from)) {
    const [from, last] = [Math.max(range.from, startOffset), merged.at(-1)]
    if (from >= range.to) continue
    if (last === undefined || last.to < from) merged.push({ from, to: range.to })
    else merged[merged.length - 1] = { from: last.from, to: Math.max(last.to, range.to) }
  }
  return merged
}
