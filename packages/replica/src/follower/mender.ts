import type { Offset, Timer } from '@samsa/base'
import type { ClientConnection } from '@samsa/client/connection'
import { LogRepairError } from '@samsa/log'
import {
  type Checksum,
  ErrorCode,
  errorName,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
} from '@samsa/protocol'
import { checkFetched } from './core/fetched-batches.ts'
import { LeaderLine, type LeaderLineOptions } from './leader-line.ts'
import type { Replication } from './replication.ts'

/** Interval between scans for damaged logs. */
const LOOK_INTERVAL_MS = 15_000
/** Delay before a failed repair is retried. It is long because a repair reads the whole log. */
const RETRY_MS = 300_000
const FETCH_BYTES_MAX = 1_048_576

/**
 * Repairs follower logs that have a corrupt batch from their leaders, one at a time, while replication continues.
 * It fetches as a consumer, on its own connection, because a follower fetch of old offsets would make the leader
 * think that the later records are missing here.
 */
export class Mender {
  readonly #options: LeaderLineOptions
  readonly #checksum: Checksum
  readonly #replications: () => readonly Replication[]
  /** Monotonic time of the next attempt. A new leader gets a new `PartitionFetcher`, so it is tried without delay. */
  readonly #retryAtMs: WeakMap<Replication, number>
  #timer: Timer | undefined
  #underWay: { readonly replication: Replication; readonly line: LeaderLine } | undefined

  /** `replications` returns the active partition fetchers. */
  constructor(
    options: LeaderLineOptions,
    checksum: Checksum,
    replications: () => readonly Replication[],
  ) {
    this.#options = options
    this.#checksum = checksum
    this.#replications = replications
    this.#retryAtMs = new WeakMap()
    this.#timer = undefined
    this.#underWay = undefined
  }

  /** Called when a partition fetcher has started or ended. */
  onChange(): void {
    if (this.#underWay?.replication.isOver === true) this.#underWay.line.close()
    const { clock, wheel } = this.#options
    this.#timer ??= wheel.schedule(clock.monotonicMs() + LOOK_INTERVAL_MS, () => void this.#look())
  }

  /** Call after all partition fetchers have ended. */
  close(): void {
    this.#timer?.cancel()
    this.#underWay?.line.close()
  }

  async #look(): Promise<void> {
    for (const replication of this.#replications()) {
      if (this.#isDue(replication)) await this.#mend(replication)
    }
    this.#timer = undefined
    if (this.#replications().length > 0) this.onChange()
  }

  /**
   * A repair is due only once the leader has responded, which confirms that its records below the high watermark
   * are the right ones.
   */
  #isDue(replication: Replication): boolean {
    const { isOver, lag, partition } = replication
    if (isOver || lag < 0 || !partition.log.canBeRepaired(partition.highWatermark)) return false
    return this.#options.clock.monotonicMs() >= (this.#retryAtMs.get(replication) ?? 0)
  }

  async #mend(replication: Replication): Promise<void> {
    const { clock, logger } = this.#options
    const { leader, name, partition } = replication
    const line = new LeaderLine(leader, this.#options)
    this.#underWay = { replication, line }
    const fields = { partition: name, leader }
    try {
      await partition.log.repair(async (from) => {
        let attempts = 0
        const connection = await line.connect(() => !replication.isOver && attempts++ < 2)
        if (connection === undefined) throw new LogRepairError(name, 'the leader is unreachable')
        return this.#fetch(line, connection, replication, from)
      })
      logger.log('info', 'repaired a corrupt batch by copying the log from the leader', fields)
    } catch (error) {
      this.#retryAtMs.set(replication, clock.monotonicMs() + RETRY_MS)
      const message = 'failed to repair a corrupt batch from the leader; will retry later'
      if (!replication.isOver) logger.log('warn', message, { ...fields, error })
    } finally {
      this.#underWay = undefined
      line.close()
    }
  }

  async #fetch(
    line: LeaderLine,
    connection: ClientConnection,
    { index, leaderEpoch, name, partition: { topic, topicId } }: Replication,
    from: Offset,
  ): Promise<Uint8Array | undefined> {
    const wanted = fetchRequestTopicPartition({
      partition: index,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: from,
      partitionMaxBytes: FETCH_BYTES_MAX,
    })
    const topics = [fetchRequestTopic({ topic, topicId, partitions: [wanted] })]
    const request = fetchRequest({ maxBytes: FETCH_BYTES_MAX, topics })
    const response = await connection.send(fetchApi, connection.versionOf(fetchApi), request)
    const answer = response.responses[0]?.partitions[0]
    if (answer === undefined && response.throttleTimeMs > 0) {
      // If the consumer quota is exceeded, the leader's response has no partitions (KIP-219).
      await line.pause(response.throttleTimeMs)
      return undefined
    }
    if (answer?.errorCode !== ErrorCode.NONE) {
      const error = errorName(answer?.errorCode ?? response.errorCode)
      throw new LogRepairError(name, `the leader returned ${error} at offset ${from}`)
    }
    // Validate as for an empty log, because the first batch may start before the requested offset.
    const place = { logStartOffset: from, logEndOffset: from }
    const records = answer.records?.pieces[0] ?? new Uint8Array(0)
    const { bytes, fault } = checkFetched(records, place, leaderEpoch, this.#checksum)
    if (fault !== '') throw new LogRepairError(name, fault)
    return bytes
  }
}
