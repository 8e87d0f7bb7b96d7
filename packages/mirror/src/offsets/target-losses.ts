/**
 * Finds copied records that the target has lost by truncation, as after an unclean leader election or a restore from a
 * backup. The evidence is a later source-to-target offset mapping that starts after a record on the source, but not
 * after its copy on the target. A fenced task's copies can look like that too, but the first copy of a record never
 * does. So a record counts as lost only if all of its copies do.
 */
import type { MappedRoute } from './offset-map.ts'
import { locate } from './translate.ts'

/** A range of source offsets, from `from` up to, but excluding, `to`. */
interface Range {
  readonly from: number
  readonly to: number
}

/**
 * Returns the first source offset from `sourceStart` on whose copy is lost. `targetEnd` is the remote partition's end
 * offset, and must have been read after the source-to-target offset mappings.
 */
export async function findTargetLoss(
  route: MappedRoute,
  sourceStart: number,
  targetEnd: number = Infinity,
): Promise<number | undefined> {
  const lost: Range[] = []
  const kept: Range[] = [{ from: 0, to: sourceStart }]
  const laterStarts = [{ from: Infinity, downstream: targetEnd }]
  let lowest = targetEnd
  for (const chunk of route.chunks.toReversed()) {
    let rest: Range[] = [chunk]
    for (const start of lowest < chunk.end.downstream ? laterStarts : []) {
      if (start.downstream >= chunk.end.downstream || start.from <= chunk.from) continue
      const first = await locate(route, chunk, 'downstream', start.downstream)
      const last = await locate(route, chunk, 'upstream', start.from)
      if (first.count === undefined || last.upstream <= first.upstream) continue
      lost.push({ from: first.upstream, to: last.upstream })
      rest = rest
        .flatMap(({ from, to }) => [
          { from, to: Math.min(to, first.upstream) },
          { from: Math.max(from, last.upstream), to },
        ])
        .filter(({ from, to }) => from < to)
    }
    kept.push(...rest)
    // Target offset 0 does not prove truncation: with a routing transform, it is also used for a leaderless partition.
    const downstream = chunk.downstream > 0 ? chunk.downstream : (chunk.firstCopy ?? Infinity)
    laterStarts.push({ from: chunk.from, downstream })
    lowest = Math.min(lowest, downstream)
  }
  for (const ranges of [lost, kept]) ranges.sort((one, other) => one.from - other.from)
  for (const range of lost) {
    let offset = range.from
    for (const { from, to } of kept) if (from <= offset) offset = Math.max(offset, to)
    if (offset < range.to) return offset
  }
  return undefined
}
