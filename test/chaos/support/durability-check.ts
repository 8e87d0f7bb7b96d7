import type { PlainClient } from '../../support/plain-client.ts'
import { checkNewest, type CompactedLog } from './check-newest.ts'
import { CHECKED_NOTHING, checkStream, type CheckedTo } from './check-stream.ts'
import { NewestRecords } from './newest-records.ts'
import type { ProduceStream } from './produce-stream.ts'
import { isCompacted } from './stream-shape.ts'

/** Checks that a restarted broker still has what it acknowledged to its producers. */
export class DurabilityCheck {
  readonly #streams: readonly ProduceStream[]
  /** The position up to which each non-compacted partition has been checked for lost records. */
  readonly #checked: Map<ProduceStream, CheckedTo>
  /** The records that each compacted partition is expected to contain. */
  readonly #newest: Map<ProduceStream, NewestRecords>

  constructor(streams: readonly ProduceStream[]) {
    this.#streams = streams
    this.#checked = new Map()
    this.#newest = new Map()
  }

  /**
   * Checks all partitions and throws at the first violated durability guarantee. Returns the totals of what
   * compaction has removed so far.
   */
  async run(client: PlainClient): Promise<CompactedLog> {
    let [compactedRecords, forgottenKeys] = [0, 0]
    for (const stream of this.#streams) {
      await client.waitForLeader(stream.shape.topic, stream.shape.partition)
      if (isCompacted(stream.shape)) {
        const left = await checkNewest(stream, client, this.#newestOf(stream))
        compactedRecords += left.compactedRecords
        forgottenKeys += left.forgottenKeys
      } else {
        const from = this.#checked.get(stream) ?? CHECKED_NOTHING
        this.#checked.set(stream, await checkStream(stream, client, from))
      }
    }
    return { compactedRecords, forgottenKeys }
  }

  /** Makes the next check read each partition from its beginning. */
  fromStart(): this {
    this.#checked.clear()
    return this
  }

  #newestOf(stream: ProduceStream): NewestRecords {
    const newest = this.#newest.get(stream) ?? new NewestRecords(stream)
    this.#newest.set(stream, newest)
    return newest
  }
}
