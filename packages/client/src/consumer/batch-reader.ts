import { BrokerError, type TopicPartition } from '@samsa/base'
import {
  type BatchTools,
  BatchView,
  BatchWalker,
  ensureValid,
  type FetchResponseTopicPartition,
  LOG_OVERHEAD,
  MAGIC_V2,
} from '@samsa/protocol'
import { Cluster } from '../cluster/cluster.ts'
import { AbortedBatches } from './aborted-batches.ts'
import { Fetcher } from './fetcher.ts'
import { convertOldFormats, ensureConverted } from './old-formats.ts'
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts'
import { PartitionState } from './partition-state.ts'
import type { ReadTarget } from './read-result.ts'
import { ResponsePool } from './response-pool.ts'

/** Charged for each result, so that the number of results without records is limited too. */
const RESULT_OVERHEAD_BYTES = 256
/** A partition's share of a Fetch has at least this size, so that the broker's reads stay large. */
const SHARE_BYTES_MIN = 256 * 1024
/** It also has room for this many batches, because a broker may send the part of one more that fits. */
const SHARE_BATCHES_MIN = 16

/** Why a partition is no longer fetched. `BatchReader.seek` resumes it. */
export type FetchStop =
  | { readonly kind: 'error'; readonly error: Error }
  /** The leader lacks records that were read. `epoch` is the last one that both share, and ends at `endOffset`. */
  | { readonly kind: 'truncated'; readonly epoch: number; readonly endOffset: number }
  /** The next batch cannot be read. `nextOffset` follows it, or is -1 if that is unknown. */
  | { readonly kind: 'corrupt'; readonly reason: string; readonly nextOffset: number }

/** One partition's part of a Fetch response. */
export interface FetchedBatches extends TopicPartition {
  /** The requested offset. The first batch may start before it. */
  readonly offset: number
  /** Batches with valid CRCs, without control batches, empty batches and aborted ones. The caller may modify them. */
  readonly batches: readonly BatchView[]
  /** The offset after all that was read, including the batches that were left out. */
  readonly nextOffset: number
  /** The leader epoch of the batch that ends at `nextOffset`; -1 if unknown. */
  readonly lastEpoch: number
  /** -1 after an error. */
  readonly logStartOffset: number
  /** The offset after the last record that the isolation level allows; -1 after an error. */
  readonly endOffset: number
  readonly stop: FetchStop | undefined
}

/**
 * Reads whole batches without decompressing them. It names topics by ID, so it never reads a recreated topic in place
 * of the old one, and it never resets an offset by itself.
 */
export class BatchReader {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  readonly #fetcher: Fetcher
  readonly #states = new Map<string, PartitionState>()
  readonly #stopped = new Set<PartitionState>()
  readonly #pool = new ResponsePool()
  #fetched: FetchedBatches[] = []
  #bufferedBytes = 0
  #wake: (() => void) | undefined

  constructor(options: ConsumerOptions) {
    this.#settings = consumerSettings({ ...options, offsetReset: 'none' })
    this.#cluster = new Cluster({
      ...options,
      allowsTopicCreation: false,
      takeFetchBuffer: (sizeBytes) => this.#pool.take(sizeBytes),
    })
    this.#fetcher = new Fetcher(this.#cluster, this.#settings, () => this.#onChange(), {
      isFull: () => this.#bufferedBytes >= this.#settings.bufferedBytesMax,
      divide: (states) => divideFetch(states, this.#settings),
      accept: (state, result) => this.#accept(state, result),
    })
  }

  /** Starts to read partitions, or resumes stopped ones. */
  async seek(targets: readonly ReadTarget[]): Promise<void> {
    await this.#cluster.loadTopics([...new Set(targets.map(({ topic }) => topic))])
    for (const { topic, partition, topicId, offset, lastEpoch = -1 } of targets) {
      const state = new PartitionState(topic, partition)
      state.seek(offset, lastEpoch)
      state.topicId = topicId
      state.lastFetchedEpoch = lastEpoch
      this.#drop(state.name)
      this.#states.set(state.name, state)
    }
    this.#fetcher.states = [...this.#states.values()]
    this.#fetcher.pump()
  }

  /** Returns all that has been fetched, in order. Returns nothing after the timeout, or if the reader is closed. */
  async poll(waitMsMax: number): Promise<readonly FetchedBatches[]> {
    if (this.#fetched.length === 0) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = this.#cluster.settings.clock.setTimer(waitMsMax, resolve)
      this.#wake = resolve
      await promise
      timer.cancel()
    }
    this.#fetcher.throwIfFailed()
    const fetched = this.#fetched
    if (fetched.length === 0) this.#pool.clear()
    this.#fetched = []
    this.#bufferedBytes = 0
    this.#fetcher.pump()
    return fetched
  }

  /** Lets later responses overwrite the batches of one `poll`. Nothing may read them any more, not even a socket. */
  recycle(fetched: readonly FetchedBatches[]): void {
    for (const { batches } of fetched) if (batches[0]) this.#pool.giveBack(batches[0].bytes.buffer)
  }

  close(): void {
    this.#fetcher.close()
    this.#cluster.close()
    this.#wake?.()
  }

  #drop(name: string): void {
    const state = this.#states.get(name)
    if (state === undefined) return
    state.isAssigned = false
    state.clearRetryState()
    this.#stopped.delete(state)
  }

  #onChange(): void {
    for (const state of this.#states.values()) {
      if (state.failure === undefined || this.#stopped.has(state)) continue
      const { topic, partition, position, lastFetchedEpoch, failure } = state
      this.#stopped.add(state)
      this.#fetched.push({
        topic,
        partition,
        offset: position,
        batches: [],
        nextOffset: position,
        lastEpoch: lastFetchedEpoch,
        logStartOffset: -1,
        endOffset: -1,
        stop: { kind: 'error', error: failure },
      })
    }
    if (this.#fetched.length > 0) this.#wake?.()
  }

  #accept(state: PartitionState, result: FetchResponseTopicPartition): void {
    const { topic, partition, fetchOffset: offset } = state
    const isCommitted = this.#settings.isolationLevel === 'read_committed'
    const read = readBatches(state, result, this.#settings.tools)
    this.#fetched.push({
      topic,
      partition,
      offset,
      ...read,
      logStartOffset: result.logStartOffset,
      endOffset: isCommitted ? result.lastStableOffset : result.highWatermark,
    })
    this.#bufferedBytes += (result.records?.sizeBytes ?? 0) + RESULT_OVERHEAD_BYTES
    state.position = state.fetchOffset = read.nextOffset
    state.lastFetchedEpoch = read.lastEpoch
    // A response without batches may mean that the next one exceeds the partition's share.
    state.batchBytes =
      read.batches.reduce((max, { sizeBytes }) => Math.max(max, sizeBytes), 0) || Infinity
    if (read.stop !== undefined) state.pause()
  }
}

/**
 * Divides a Fetch among the partitions that have a backlog. Otherwise a few of them would fill each response, and a
 * caller that produces the batches would send small requests, because a Produce has only one batch of each partition.
 */
function divideFetch(
  states: readonly PartitionState[],
  { fetchBytesMax, partitionFetchBytesMax }: ConsumerSettings,
): void {
  const behindCount = states.filter((it) => it.fetchOffset < it.highWatermark).length
  const shareBytes = Math.max(SHARE_BYTES_MIN, Math.floor(fetchBytesMax / behindCount))
  for (const state of states) {
    const bytes = Math.max(shareBytes, SHARE_BATCHES_MIN * state.batchBytes)
    state.bytesMax = Math.min(bytes, partitionFetchBytesMax)
  }
}

function readBatches(
  state: PartitionState,
  { records, abortedTransactions, divergingEpoch }: FetchResponseTopicPartition,
  tools: BatchTools,
): Pick<FetchedBatches, 'batches' | 'nextOffset' | 'lastEpoch' | 'stop'> {
  const batches: BatchView[] = []
  let { fetchOffset: nextOffset, lastFetchedEpoch: lastEpoch } = state
  if (divergingEpoch.epoch >= 0) {
    return { batches, nextOffset, lastEpoch, stop: { kind: 'truncated', ...divergingEpoch } }
  }
  const walker = new BatchWalker(convertOldFormats(records?.pieces[0] ?? new Uint8Array(), tools))
  const aborted = new AbortedBatches(abortedTransactions)
  const { batch } = walker
  let start = 0
  try {
    for (; walker.next(); start = walker.position) {
      ensureConverted(batch.magic)
      ensureValid(batch, tools.checksum)
      const isSkipped = aborted.has(batch) || batch.isControl || batch.recordsCount === 0
      if (batch.nextOffset <= nextOffset) continue
      if (!isSkipped) batches.push(new BatchView(batch.bytes, batch.position))
      nextOffset = batch.nextOffset
      lastEpoch = batch.leaderEpoch
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    const isFramed = walker.position > start && batch.magic === MAGIC_V2
    const after = isFramed ? offsetAfterCorrupt(walker) : -1
    const stop = { kind: 'corrupt', reason: error.message, nextOffset: after } as const
    return { batches, nextOffset, lastEpoch, stop }
  }
  return { batches, nextOffset, lastEpoch, stop: undefined }
}

/** Prefers the base offset of the next batch, because the corrupt batch's own header may be damaged. */
function offsetAfterCorrupt({ batch, position, end }: BatchWalker): number {
  const hasNext = end - position >= LOG_OVERHEAD
  return hasNext ? new BatchView(batch.bytes, position).baseOffset : batch.nextOffset
}
