import type { Offset, Timer } from '@samsa/base'
import type { ClientConnection } from '@samsa/client/connection'
import { LogMendError } from '@samsa/log'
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

/** Between two looks for damaged logs. */
const LOOK_INTERVAL_MS = 15_000
/** A mending reads the whole log: one that has failed is not begun again at once. */
const RETRY_MS = 300_000
const FETCH_BYTES_MAX = 1_048_576

/**
 * Mends the followed logs that have a corrupt batch from their leaders, one at a time, while they go on being
 * replicated. It reads as a consumer does, on a connection of its own: a follower's fetch of old offsets would
 * tell the leader that the rest is missing here.
 */
export class Mender {
  readonly #options: LeaderLineOptions
  readonly #checksum: Checksum
  readonly #replications: () => readonly Replication[]
  /** Monotonic. A new leader makes a new replication, which is tried at once. */
  readonly #retryAtMs: WeakMap<Replication, number>
  #timer: Timer | undefined
  #underWay: { readonly replication: Replication; readonly line: LeaderLine } | undefined

  /** `replications` are those that are not over. */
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

  /** A replication has begun or ended. */
  onChange(): void {
    if (this.#underWay?.replication.isOver === true) this.#underWay.line.close()
    const { clock, wheel } = this.#options
    this.#timer ??= wheel.schedule(clock.monotonicMs() + LOOK_INTERVAL_MS, () => void this.#look())
  }

  /** After all replications have ended. */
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

  /** The leader has answered: what it has below the high watermark is what should be here. */
  #isDue(replication: Replication): boolean {
    const { isOver, lag, partition } = replication
    if (isOver || lag < 0 || !partition.log.canBeMended(partition.highWatermark)) return false
    return this.#options.clock.monotonicMs() >= (this.#retryAtMs.get(replication) ?? 0)
  }

  async #mend(replication: Replication): Promise<void> {
    const { clock, logger } = this.#options
    const { leader, name, partition } = replication
    const line = new LeaderLine(leader, this.#options)
    this.#underWay = { replication, line }
    const fields = { partition: name, leader }
    try {
      await partition.log.mend(async (from) => {
        let attempts = 0
        const connection = await line.connect(() => !replication.isOver && attempts++ < 2)
        if (connection === undefined) throw new LogMendError(name, 'the leader cannot be reached')
        return this.#fetch(line, connection, replication, from)
      })
      logger.log('info', 'a log with a corrupt batch was mended from its leader', fields)
    } catch (error) {
      this.#retryAtMs.set(replication, clock.monotonicMs() + RETRY_MS)
      const message = 'a log with a corrupt batch cannot be mended from its leader for now'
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
      // Over a consumer's quota the leader names no partition (KIP-219).
      await line.pause(response.throttleTimeMs)
      return undefined
    }
    if (answer?.errorCode !== ErrorCode.NONE) {
      const error = errorName(answer?.errorCode ?? response.errorCode)
      throw new LogMendError(name, `the leader answers ${error} at offset ${from}`)
    }
    // As for a log that is empty: the first batch may begin before the offset.
    const place = { logStartOffset: from, logEndOffset: from }
    const records = answer.records?.pieces[0] ?? new Uint8Array(0)
    const { bytes, fault } = checkFetched(records, place, leaderEpoch, this.#checksum)
    if (fault !== '') throw new LogMendError(name, fault)
    return bytes
  }
}
