import type { Offset } from '@samsa/base'
import type { LogCore } from '../partition/log-core.ts'
import type { Segment } from '../segment/segment.ts'
import { groupSegments, type IndexBytes } from './group-segments.ts'

/**
 * Splits closed segments into the groups in which they are cleaned. A damaged segment gets a group of its own.
 * Rejects with `DiskError`.
 */
export async function buildCleaningGroups(
  core: LogCore,
  segments: readonly Segment[],
  endOffset: Offset,
): Promise<Segment[][]> {
  const { disk } = core.environment
  const bytesOf = async (path: string): Promise<number> => (await disk.status(path))?.sizeBytes ?? 0
  const indexBytes = new Map<Segment, IndexBytes>()
  for (const segment of segments) {
    indexBytes.set(segment, {
      offsetIndexBytes: await bytesOf(segment.offsetIndex.entries.file.path),
      timeIndexBytes: await bytesOf(segment.timeIndex.entries.file.path),
    })
  }
  const { segmentBytes, segmentIndexBytes } = core.config
  const limits = { segmentBytes, segmentIndexBytes, endOffset }
  const groups = groupSegments(segments, limits, (segment) => indexBytes.get(segment)!)
  return groups.flatMap(splitAtDamage)
}

function splitAtDamage(group: readonly Segment[]): Segment[][] {
  const parts: Segment[][] = []
  for (const segment of group) {
    const last = parts.at(-1)
    if (last === undefined || last[0]!.isDamaged || segment.isDamaged) parts.push([segment])
    else last.push(segment)
  }
  return parts
}
