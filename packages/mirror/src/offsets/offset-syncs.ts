import { partitionNameOf, type TopicPartition } from '@samsa/base'
import { decodeOffsetSync } from '../flow/formats.ts'
import type { StoredRecord } from './offset-map.ts'
import { maxBy, type Point } from './translate.ts'

const PARTITION_SYNCS_MAX = 64

interface Sync extends Point {
  readonly writtenAt: number
}

/** A sample of MirrorMaker's offset syncs, to translate offsets for which Samsa has recorded no exact target offset. */
export class OffsetSyncs {
  readonly #partitions = new Map<string, Sync[]>()

  replay(record: StoredRecord): void {
    const sync = decodeOffsetSync(record)
    if (sync === undefined) return
    const { upstream, downstream } = sync
    const known = this.#partitions.get(partitionNameOf(sync)) ?? []
    const last = known.at(-1)
    // If an offset sync goes backwards, discard the partition's earlier ones. The source or remote topic may have been
    // recreated, and offset syncs have no topic IDs with which to check.
    const isRewind =
      last !== undefined && (upstream <= last.upstream || downstream < last.downstream)
    const syncs = isRewind ? [] : known
    syncs.push({ upstream, downstream, writtenAt: record.timestamp })
    if (syncs.length > PARTITION_SYNCS_MAX) dropOne(syncs)
    this.#partitions.set(partitionNameOf(sync), syncs)
  }

  clear(): void {
    this.#partitions.clear()
  }

  /**
   * Translates a source offset with the nearest offset sync at or before it, so that a consumer skips no records. Only
   * offset syncs with a timestamp after `writtenAfter` are used.
   */
  find(
    partition: TopicPartition,
    upstream: number,
    writtenAfter: number = -Infinity,
  ): Point | undefined {
    const sync = this.#partitions
      .get(partitionNameOf(partition))
      ?.findLast((each) => each.upstream <= upstream && each.writtenAt > writtenAfter)
    if (sync === undefined) return undefined
    // An offset sync locates only one record, so any later source offset translates to just after that record's copy.
    const step = sync.upstream === upstream ? 0 : 1
    return { upstream: sync.upstream + step, downstream: sync.downstream + step }
  }
}

/**
 * Drops one of a partition's offset syncs from memory, never the first or last. It is chosen so that the remaining ones
 * are densest near the log end, where most consumer groups have their offsets.
 */
function dropOne(syncs: Sync[]): void {
  const end = syncs.at(-1)!.upstream
  const inner = syncs.slice(1, -1).map((_, index) => index + 1)
  const dropped = maxBy(inner, (at) => {
    const [before, after] = [syncs[at - 1]!.upstream, syncs[at + 1]!.upstream]
    return (end - after) / (after - before)
  })
  syncs.splice(dropped!, 1)
}
