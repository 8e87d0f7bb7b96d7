import {
  BrokerError,
  partitionNameOf,
  type TopicPartition,
  type Uuid,
  ZERO_UUID,
} from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  BatchWalker,
  ensureValid,
  ErrorCode,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  type FetchResponseTopicPartition,
  openRecords,
} from '@samsa/protocol'
import type { OffsetAt } from '../admin/offsets.ts'
import type { Outcomes } from '../admin/outcome.ts'
import { describeTopics, type TopicDescription } from '../admin/topics.ts'
import { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, errorFromCode } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { AbortedBatches } from './aborted-batches.ts'
import type { ConsumedRecord } from './fetched-records.ts'
import { offsetsFor } from './list-offsets.ts'
import { convertOldFormats, ensureConverted } from './old-formats.ts'
import { type ConsumerOptions, isolationCode, type IsolationLevel } from './options.ts'

const PARTITION_BYTES_MAX = 256 * 1024
const RESPONSE_BYTES_MAX = 1024 * 1024

export interface ReadTarget extends TopicPartition {
  readonly topicId: Uuid
  readonly offset: number
  /** The leader epoch of the batch that ends at `offset`, with which the leader detects truncation; -1 if unknown. */
  readonly lastEpoch: number
}

export interface ReadOptions {
  readonly partitionBytesMax?: number
  readonly responseBytesMax?: number
  /** Overrides the reader's isolation level. */
  readonly isolationLevel?: IsolationLevel
  /** Ends the Fetch with an error. That closes its connection, because the protocol cannot end a wait. */
  readonly signal?: AbortSignal
}

export interface ReadBatch {
  /** Valid until the next batch is taken. Its CRC has not been checked. */
  readonly batch: BatchView
  /** Always false with read_uncommitted, where the broker does not list aborted transactions. */
  readonly isAborted: boolean
}

export interface RecordVisitor {
  /** Returns false to stop after this record. */
  onRecord(record: ConsumedRecord): boolean
  /** The offsets from `offset` up to `nextOffset` are in a batch that cannot be decoded. */
  onCorruptBatch(offset: number, nextOffset: number, reason: string): void
}

/** One partition's part of a Fetch response. */
export type ReadResult =
  | { readonly error: ClientError }
  | {
      readonly error?: undefined
      /** The offset after the last record that the isolation level allows. */
      readonly endOffset: number
      /** Set if the leader lacks the batch of `lastEpoch`: its log differs from this offset on, or earlier. */
      readonly divergingOffset: number | undefined
      /** The record batches, of which the last may be incomplete. Old message formats are converted. */
      readonly bytes: Uint8Array
      /** Visits the records, and returns the position at which to continue. Throws `ClientError` for a corrupt old format. */
      visit(visitor: RecordVisitor): Pick<ReadTarget, 'offset' | 'lastEpoch'>
      /** Yields every batch, including control batches and aborted ones. Throws `ClientError` for a corrupt old format. */
      batches(): Iterable<ReadBatch>
    }

/**
 * Fetches from any offsets without keeping positions, for a caller that serves many readers of the same partitions.
 * The caller refreshes the metadata and retries.
 */
export class PartitionReader {
  readonly #cluster: Cluster
  readonly #tools: BatchTools
  readonly #isolationLevel: IsolationLevel

  constructor(options: ConsumerOptions) {
    this.#cluster = new Cluster({ ...options, allowsTopicCreation: false })
    this.#tools = options.tools
    this.#isolationLevel = options.isolationLevel ?? 'read_uncommitted'
  }

  /** Fetches the topics' metadata, which also updates `leaderOf`. */
  describeTopics(names: readonly string[]): Promise<Outcomes<TopicDescription>> {
    return describeTopics(this.#cluster, names)
  }

  forget(topic: string): void {
    this.#cluster.forget(topic)
  }

  /** The leader's broker ID; -1 if unknown. */
  leaderOf({ topic, partition }: TopicPartition): number {
    return this.#cluster.metadata.leaderOf(topic, partition)
  }

  /** Returns one offset for each partition; -1 if no record is at or after a timestamp. */
  offsets(
    partitions: readonly TopicPartition[],
    at: OffsetAt,
    isolationLevel: IsolationLevel = this.#isolationLevel,
  ): Promise<readonly number[]> {
    return offsetsFor(this.#cluster, partitions, at, isolationLevel)
  }

  /**
   * Sends one Fetch request. Results are in input order, and undefined for a partition that a throttled response
   * omits. Requests that wait have a connection of their own. Rejects with `ClientError`.
   */
  async fetch(
    nodeId: number,
    targets: readonly ReadTarget[],
    waitMsMax: number,
    options: ReadOptions = {},
  ): Promise<readonly (ReadResult | undefined)[]> {
    const { partitionBytesMax = PARTITION_BYTES_MAX, responseBytesMax = RESPONSE_BYTES_MAX } =
      options
    const level = options.isolationLevel ?? this.#isolationLevel
    const connection = await this.#cluster.broker(nodeId, waitMsMax > 0 ? 'fetch' : 'requests')
    // From version 13 on, Fetch names topics by ID, so a recreated topic is not mistaken for the old one.
    // With ZooKeeper, topics have no IDs until `inter.broker.protocol.version` is 2.8.
    const hasIds = targets.every(({ topicId }) => topicId !== ZERO_UUID)
    const version = connection.versionOf(fetchApi, hasIds ? 13 : 12)
    const topics = [...Map.groupBy(targets, ({ topic }) => topic)].map(([topic, ofTopic]) =>
      fetchRequestTopic({
        ...(version >= 13 ? { topicId: ofTopic[0]!.topicId } : { topic }),
        partitions: ofTopic.map(({ partition, offset, lastEpoch }) =>
          fetchRequestTopicPartition({
            partition,
            currentLeaderEpoch: this.#cluster.metadata.leaderEpochOf(topic, partition),
            fetchOffset: offset,
            lastFetchedEpoch: version >= 12 ? lastEpoch : -1,
            partitionMaxBytes: partitionBytesMax,
          }),
        ),
      }),
    )
    const limits = { maxWaitMs: waitMsMax, minBytes: 1, maxBytes: responseBytesMax }
    const isolationLevel = isolationCode(level)
    const request = fetchRequest({ replicaId: -1, ...limits, isolationLevel, topics })
    const { signal } = options
    if (signal?.aborted) throw new ClientError('CLIENT_CLOSED', 'the Fetch was aborted.')
    const close = (): void => connection.close()
    signal?.addEventListener('abort', close)
    const response = await connection
      .send(fetchApi, version, request)
      .finally(() => signal?.removeEventListener('abort', close))
    ensureNoError('Fetch', response.errorCode)
    const keyOf = (at: { topic: string; topicId: Uuid }, partition: number): string =>
      `${version >= 13 ? at.topicId : at.topic} ${partition}`
    const results = new Map(
      response.responses.flatMap((topic) =>
        topic.partitions.map((it) => [keyOf(topic, it.partitionIndex), it] as const),
      ),
    )
    return targets.map((target) => {
      const result = results.get(keyOf(target, target.partition))
      return result && this.#toResult(target, result, level)
    })
  }

  close(): void {
    this.#cluster.close()
  }

  #toResult(
    target: ReadTarget,
    result: FetchResponseTopicPartition,
    level: IsolationLevel,
  ): ReadResult {
    if (result.errorCode !== ErrorCode.NONE) {
      return { error: errorFromCode(`Fetch for ${partitionNameOf(target)}`, result.errorCode) }
    }
    const isCommitted = level === 'read_committed'
    const { epoch, endOffset } = result.divergingEpoch
    const bytes = convertOldFormats(result.records?.pieces[0] ?? new Uint8Array(), this.#tools)
    return {
      endOffset: isCommitted ? result.lastStableOffset : result.highWatermark,
      divergingOffset: epoch >= 0 ? endOffset : undefined,
      bytes,
      visit: (visitor) => visitRecords(target, bytes, result, this.#tools, visitor),
      batches: () => walkFetched(bytes, result),
    }
  }
}

function* walkFetched(
  bytes: Uint8Array,
  { abortedTransactions }: FetchResponseTopicPartition,
): Generator<ReadBatch> {
  const walker = new BatchWalker(bytes)
  const aborted = new AbortedBatches(abortedTransactions)
  while (walker.next()) {
    const { batch } = walker
    ensureConverted(batch.magic)
    yield { batch, isAborted: aborted.has(batch) }
  }
}

function visitRecords(
  { topic, partition, offset: from }: ReadTarget,
  bytes: Uint8Array,
  { abortedTransactions, highWatermark }: FetchResponseTopicPartition,
  tools: BatchTools,
  visitor: RecordVisitor,
): Pick<ReadTarget, 'offset' | 'lastEpoch'> {
  const walker = new BatchWalker(bytes)
  const aborted = new AbortedBatches(abortedTransactions)
  let next = from
  let lastEpoch = -1
  let hasVisited = false
  while (walker.next()) {
    const { batch } = walker
    ensureConverted(batch.magic)
    const isSkipped = aborted.has(batch) || batch.isControl
    if (batch.nextOffset <= next) continue
    const before = { offset: next, lastEpoch }
    lastEpoch = batch.leaderEpoch
    try {
      ensureValid(batch, tools.checksum)
      const cursor = isSkipped ? undefined : openRecords(batch, tools.compression)
      while (cursor?.next() === true) {
        const { offset, timestamp, exactTimestamp, key, value, headers } = cursor
        if (offset < next) continue
        next = offset + 1
        const record = {
          topic,
          partition,
          offset,
          timestamp,
          exactTimestamp,
          isLogAppendTime: batch.isLogAppendTime,
          key,
          value,
          headers,
          leaderEpoch: lastEpoch,
          highWatermark,
        }
        hasVisited = true
        if (!visitor.onRecord(record)) return { offset: next, lastEpoch }
      }
    } catch (error) {
      if (!(error instanceof BrokerError)) {
        // After a local failure, such as lack of memory, a retry must not visit the earlier batches again.
        if (hasVisited && next === before.offset) return before
        throw error
      }
      hasVisited = true
      visitor.onCorruptBatch(next, batch.nextOffset, error.message)
      lastEpoch = -1
    }
    next = Math.max(next, batch.nextOffset)
  }
  return { offset: next, lastEpoch }
}
