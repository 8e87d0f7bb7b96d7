import { type Clock, sleep, type TopicPartition, type Uuid } from '@samsa/base'
import {
  ClientError,
  type ConsumedRecord,
  isRetriable,
  type PartitionReader,
  valueOf,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'

const ATTEMPTS_MAX = 10
const RETRY_MS = 500
/**
 * How long reading an internal topic to its end waits for an open transaction, which hides later records from a
 * `read_committed` reader. A short wait is enough, because the mirror's own transactions are short.
 */
const TRANSACTION_WAIT_MS_MAX = 2000
const TRANSACTION_POLL_MS = 50

/** A client with which the internal topics of one cluster are read. Its isolation level is `read_committed`. */
export interface TailClient {
  readonly reader: PartitionReader
  readonly clock: Clock
}

export interface TailState {
  replay(record: ConsumedRecord): void
  /** Discards the state built from the topic's records, because the topic was deleted or recreated. */
  clear(): void
}

/** Reads partition 0 of an internal topic on demand, each time from where it stopped. */
export class TopicTail {
  readonly #client: TailClient
  readonly #partition: TopicPartition
  readonly #state: TailState
  #topicId: Uuid | undefined
  #position = 0

  constructor(client: TailClient, topic: string, state: TailState) {
    this.#client = client
    this.#partition = { topic, partition: 0 }
    this.#state = state
  }

  /**
   * Reads and applies the records added to the internal topic since the last call. A missing topic counts as empty.
   * Resolves with false on TOPIC_AUTHORIZATION_FAILED.
   */
  async catchUp(): Promise<boolean> {
    try {
      await this.#retry(() => this.#readToEnd())
      return true
    } catch (error) {
      if (error instanceof ClientError && error.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
        return false
      throw error
    }
  }

  /** Fetches the internal topic's record at an offset that was read before, or the next if it was compacted away. */
  readRecord(offset: number): Promise<ConsumedRecord | undefined> {
    const { reader } = this.#client
    return this.#retry(async (isRetry) => {
      if (isRetry) await reader.describeTopics([this.#partition.topic])
      return readFirstRecord(reader, { ...this.#partition, topicId: this.#topicId!, offset })
    })
  }

  async #readToEnd(): Promise<void> {
    const { reader, clock } = this.#client
    const { topic } = this.#partition
    const described = (await reader.describeTopics([topic])).get(topic)!
    const isMissing =
      !described.ok && described.failure.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const topicId = isMissing ? undefined : valueOf(described).topicId
    if (topicId !== this.#topicId) {
      this.#state.clear()
      this.#topicId = topicId
      this.#position = 0
    }
    if (topicId === undefined) return
    const [[start], [end]] = await Promise.all([
      reader.offsets([this.#partition], 'earliest'),
      reader.offsets([this.#partition], 'latest', 'read_uncommitted'),
    ])
    this.#position = Math.max(this.#position, start!)
    for (let waitedMs = 0; this.#position < end! && waitedMs < TRANSACTION_WAIT_MS_MAX;) {
      const offset = this.#position
      this.#position = await visitRecords(reader, { ...this.#partition, topicId, offset }, (it) => {
        this.#state.replay(it)
        return true
      })
      if (this.#position > offset) continue
      await sleep(clock, TRANSACTION_POLL_MS)
      waitedMs += TRANSACTION_POLL_MS
    }
  }

  async #retry<Value>(attempt: (isRetry: boolean) => Promise<Value>): Promise<Value> {
    for (let count = 1; ; count++) {
      try {
        return await attempt(count > 1)
      } catch (error) {
        // A request that timed out is not repeated here, because the Kafka client has already retried it.
        if (!isRetriable(error) || error.code === 'CLIENT_TIMED_OUT' || count === ATTEMPTS_MAX)
          throw error
        await sleep(this.#client.clock, RETRY_MS)
      }
    }
  }
}

interface ReadPosition extends TopicPartition {
  readonly topicId: Uuid
  readonly offset: number
}

/**
 * Returns the first record at or after an offset, using a single Fetch. Returns undefined if the response has no record
 * to deliver, for example only transaction markers or aborted records.
 */
export async function readFirstRecord(
  reader: PartitionReader,
  from: ReadPosition,
): Promise<ConsumedRecord | undefined> {
  let first: ConsumedRecord | undefined
  await visitRecords(reader, from, (record) => {
    first = record
    return false
  })
  return first
}

/** Fetches once, passes the records to `onRecord`, and returns the next offset to fetch. */
async function visitRecords(
  reader: PartitionReader,
  from: ReadPosition,
  onRecord: (record: ConsumedRecord) => boolean,
): Promise<number> {
  const name = `${from.topic}-${from.partition}`
  const leaderId = reader.leaderOf(from)
  if (leaderId < 0)
    throw new ClientError(
      'CLIENT_REFUSED',
      `${name} has no leader.`,
      ErrorCode.LEADER_NOT_AVAILABLE,
    )
  const [result] = await reader.fetch(leaderId, [{ ...from, lastEpoch: -1 }], 0)
  if (result?.error !== undefined) throw result.error
  return result?.visit({ onRecord, onCorruptBatch: () => {} }).offset ?? from.offset
}
