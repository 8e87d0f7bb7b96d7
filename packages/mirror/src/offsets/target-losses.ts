/**
 * Finds copied records that the target has lost by truncation, as after an unclean leader election or a restore from a
 * backup. Truncation shows as reused target offsets: if source offset 10 was copied to target offset 50, and a later
 * offset mapping starts at source offset 20 and target offset 45, that copy is gone. A duplicate written by a fenced
 * task can match this pattern without truncation, so a record counts as lost only if all of its copies match.
 */
import type { MappedRoute } from './offset-map.ts'
import { locate } from './translate.ts'

/** A range of source offsets, from `from` up to, but excluding, `to`. */
interface Range {
  readonly from: number
  readonly to: number
}

/**
 * Returns the first source offset at or after `sourceStart` whose copy the target has lost by truncation. Read the
 * remote partition's end offset (`targetEnd`) after the offset mappings, or the newest copies would seem lost.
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
    // An offset mapping that starts at target offset 0 does not prove truncation. A task with a routing transform also
    // records 0 if the remote partition had no leader at startup. Use the offset of its first copy instead.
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
