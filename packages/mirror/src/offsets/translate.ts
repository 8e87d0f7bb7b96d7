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

/** The bounds of a mirrored range of offsets. Its records' target offsets are loaded only to translate one of them. */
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
 * Returns the highest target offset from which every record at or after `upstream` has a copy. `position` is how far
 * the mirror has read the source partition.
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
 * Translates a group's target offset back to the source offset before which it has seen every record. Undefined if the
 * records at that target offset were copied before the first recorded source-to-target offset mapping.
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
  // The mirror's position also limits the result, because it will copy everything after that, perhaps a second time.
  let offset = before?.end.upstream ?? Infinity
  for (const chunk of [...later, chunks.at(-1)!]) {
    if (chunk.from < offset)
      offset = Math.min(offset, (await locate(route, chunk, 'downstream', downstream)).upstream)
  }
  assert(offset < Infinity, 'no chunk or gap bounds the translated source offset')
  // The first target offset after the last mapped record is not counted: it is normally the mirror's commit marker.
  const unknown = before === undefined ? 0 : downstream - before.end.downstream - 1
  const rereadRecords =
    unknown + (await countBetween(route, 'downstream', { upstream: offset, downstream }))
  return { offset, isExact: rereadRecords === 0, rereadRecords, aheadRecords: 0 }
}

/** Whether the recorded offsets of copies prove that a consumer skips records if it fails over at this offset pair. */
export async function skipsRecords<Summary extends ChunkSummary>(
  route: RouteChunks<Summary>,
  point: Point,
): Promise<boolean> {
  const parts: { from: number; split: number; to: number }[] = []
  for (const chunk of route.chunks.filter(({ to }) => to > point.upstream)) {
    // Of this range of source offsets, a consumer at the given target offset misses only those before `split`.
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
 * Picks the stored source-to-target mapping for each source offset from `upstream` on. A later mapping replaces an
 * earlier one only where they overlap: until a repeated copy has caught up, the rest exists only in the first copy.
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

/** Translates a source offset with no recorded target offset: copied by another mirror, too old, or not yet copied. */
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
  // Offset syncs and checkpoints outside the unmapped range are ignored: they may predate a topic's recreation.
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
 * Finds the source and target offsets just after the last copied record before `offset`, and counts the mapped range's
 * records up to there. Unlike the next record's offsets, these are stable, and skip no other producer's records.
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
