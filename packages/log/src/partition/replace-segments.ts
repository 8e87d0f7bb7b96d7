import { CLEANED_SUFFIX, SWAP_SUFFIX } from '../files/names.ts'
import type { Segment } from '../segment/segment.ts'
import { deleteSegments } from './delete-segments.ts'
import type { LogCore } from './log-core.ts'

/**
 * Puts new segments in the place of `replaced`, all or none. Those must be neighbours in the list and
 * closed. The new files are complete, synced and end in `.cleaned`. What a start makes of a crash:
 *
 * | step | then there are | a start |
 * | --- | --- | --- |
 * | names synced | `.cleaned` and the old ones | drops the new ones |
 * | `.cleaned` → `.swap`, the first segment last | both endings | drops the new ones |
 * | names synced | `.swap` and the old ones | swaps the new ones in |
 * | old ones → `.deleted`, names synced | `.swap` | swaps the new ones in |
 * | `.swap` → their own names, synced segment by segment | the new ones | has nothing to do |
 *
 * Readers get the new segments from the third step on; those that are under way go on in the old files.
 * Only for the owner of the serial. Rejects with `DiskError` half done: the caller takes the directory
 * offline.
 */
export async function replaceSegments(
  core: LogCore,
  cleaned: readonly Segment[],
  replaced: readonly Segment[],
): Promise<void> {
  const { environment, identity, segments } = core
  const syncNames = (): Promise<void> => environment.disk.syncDirectory(identity.path)
  await syncNames()
  for (const segment of cleaned.slice(1))
    await changeSuffix(core, segment, CLEANED_SUFFIX, SWAP_SUFFIX)
  // The first one decides for all: a start drops every `.swap` behind a `.cleaned`.
  if (cleaned.length > 1) await syncNames()
  await changeSuffix(core, cleaned[0]!, CLEANED_SUFFIX, SWAP_SUFFIX)
  await syncNames()
  const next = segments.at(segments.indexOf(replaced.at(-1)!) + 1)!
  segments.replace(segments.indexOf(replaced[0]!), replaced.length, cleaned)
  core.hints.clear()
  core.tailChunks.dropBelow(next.baseOffset)
  core.sizeBytes = segments.sizeBytes
  const keptOffsets = new Set(cleaned.map(({ baseOffset }) => baseOffset))
  forgetSnapshots(
    core,
    replaced.filter(({ baseOffset }) => !keptOffsets.has(baseOffset)),
  )
  for (const { log } of replaced) core.corruptBatches.forget(log.path)
  await deleteSegments(core, replaced, keptOffsets)
  // Else one of them could come back beside what has its batches.
  await syncNames()
  // In order: a start of Apache Kafka removes all segments between the first `.swap` and the last.
  for (const segment of cleaned) {
    await changeSuffix(core, segment, SWAP_SUFFIX, '')
    await syncNames()
  }
}

/** Producer snapshots belong to the beginnings of segments. */
function forgetSnapshots(core: LogCore, gone: readonly Segment[]): void {
  const offsets = gone.map((segment) => segment.baseOffset)
  core.pendingSnapshots = core.pendingSnapshots.filter(({ at }) => !offsets.includes(at))
}

async function changeSuffix(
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
