/**
 * Translates consumer offsets between a source partition ("upstream") and its copy on the target ("downstream").
 *
 * Such a pair of partitions is a route. A run is a series of records with consecutive offsets on both sides. A chunk
 * is a record of the offset map topic, with the runs that one task copied from the source offsets [from, to). A gap
 * is a range that no chunk covers. Chunks overlap if records were copied twice, as after this restart at offset 13:
 *
 *                   chunk [10, 16)       chunk [13, 14)
 *     upstream      10 11   13 14 15     13               (12 is a transaction marker)
 *     downstream     0  1    2  3  4      5
 *                   └run┘   └─ run ┘
 *
 * Offset 13 translates to 3. Its latest copy is at 5, but a consumer that started there would miss 14 and 15.
 *
 * Invariants (the last two are asserted; the first depends on the stored map):
 * 1. A translated offset may repeat records, but skips no copied record. If in doubt, the lower offset wins.
 * 2. A route has at least one chunk.
 * 3. A chunk or a gap always bounds the result, so a translated offset is finite.
 */
import { assert } from '@samsa/base'
import type { Chunk } from './map-format.ts'
import type { Run } from './run.ts'

/**
 * Where a stored source-to-target offset mapping starts and ends. To save memory, the offsets in between are left out,
 * and are loaded when an offset inside the range has to be translated.
 */
export interface ChunkSummary extends Omit<Chunk, 'runs'> {
  /** The source and target offsets after the last record that was mirrored from this range of source offsets. */
  readonly end: Point
  readonly recordCount: number
}

/** An offset on the source, and one on the target that it may safely be translated to. */
export type Point = Omit<Run, 'count'>

export interface RouteChunks<Summary extends ChunkSummary = ChunkSummary> {
  /** The stored offset mappings from one source partition to its copy, least recently written first. Never empty. */
  readonly chunks: readonly Summary[]
  /** Loads the target offsets of the records in a range of source offsets. Undefined if that mapping was deleted. */
  readonly loadRuns: (chunk: Summary) => Promise<readonly Run[] | undefined>
}

export interface Translation {
  readonly offset: number
  readonly isExact: boolean
  /** About how many records a consumer would read again if it resumed at the translated offset. */
  readonly rereadRecords: number
  /** How many records the group has consumed on the source that the mirror has not copied yet. */
  readonly aheadRecords: number
}

/** Returns source and target offsets from offset syncs or checkpoints, for use where no exact mapping is recorded. */
export type FindPoints = (gap: 'before-end' | 'after-end') => Promise<readonly Point[]>

type Side = keyof Point

/**
 * Translates a group's source offset (`upstream`) to the highest target offset at which the group misses none of its
 * unread records. `position` is the source offset up to which the mirror has copied the partition.
 */
export async function translateForward<Summary extends ChunkSummary>(
  route: RouteChunks<Summary>,
  upstream: number,
  position: number,
  findPoints: FindPoints,
): Promise<Translation> {
  assert(route.chunks.length > 0, 'a route in the offset map has no chunk')
  let offset = Infinity
  let isCovered = false
  let isExact = true
  for (const { chunk, from } of coverFrom(route.chunks, upstream)) {
    isCovered ||= from === upstream
    if (chunk.downstream < offset)
      offset = Math.min(offset, (await locate(route, chunk, 'upstream', from)).downstream)
  }
  let aheadRecords = Math.max(0, upstream - position)
  let rereadRecords = 0
  if (!isCovered) {
    const gap = await translateInGap(route.chunks, upstream, findPoints)
    offset = Math.min(offset, gap.offset)
    rereadRecords = gap.rereadRecords
    isExact = gap.isExact
    if (gap.isAfterMirror) aheadRecords = 0
  }
  assert(offset < Infinity, 'no chunk or gap bounds the translated target offset')
  rereadRecords += aheadRecords
  rereadRecords += await countBetween(route, 'upstream', { upstream, downstream: offset })
  return { offset, isExact: isExact && rereadRecords === 0, rereadRecords, aheadRecords }
}

/**
 * Translates a group's offset on the target back to the source for a failback, so that it skips no unread record.
 * Returns undefined if the offset points to records that were mirrored before the oldest stored offset mapping.
 */
export async function translateBackward<Summary extends ChunkSummary>(
  route: RouteChunks<Summary>,
  downstream: number,
): Promise<Translation | undefined> {
  assert(route.chunks.length > 0, 'a route in the offset map has no chunk')
  const { chunks } = route
  const first = maxBy(chunks, (chunk) => -chunk.downstream)!
  if (downstream < first.downstream && !first.isFirst) return undefined
  const later = chunks.filter((chunk) => chunk.end.downstream >= downstream)
  const isCovered = later.some((chunk) => chunk.downstream <= downstream)
  const earlier = chunks.filter((chunk) => chunk.end.downstream < downstream)
  const before = isCovered ? undefined : maxBy(earlier, (chunk) => chunk.end.downstream)
  // The translated source offset must not exceed the mirror's current position, which is in the last written mapping.
  // The mirror will copy every record after that position, even those that it has copied before.
  let offset = before?.end.upstream ?? Infinity
  for (const chunk of [...later, chunks.at(-1)!]) {
    if (chunk.from < offset)
      offset = Math.min(offset, (await locate(route, chunk, 'downstream', downstream)).upstream)
  }
  assert(offset < Infinity, 'no chunk or gap bounds the translated source offset')
  // If the group's target offset is past the last known copy, each offset in between is assumed to be a record that it
  // will read again on the source. One is subtracted for the commit marker that normally follows the copies.
  const unknown = before === undefined ? 0 : downstream - before.end.downstream - 1
  const rereadRecords =
    unknown + (await countBetween(route, 'downstream', { upstream: offset, downstream }))
  return { offset, isExact: rereadRecords === 0, rereadRecords, aheadRecords: 0 }
}

/**
 * Whether a consumer that stopped at source offset `point.upstream` and resumes at target offset `point.downstream`
 * provably skips a record. It does if all recorded copies of an unread record are before that target offset.
 */
export async function skipsRecords<Summary extends ChunkSummary>(
  route: RouteChunks<Summary>,
  point: Point,
): Promise<boolean> {
  const parts: { from: number; split: number; to: number }[] = []
  for (const chunk of route.chunks.filter(({ to }) => to > point.upstream)) {
    // Convert the target offset at which the consumer resumes to a source offset, `split`, within one stored mapping.
    // The consumer will read that mapping's copies of the records from `split` on, but not of the earlier ones.
    const { upstream: split } = await locate(route, chunk, 'downstream', point.downstream)
    parts.push({ from: Math.max(chunk.from, point.upstream), split, to: chunk.to })
  }
  parts.sort((one, other) => one.split - other.split)
  const missedParts = parts.filter(({ from, split }) => from < split)
  return missedParts.some((missed) => {
    let from = missed.from
    for (const { split, to } of parts) if (split <= from) from = Math.max(from, to)
    return from < missed.split
  })
}

/**
 * Yields the newest stored offset mapping for each part of the source partition from offset `upstream` on. For example,
 * if offsets 10 to 19 were copied, and a restarted task has so far copied 10 to 14 again, the new mapping is used for
 * 10 to 14 and the old one for 15 to 19.
 */
function* coverFrom<Summary extends ChunkSummary>(
  chunks: readonly Summary[],
  upstream: number,
): Generator<{ readonly chunk: Summary; readonly from: number }> {
  let uncovered = [{ from: upstream, to: Infinity }]
  for (const chunk of chunks.toReversed()) {
    if (chunk.to <= upstream || chunk.from === chunk.to) continue
    const rest: typeof uncovered = []
    for (const { from, to } of uncovered) {
      if (chunk.from < to && from < chunk.to) yield { chunk, from: Math.max(from, chunk.from) }
      if (from < chunk.from) rest.push({ from, to: Math.min(to, chunk.from) })
      if (chunk.to < to) rest.push({ from: Math.max(from, chunk.to), to })
    }
    uncovered = rest
  }
}

/**
 * Translates a source offset that no stored offset mapping covers. That happens if Apache's MirrorMaker copied the
 * record, if its mapping was pruned, or if the record has not been copied.
 */
async function translateInGap(
  chunks: readonly ChunkSummary[],
  upstream: number,
  findPoints: FindPoints,
): Promise<Omit<Translation, 'aheadRecords'> & { readonly isAfterMirror?: boolean }> {
  const exactly = (offset: number) => ({ offset, isExact: true, rereadRecords: 0 })
  const before = maxBy(chunks, (chunk) => (chunk.to <= upstream ? chunk.to : undefined))
  const after = maxBy(chunks, (chunk) => (chunk.from > upstream ? -chunk.from : undefined))
  if (before?.to === upstream) return exactly(before.end.downstream)
  if (before === undefined && after!.isFirst) return exactly(after!.downstream)
  const limit = after?.downstream ?? Infinity
  const start = before
    ? { upstream: before.to, downstream: before.end.downstream }
    : { upstream: after!.from - limit, downstream: 0 }
  if (start.downstream >= limit) return exactly(limit)
  // Use an offset sync or checkpoint only if its target offset falls between the neighboring stored offset mappings.
  // Any other is either no improvement, or may date from before the topic was recreated.
  const points = (await findPoints(after === undefined ? 'after-end' : 'before-end')).filter(
    (point) =>
      point.upstream <= upstream &&
      point.downstream > start.downstream &&
      point.downstream <= limit,
  )
  const best = maxBy(points, (point) => point.downstream)
  if (after === undefined && best === undefined) return exactly(start.downstream)
  const point = best ?? start
  const rereadRecords = Math.max(0, Math.min(upstream - point.upstream, limit - point.downstream))
  return {
    offset: point.downstream,
    isExact: false,
    rereadRecords,
    isAfterMirror: after === undefined,
  }
}

/** Counts the copied records that a consumer has passed on one cluster, but would read again on the other. */
async function countBetween<Summary extends ChunkSummary>(
  route: RouteChunks<Summary>,
  side: Side,
  point: Point,
): Promise<number> {
  const other = side === 'upstream' ? 'downstream' : 'upstream'
  let total = 0
  for (const chunk of route.chunks) {
    if (startOf(chunk)[side] >= point[side] || chunk.end[other] <= point[other]) continue
    const before = await locate(route, chunk, side, point[side])
    const beforeOnOther = await locate(route, chunk, other, point[other])
    total += Math.max(0, (before.count ?? chunk.recordCount) - (beforeOnOther.count ?? 0))
  }
  return total
}

/**
 * Within one stored offset mapping, finds the last copied record before `offset`, a source or target offset according
 * to `side`. Returns that record's two offsets plus one, and the number of records up to and including it. Using the
 * next copy's offsets instead would skip any records that other producers wrote in between, and would change the result
 * once that copy arrives.
 */
export async function locate<Summary extends ChunkSummary>(
  { loadRuns }: RouteChunks<Summary>,
  chunk: Summary,
  side: Side,
  offset: number,
): Promise<Point & { readonly count: number | undefined }> {
  let found = { ...startOf(chunk), count: 0 }
  if (offset <= found[side]) return found
  if (offset >= chunk.end[side]) return { ...chunk.end, count: chunk.recordCount }
  const runs = await loadRuns(chunk)
  if (runs === undefined) return { ...found, count: undefined }
  for (const run of runs) {
    const count = Math.min(offset - run[side], run.count)
    if (count <= 0) break
    const { upstream, downstream } = run
    found = {
      upstream: upstream + count,
      downstream: downstream + count,
      count: found.count + count,
    }
  }
  return found
}

function startOf({ from, downstream }: ChunkSummary): Point {
  return { upstream: from, downstream }
}

/** The last of the items with the highest score. Items without a score are left out. */
export function maxBy<Item>(
  items: readonly Item[],
  scoreOf: (item: Item) => number | undefined,
): Item | undefined {
  let best: Item | undefined
  let highest = -Infinity
  for (const item of items) {
    const score = scoreOf(item)
    if (score !== undefined && score >= highest) [best, highest] = [item, score]
  }
  return best
}
