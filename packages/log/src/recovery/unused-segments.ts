import { findEnd } from '../manifest/compare-segments.ts'
import type { Segment } from '../segment/segment.ts'
import { type LoadingLog, removeSegments } from './loading-log.ts'

/**
 * Removes empty segments that start inside the segment before them. Apache Kafka and earlier releases leave one behind
 * if a roll fails and later batches still fit into the old segment. It would hide those batches.
 */
export async function removeUnusedSegments(log: LoadingLog): Promise<void> {
  const { config, environment, path, segments } = log
  const listed = new Set(log.manifest?.segments.map(({ baseOffset }) => baseOffset))
  const scan = ({ baseOffset, sizeBytes }: Segment): ReturnType<typeof findEnd> =>
    findEnd(environment.disk, { path, sizes: new Map([[baseOffset, sizeBytes]]) }, baseOffset)
  for (let index = 1; index < segments.length; index += 1) {
    const segment = segments.at(index)!
    const { baseOffset, sizeBytes } = segment
    const mayBeEmpty = sizeBytes === 0 || (config.preallocate && sizeBytes === config.segmentBytes)
    if (!mayBeEmpty || listed.has(baseOffset) || (await scan(segment)).validBytes > 0) continue
    // A corrupt header could fake the overlap, but removing an empty segment loses no record even then.
    if ((await scan(segments.at(index - 1)!)).nextOffset <= baseOffset) continue
    environment.logger.log('warn', 'removing an empty segment that a failed roll has left', {
      path: segment.log.path,
    })
    await removeSegments(log, segments.remove(index, 1))
    await environment.disk.syncDirectory(path)
    index -= 1
  }
}
