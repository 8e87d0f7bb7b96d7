import { CLEANED_SUFFIX, SWAP_SUFFIX } from '../files/names.ts'
import type { Segment } from '../segment/segment.ts'
import { deleteSegments } from './delete-segments.ts'
import type { LogCore } from './log-core.ts'

/**
 * Puts a compacted segment in the place of those it was made of, which must be neighbours in the list
 * and closed. Its files are complete, synced and end in `.cleaned`. What a start makes of a crash:
 *
 * | step | then there are | a start |
 * | --- | --- | --- |
 * | names synced | `.cleaned` and the old ones | drops the new ones |
 * | `.cleaned` → `.swap`, one by one | both endings | drops the new ones |
 * | names synced | `.swap` and the old ones | swaps the new ones in |
 * | old ones → `.deleted`, names synced | `.swap` | swaps the new ones in |
 * | `.swap` → their own names, names synced | the new ones | has nothing to do |
 *
 * Readers get the new segment from the third step on; those that are under way go on in the old files.
 * Only for the owner of the serial. Rejects with `DiskError` half done: the caller takes the directory
 * offline.
 */
export async function replaceSegments(
  core: LogCore,
  cleaned: Segment,
  replaced: readonly Segment[],
): Promise<void> {
  const { environment, identity, segments } = core
  const syncNames = (): Promise<void> => environment.disk.syncDirectory(identity.path)
  await syncNames()
  await changeSuffix(core, cleaned, CLEANED_SUFFIX, SWAP_SUFFIX)
  await syncNames()
  const next = segments.at(segments.indexOf(replaced.at(-1)!) + 1)!
  segments.replace(segments.indexOf(replaced[0]!), replaced.length, cleaned)
  core.hints.clear()
  core.tailChunks.dropBelow(next.baseOffset)
  core.sizeBytes = segments.sizeBytes
  forgetSnapshots(core, replaced.slice(1))
  await deleteSegments(core, replaced, cleaned)
  // Else one of them could come back beside what has its batches.
  await syncNames()
  await changeSuffix(core, cleaned, SWAP_SUFFIX, '')
  await syncNames()
}

/** Producer snapshots belong to the beginnings of segments. */
function forgetSnapshots(core: LogCore, gone: readonly Segment[]): void {
  const offsets = gone.map((segment) => segment.baseOffset)
  core.pendingSnapshots = core.pendingSnapshots.filter(({ at }) => !offsets.includes(at))
}

/** Rejects with `DiskError`. */
export async function changeSuffix(
  core: LogCore,
  segment: Segment,
  from: string,
  to: string,
): Promise<void> {
  const { transactionIndex } = segment
  for (const file of segment.files) {
    const path = file.path.slice(0, file.path.length - from.length) + to
    // The index of aborted transactions has a file only where there are some.
    if (file === transactionIndex.entries.file && transactionIndex.isEmpty) file.path = path
    else await core.environment.files.rename(file, path)
  }
}
