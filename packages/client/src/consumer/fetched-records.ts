import {
  type BatchTools,
  BatchWalker,
  ensureValid,
  type Int64,
  openRecords,
  RecordCursor,
  type RecordHeader,
} from '@samsa/protocol'
import type { AbortedBatches } from './aborted-batches.ts'
import { ensureConverted } from './old-formats.ts'
import type { PartitionState } from './partition-state.ts'

/** A record as the application receives it. Key, value and headers are views of the Fetch response. */
export interface ConsumedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Milliseconds since 1970; -1 if the record has no timestamp. Rounded above 2^53. */
  readonly timestamp: number
  /** The exact timestamp: a bigint if a number would lose precision. */
  readonly exactTimestamp: Int64
  /** True if the broker set the timestamp (LogAppendTime) instead of the producer (CreateTime). */
  readonly isLogAppendTime?: boolean
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  /** The leader epoch of the record's batch; -1 if it has none. */
  readonly leaderEpoch: number
  /** The partition's high watermark in the Fetch response that contained the record. */
  readonly highWatermark: number
}

const NO_HEADERS: readonly RecordHeader[] = []

/**
 * Returns the offset after the last complete batch in fetched data, or the given fetch offset if there is none.
 * Reads only batch headers.
 */
export function nextFetchOffset(bytes: Uint8Array, from: number): number {
  const walker = new BatchWalker(bytes)
  let next = from
  while (walker.next()) {
    const { batch } = walker
    ensureConverted(batch.magic)
    next = batch.nextOffset
  }
  return Math.max(from, next)
}

/**
 * One partition's records from one Fetch response, decoded incrementally. Skips control batches, aborted batches
 * and records before the consumer's position. Throws if the data is corrupt.
 */
export class FetchedRecords {
  readonly state: PartitionState
  readonly sizeBytes: number
  readonly #seeks: number
  readonly #highWatermark: number
  readonly #tools: BatchTools
  readonly #checksCrcs: boolean
  readonly #aborted: AbortedBatches
  readonly #walker: BatchWalker
  readonly #cursor = new RecordCursor()
  #isInBatch = false

  constructor(
    state: PartitionState,
    bytes: Uint8Array,
    aborted: AbortedBatches,
    tools: BatchTools,
    checksCrcs: boolean,
  ) {
    this.state = state
    this.sizeBytes = bytes.length
    this.#seeks = state.seeks
    this.#highWatermark = state.highWatermark
    this.#tools = tools
    this.#checksCrcs = checksCrcs
    this.#aborted = aborted
    this.#walker = new BatchWalker(bytes)
  }

  /** Whether the partition is still assigned and there has been no seek since the fetch. */
  get isCurrent(): boolean {
    return this.state.isAssigned && this.state.seeks === this.#seeks
  }

  /**
   * Moves fetched records into the given array until it holds `countMax` of them, and advances the consumer's
   * position. Returns false if no fetched records are left.
   */
  takeInto(records: ConsumedRecord[], countMax: number): boolean {
    while (records.length < countMax) {
      if (this.#isInBatch) this.#takeFromBatch(records, countMax)
      else if (!this.#nextBatch()) return false
    }
    return true
  }

  #takeFromBatch(records: ConsumedRecord[], countMax: number): void {
    const { state } = this
    const cursor = this.#cursor
    const { leaderEpoch, isLogAppendTime } = this.#walker.batch
    state.positionEpoch = leaderEpoch
    while (records.length < countMax) {
      if (!cursor.next()) {
        this.#isInBatch = false
        state.position = Math.max(state.position, this.#walker.batch.nextOffset)
        return
      }
      const { offset } = cursor
      if (offset < state.position) continue
      const { topic, partition } = state
      const { timestamp, exactTimestamp, key, value } = cursor
      const headers = cursor.headersCount === 0 ? NO_HEADERS : cursor.headers
      records.push({
        topic,
        partition,
        offset,
        timestamp,
        exactTimestamp,
        isLogAppendTime,
        key,
        value,
        headers,
        leaderEpoch,
        highWatermark: this.#highWatermark,
      })
      state.position = offset + 1
    }
  }

  #nextBatch(): boolean {
    if (!this.#walker.next()) return false
    const { batch } = this.#walker
    const { state } = this
    ensureConverted(batch.magic)
    if (this.#checksCrcs) ensureValid(batch, this.#tools.checksum)
    const isAborted = this.#aborted.has(batch)
    if (batch.nextOffset <= state.position) return true
    if (batch.isControl || isAborted) {
      state.positionEpoch = batch.leaderEpoch
      state.position = batch.nextOffset
      return true
    }
    openRecords(batch, this.#tools.compression, this.#cursor)
    this.#isInBatch = true
    return true
  }
}
