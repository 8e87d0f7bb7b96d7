import { ByteReader } from '../byte-reader.ts'
import { ExactWalker, type RecordFlaw, type WalkMode } from '../exact-walker.ts'
import { exactNumber } from '../varint.ts'
import { type RecordWalk, walkRecords } from '../walker.ts'

/**
 * Checks that `count` records are well formed, using the fast scan for ordinary records and `ExactWalker` for
 * unusual ones and those that span chunks. Returns undefined if all are valid and no bytes follow; `walk` then
 * holds their statistics. Decompression errors propagate.
 */
export function inspectRecords(
  reader: ByteReader,
  mode: WalkMode,
  count: number,
  walk: RecordWalk,
): RecordFlaw | undefined {
  walk.begin()
  let exact: ExactWalker | undefined
  for (;;) {
    walk.position = reader.at
    walkRecords(reader.chunk, reader.end, count, walk)
    reader.at = walk.position
    if (walk.index === count) break
    exact ??= new ExactWalker(reader, mode)
    const flaw = exact.next()
    if (flaw !== undefined) return flaw
    walk.add(exact.offsetDelta, exactNumber(exact.timestampDelta), exact.hasKey)
    if (walk.index === count) break
  }
  return reader.hasMore() ? TRAILING_BYTES : undefined
}

/** Calls `visit` for each record, for checks that need per-record values. */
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

const TRAILING_BYTES: RecordFlaw = Object.freeze({
  kind: 'malformed',
  why: 'bytes follow the declared number of records',
})
