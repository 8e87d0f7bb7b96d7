import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { LogEnvironment } from '../environment.ts'
import { HeaderCursor } from './header-cursor.ts'
import type { Segment } from './segment.ts'

/**
 * Returns a batch cursor at the nearest offset index entry at or below the given offset. If that entry is corrupt,
 * the cursor is at the segment's start. It reads one index interval at a time. The index must be loaded and the
 * files open. Throws `DiskError`.
 */
export function cursorAt(
  environment: LogEnvironment,
  segment: Segment,
  offset: number,
  indexIntervalBytes: number,
): HeaderCursor {
  return (
    cursorAtEntry(environment, segment, offset, indexIntervalBytes) ??
    cursorFrom(environment, segment, 0, indexIntervalBytes)
  )
}

/**
 * Returns a cursor at the batch that the offset index gives for `offset`. Returns undefined if the entry is wrong:
 * it points to no batch, or to one after the entry's offset.
 */
function cursorAtEntry(
  environment: LogEnvironment,
  segment: Segment,
  offset: number,
  indexIntervalBytes: number,
): HeaderCursor | undefined {
  const { offsetIndex } = segment
  const entry = offsetIndex.floor(offset)
  const position = entry < 0 ? 0 : offsetIndex.positionAt(entry)
  const cursor = cursorFrom(environment, segment, position, indexIntervalBytes)
  if (entry < 0) return cursor
  if (!cursor.next() || cursor.batch.baseOffset > offsetIndex.offsetAt(entry)) return undefined
  cursor.stepBack()
  return cursor
}

export function cursorFrom(
  environment: LogEnvironment,
  segment: Segment,
  position: number,
  indexIntervalBytes: number,
): HeaderCursor {
  const { disk, files, headerScratch } = environment
  const interval = indexIntervalBytes + RECORD_BATCH_OVERHEAD
  const scratch = headerScratch.subarray(0, Math.min(headerScratch.length, interval))
  return new HeaderCursor(disk, files.use(segment.log), position, segment.sizeBytes, scratch)
}

/**
 * Returns the position of the first batch with a last offset ≥ `offset`. Returns the segment's size if there is
 * none, and −1 if the index or the log is corrupt before it. Throws `DiskError`.
 */
export function positionOf(
  environment: LogEnvironment,
  segment: Segment,
  offset: number,
  indexIntervalBytes: number,
): number {
  const cursor = cursorAtEntry(environment, segment, offset, indexIntervalBytes)
  if (cursor === undefined) return -1
  for (
    let nextOffset: number = segment.baseOffset;
    cursor.next();
    nextOffset = cursor.batch.nextOffset
  ) {
    if (cursor.batch.baseOffset < nextOffset) return -1
    if (cursor.batch.lastOffset >= offset) return cursor.position
  }
  return cursor.stopped === 'end' ? segment.sizeBytes : -1
}
