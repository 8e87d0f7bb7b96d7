import type { Collection } from './collection.ts'
import { BATCH_PARTITIONS_MAX, type KnownPartition, type Lookup, lookUp } from './known-topics.ts'

/** For each partition, the next offset that each lagging consumer group has to read. The list may have duplicates. */
export type UnconsumedOffsets = ReadonlyMap<KnownPartition, readonly number[]>

export interface SearchLimits {
  readonly lookupsMax: number
  /** The time limit for one scrape's ListOffsets by timestamp, since each may make a broker read a slow disk. */
  readonly durationMsMax: number
}

interface Search extends Lookup {
  readonly at: number
  readonly offset: number
}

/**
 * Uses ListOffsets by timestamp to find the age of unconsumed records, if earlier scrapes do not give it precisely
 * enough. A request holds one lookup per partition, so a search takes several rounds. A search that reaches the limits
 * continues in the next scrape.
 */
export async function searchRecordTimes(
  collection: Collection,
  unconsumed: UnconsumedOffsets,
  { durationMsMax, lookupsMax }: SearchLimits,
): Promise<void> {
  const { clock, startMs } = collection
  const endMs = clock.monotonicMs() + durationMsMax
  // Skip partitions whose offsets this scrape could not read, since timestamp lookups would likely fail too.
  const queue = [...unconsumed.keys()].filter(({ readMs }) => readMs === startMs)
  const searchAtLeader = async (searches: readonly Search[]): Promise<void> => {
    for (const [index, found] of (await lookUp(collection, searches)).entries()) {
      if (found === undefined) continue
      const { known, offset, at } = searches[index]!
      known.timeline.applyLookup(offset, at, found)
      queue.push(known)
    }
  }
  let lookupsLeft = lookupsMax
  let next = 0
  while (next < queue.length && lookupsLeft > 0 && clock.monotonicMs() < endMs) {
    const nowMs = clock.wallMs()
    const round: Search[] = []
    while (next < queue.length && round.length < Math.min(lookupsLeft, BATCH_PARTITIONS_MAX)) {
      const known = queue[next++]!
      const search = nextSearch(known, unconsumed.get(known)!, nowMs)
      if (search !== undefined) round.push(search)
    }
    lookupsLeft -= round.length
    const byLeader = Map.groupBy(round, ({ known }) => known.leader)
    await Promise.all(byLeader.values().map(searchAtLeader))
  }
}

function nextSearch(
  known: KnownPartition,
  offsets: readonly number[],
  nowMs: number,
): Search | undefined {
  for (const offset of offsets) {
    const at = known.timeline.nextLookup(offset, nowMs)
    if (at !== undefined) return { known, offset, at }
  }
  return undefined
}
