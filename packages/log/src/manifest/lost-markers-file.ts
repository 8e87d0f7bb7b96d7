import { type Disk, replaceFile } from '@samsa/base'
import { readTextFile, unlinkIfThere } from '../files/small-files.ts'
import { isFullDisk } from '../files/disk-faults.ts'
import { LOST_MARKERS_FILE } from '../files/names.ts'
import { formatManifest, parseChecksummed, type SegmentManifest } from './manifest-file.ts'
import type { UndecidedGap } from './offset-range.ts'

/*
 * `lost-markers` is a second copy of a manifest's undecided gaps. A manifest may be deleted, and those gaps are the
 * only part of it that cannot be rebuilt from the log. All functions reject with `DiskError`.
 */

const FILE_BYTES_MAX = 67_108_864

/** Returns the undecided gaps that either file lists; undefined if neither file is usable. */
export async function readUndecidedGaps(
  disk: Disk,
  directory: string,
  names: readonly string[],
  manifest: SegmentManifest | undefined,
): Promise<readonly UndecidedGap[] | undefined> {
  if (!names.includes(LOST_MARKERS_FILE)) return manifest?.undecided
  const text = await readTextFile(disk, `${directory}/${LOST_MARKERS_FILE}`, FILE_BYTES_MAX)
  const copy = parseChecksummed(text ?? '') as UndecidedGap[] | undefined
  if (copy === undefined) return manifest?.undecided
  return distinctGaps([...copy, ...(manifest?.undecided ?? [])])
}

export function distinctGaps(gaps: readonly UndecidedGap[]): UndecidedGap[] {
  return [...new Map(gaps.map((gap) => [JSON.stringify(gap), gap])).values()]
}

/** An empty list records that the log's gaps held no marker. A full disk leaves the earlier gaps in the file. */
export async function writeLostMarkers(
  disk: Disk,
  directory: string,
  gaps: readonly UndecidedGap[],
): Promise<void> {
  try {
    await replaceFile(disk, directory, LOST_MARKERS_FILE, formatManifest(gaps))
  } catch (error) {
    if (!isFullDisk(error)) throw error
    if (gaps.length === 0) await removeLostMarkers(disk, directory)
  }
}

/** The caller must sync the directory. */
export function removeLostMarkers(disk: Disk, directory: string): Promise<void> {
  return unlinkIfThere(disk, `${directory}/${LOST_MARKERS_FILE}`)
}
