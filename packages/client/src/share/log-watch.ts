import { ErrorCode } from '@samsa/protocol'
import { listOffsetsAt } from '../admin/offsets.ts'
import type { Cluster } from '../cluster/cluster.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import { plainFetch } from './plain-fetch.ts'
import type { SharePartitions } from './share-session.ts'

const WAIT_MS_MAX = 10_000

/**
 * - `started`: the watch reports all records from now on, but none that were appended before.
 * - `continued`: a Fetch has ended without records.
 * - `ended`: a log has grown, or a request has failed.
 */
export type WatchEvent = 'started' | 'continued' | 'ended'

/**
 * Waits for new records at one leader, with a Fetch at the end of each log. Unlike a waiting ShareFetch, that reserves
 * no part of a poll's record limit, and leaves the share session free for acknowledgements.
 */
export class LogWatch {
  readonly #cluster: Cluster
  readonly #nodeId: number
  readonly #onEvent: (event: WatchEvent) => void
  /** The high watermarks of the watched partitions, by `partitionKey`. */
  #endOffsets: ReadonlyMap<string, number> = new Map()
  #isInFlight = false

  constructor(cluster: Cluster, nodeId: number, onEvent: (event: WatchEvent) => void) {
    this.#cluster = cluster
    this.#nodeId = nodeId
    this.#onEvent = onEvent
  }

  covers(partitions: SharePartitions): boolean {
    return partitions.keys().every((key) => this.#endOffsets.has(key))
  }

  /** Sends the next request, unless one is in flight. Each request ends with one event. */
  async watch(partitions: SharePartitions): Promise<void> {
    if (this.#isInFlight) return
    this.#isInFlight = true
    let event: WatchEvent = 'ended'
    try {
      const connection = await this.#cluster.broker(this.#nodeId, 'watch')
      event = this.covers(partitions)
        ? await this.#awaitRecords(connection, partitions)
        : await this.#listEndOffsets(connection, partitions)
    } catch (error) {
      // The ShareFetch that follows gets and handles the same error.
      if (!(error instanceof ClientError)) throw error
    }
    if (event === 'ended') this.#endOffsets = new Map()
    this.#isInFlight = false
    this.#onEvent(event)
  }

  async #listEndOffsets(
    connection: ClientConnection,
    partitions: SharePartitions,
  ): Promise<WatchEvent> {
    const keys = [...partitions.keys()]
    const queries = [...partitions.values()].map((id) => ({ ...id, at: 'latest' as const }))
    const outcomes = await listOffsetsAt(connection, queries, 'read_uncommitted')
    const endOffsets = new Map<string, number>()
    for (const [index, outcome] of outcomes.entries()) {
      if (!outcome.ok) return 'ended'
      endOffsets.set(keys[index]!, outcome.value.offset)
    }
    this.#endOffsets = endOffsets
    return 'started'
  }

  async #awaitRecords(
    connection: ClientConnection,
    partitions: SharePartitions,
  ): Promise<WatchEvent> {
    const endOffsets = new Map([...this.#endOffsets].filter(([key]) => partitions.has(key)))
    this.#endOffsets = endOffsets
    const positions = [...endOffsets].map(([key, end]) => [end, partitions.get(key)!] as const)
    const maxWaitMs = Math.min(WAIT_MS_MAX, Math.floor(this.#cluster.settings.requestMsMax / 2))
    // The leader sends the first new batch anyway.
    const limits = { maxWaitMs, maxBytes: 1 }
    const results = await plainFetch(connection, positions, limits)
    const isUnchanged = results.every(
      ({ errorCode, records }) => errorCode === ErrorCode.NONE && (records?.sizeBytes ?? 0) === 0,
    )
    return isUnchanged ? 'continued' : 'ended'
  }
}
