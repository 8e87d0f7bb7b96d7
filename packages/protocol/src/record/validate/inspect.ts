import { ByteReader } from '../byte-reader.ts'
import { ExactWalker, type RecordFlaw, type WalkMode } from '../exact-walker.ts'
import { exactNumber } from '../varint.ts'
import { type RecordWalk, walkRecords } from '../walker.ts'

/**
 * Checks that a batch's records are well formed and no larger than `recordBytesMax`. Returns undefined if they are and
 * no bytes follow them; the given `RecordWalk` then holds their statistics. Unusual records, and those that span two
 * decompressed chunks, are read with the slower `ExactWalker`. Decompression errors propagate. With a `budget`, the
 * scan fails once that many records have needed the slower parser.
 */
export function inspectRecords(
  reader: ByteReader,
  mode: WalkMode,
  count: number,
  walk: RecordWalk,
  recordBytesMax: number,
  budget?: { slowRecordsLeft: number },
): RecordFlaw | undefined {
  walk.begin()
  // Decompress the first chunk now, or else the first record of every compressed batch would need the slow parser.
  reader.hasMore()
  let exact: ExactWalker | undefined
  for (;;) {
    const { at: start, end } = reader
    // The fast scan gets at most `recordBytesMax` bytes at a time, so it need not check the size of each record.
    const isCapped = end - start > recordBytesMax
    walk.position = start
    walkRecords(reader.chunk, isCapped ? start + recordBytesMax : end, count, walk)
    reader.at = walk.position
    if (walk.index === count) break
    if (isCapped && reader.at > start) continue
    if (budget !== undefined && --budget.slowRecordsLeft < 0) return OVER_BUDGET
    exact ??= new ExactWalker(reader, mode, recordBytesMax)
    const flaw = exact.next()
    if (flaw !== undefined) return flaw
    walk.add(exact.offsetDelta, exactNumber(exact.timestampDelta), exact.hasKey)
    if (walk.index === count) break
  }
  return reader.hasMore() ? TRAILING_BYTES : undefined
}

/**
 * Passes each record's index, timestamp delta and key presence to the callback, for checks that look at individual
 * records.
 */
export function inspectEach(
  reader: ByteReader,
  mode: WalkMode,
  count: number,
  visit: (index: number, timestampDelta: bigint, hasKey: boolean) => void,
): void {
  const exact = new ExactWalker(reader, mode)
  for (let index = 0; index < count && exact.next() === undefined; index++) {
    visit(index, exact.timestampDelta, exact.hasKey)
  }
}

const OVER_BUDGET: RecordFlaw = Object.freeze({
  kind: 'unreadable',
  why: 'too many records need the slow parser',
})

const TRAILING_BYTES: RecordFlaw = Object.freeze({
  kind: 'malformed',
  why: 'bytes follow the declared number of records',
})
