/** Looks at the objects of segments that the metadata lists as copied. Nothing here is cached. */
import { forEachLimited, messageOf, offset, partitionNameOf } from '@samsa/base'
import { isStoreError } from '@samsa/object-store/core'
import { findUncovered, type OffsetRange, overlaps } from '../metadata/spans.ts'
import { METADATA_TOPIC, type RemoteSegment } from '../metadata/types.ts'
import { keyToRead } from '../segments/keys.ts'
import type { SegmentStore } from '../segments/types.ts'
import { isUnreadableObject, TierError } from '../work/problems.ts'
import type { TaskContext } from './context.ts'
import type { TieredLog } from './types.ts'

export const INSPECTIONS_AT_ONCE = 4

/** Returns what is wrong, unless all three objects exist and have the right sizes. Rejects if the store fails. */
export async function inspectCopy(
  store: SegmentStore,
  segment: RemoteSegment,
  signal?: AbortSignal,
): Promise<string | undefined> {
  // One corrupt response must not make a copy look damaged.
  return (await inspectOnce(store, segment, signal)) && inspectOnce(store, segment, signal)
}

async function inspectOnce(
  store: SegmentStore,
  segment: RemoteSegment,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  try {
    const { sizeBytes, storedBytes } = await store.readManifest(segment, signal)
    if (sizeBytes !== segment.sizeBytes)
      return `${keyToRead(store.prefix, segment, 'manifest')} states a wrong size`
    for (const kind of ['indexes', 'log'] as const) {
      const key = keyToRead(store.prefix, segment, kind)
      const position = Math.max(0, storedBytes[kind] - 1)
      const tail = await store.objects.read(key, { position, sizeBytes: 2 }, signal)
      if (position + tail.length !== storedBytes[kind])
        return `${key} does not have ${storedBytes[kind]} bytes`
    }
    return undefined
  } catch (error) {
    if (!isStoreError(error, 'STORE_NOT_FOUND') && !isUnreadableObject(error)) throw error
    return messageOf(error).replace(/\.$/, '')
  }
}

/** Returns the ranges from an offset on in which a log has local records. */
export function listLocalRanges(log: TieredLog, from: number): OffsetRange[] {
  const closed = log.tier.closedSegments(offset(from))
  const start = Math.max(from, log.localLogStartOffset)
  const rest = { baseOffset: closed.at(-1)?.nextOffset ?? offset(0), nextOffset: log.logEndOffset }
  return [...closed, ...(log.tier.bytesFrom(rest.baseOffset) > 0 ? [rest] : [])]
    .map(({ baseOffset, nextOffset: to }) => ({ from: offset(Math.max(baseOffset, start)), to }))
    .filter((range) => range.from < range.to)
}

/** Rejects unless the store has intact copies of the ranges that a restart of the log would leave out. */
export async function requireCopies(
  { host, metadata }: TaskContext,
  log: TieredLog,
  ranges: readonly OffsetRange[],
  signal: AbortSignal,
): Promise<void> {
  const recorded = (await metadata.catchUp(log))
    .finished()
    .filter((segment) => ranges.some((range) => overlaps(segment, range)))
  const faults = new Map<RemoteSegment, string | undefined>()
  await forEachLimited(recorded, INSPECTIONS_AT_ONCE, async (segment) => {
    faults.set(segment, await inspectCopy(host.store, segment, signal))
  })
  const intact = recorded.filter((segment) => faults.get(segment) === undefined)
  const [gap] = ranges.flatMap((range) => findUncovered(intact, range))
  if (gap === undefined) return
  const damaged = recorded.find((segment) => overlaps(segment, gap))
  const why = damaged === undefined ? `${METADATA_TOPIC} lists none` : faults.get(damaged)
  throw new TierError(
    `the log of ${partitionNameOf(log)} is not replaced, because offsets ${gap.from} to ${gap.to - 1} have no copy ` +
      `(${why}). Restore the objects. Otherwise stop this broker and move the partition's directory to a safe place, ` +
      'because it may have the only copy.',
  )
}
