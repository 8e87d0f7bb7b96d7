/**
 * Decides which queued appends go into a log's next write, and assigns their offsets.
 *
 * Every batch is checked against the log's state from before the write, so a failed write has no state to undo. A
 * producer's later batch therefore joins the same write only if it simply continues the earlier one. Anything else,
 * such as a duplicate, a new epoch or a marker, starts the next write.
 */
import { NO_OFFSET, type Offset, type ProducerId } from '@samsa/base'
import { type BatchSummary, BatchView, ErrorCode } from '@samsa/protocol'
import type { AppendState } from '../core/append-state.ts'
import { checkProducerData, checkProducerMarker } from '../producer/check-producer.ts'
import { endTransactionMarkerOf } from '../producer/control-marker.ts'
import { isNextSequence, ProducerEntry } from '../producer/producer-entry.ts'
import type { AppendOutcome } from '../types.ts'
import type { Append } from '../append.ts'
import type { ProducerLimit, ProducerLimits } from './producer-limits.ts'

const RELATIVE_OFFSET_MAX = 0x7fffffff
const UNKNOWN_PRODUCER = new ProducerEntry(-1 as ProducerId)

export type AppendResult = Omit<AppendOutcome, 'logStartOffset'>

/** One write to a log. */
export interface AppendPlan {
  /**
   * The results of the appends at the front of the queue, including duplicates and rejected ones. There are none if the
   * log must roll first.
   */
  readonly results: readonly AppendResult[]
  /** Number and total size of the appends to write. */
  readonly acceptedCount: number
  readonly sizeBytes: number
}

/** An append is written, waits for the next write, or has its result without being written. */
type Decision = 'write' | 'wait' | AppendResult

/** A pure function: it changes no state or result, and never calls an append's owner. See `applyPlan`. */
export function planAppend(
  state: AppendState,
  appends: readonly Append[],
  limits: ProducerLimits,
  nowMs: number,
): AppendPlan {
  const count = Math.min(appends.length, state.bounds.groupPiecesMax)
  const isReplicated = appends[0]!.owner.origin === 'replication'
  const planner = new AppendPlanner(state, nowMs)
  for (let index = 0; index < count; index++) {
    const append = appends[index]!
    // The planner does not follow the producers of replicated batches.
    if ((append.owner.origin === 'replication') !== isReplicated) break
    if (!planner.add(append, limits[index])) break
  }
  return planner
}

/** The last batch of each producer in the write that is being planned. */
class PlannedProducers {
  count = 0
  readonly #ids: number[] = []
  readonly #epochs: number[] = []
  readonly #areTransactional: boolean[] = []
  /** NaN if no batch may continue this one. */
  readonly #lastSequences: number[] = []

  /** Returns `count` if the producer has no batch in the write. */
  indexOf(producerId: ProducerId): number {
    let index = 0
    while (index < this.count && this.#ids[index] !== producerId) index++
    return index
  }

  add(batch: BatchSummary, isFromClient: boolean): void {
    const index = this.indexOf(batch.producerId)
    if (index === this.count) this.count++
    this.#ids[index] = batch.producerId
    this.#epochs[index] = batch.producerEpoch
    this.#areTransactional[index] = batch.isTransactional
    this.#lastSequences[index] = isFromClient && !batch.isControl ? batch.lastSequence : NaN
  }

  isContinuedBy(index: number, batch: BatchSummary): boolean {
    return (
      !batch.isControl &&
      batch.producerEpoch === this.#epochs[index] &&
      batch.isTransactional === this.#areTransactional[index] &&
      isNextSequence(this.#lastSequences[index]!, batch.baseSequence)
    )
  }
}

// Planning is synchronous, so all logs share this.
const planned = new PlannedProducers()

class AppendPlanner implements AppendPlan {
  readonly results: AppendResult[] = []
  acceptedCount = 0
  sizeBytes = 0
  readonly #state: AppendState
  readonly #nowMs: number
  #endOffset = 0
  #firstTimestamp: number
  /** A lower bound on the room in the indexes, because a batch adds at most one entry. */
  #indexRoom = 0

  constructor(state: AppendState, nowMs: number) {
    const { segment } = state
    this.#state = state
    this.#nowMs = nowMs
    this.#endOffset = state.logEndOffset
    this.#firstTimestamp = segment.firstTimestamp
    this.#indexRoom = Math.min(segment.offsetIndexRoom, segment.timeIndexRoom)
    planned.count = 0
  }

  /** Returns false if the append must wait for the next write. */
  add(append: Append, limit: ProducerLimit | undefined): boolean {
    const decision = this.#decide(append, limit)
    if (decision === 'wait') return false
    this.results.push(decision === 'write' ? this.#accept(append) : decision)
    return true
  }

  #decide(append: Append, limit: ProducerLimit | undefined): Decision {
    const { bounds } = this.#state
    const { origin } = append.owner
    const { sizeBytes } = append
    if (this.sizeBytes > 0 && this.sizeBytes + sizeBytes > bounds.groupBytesMax) return 'wait'
    // The limit may have been higher when the leader accepted a replicated batch.
    if (sizeBytes > bounds.segmentBytes && origin !== 'replication')
      return reject(ErrorCode.RECORD_LIST_TOO_LARGE)
    let nextOffset = this.#endOffset
    if ((append.expectedOffset ?? nextOffset) !== nextOffset)
      return reject(ErrorCode.OFFSET_OUT_OF_RANGE)

    let maxTimestamp = -1
    for (let at = append.start; at < append.end;) {
      const header = append.batchAt(at)
      if (origin === 'replication') {
        if (header.baseOffset < nextOffset) return reject(ErrorCode.OFFSET_OUT_OF_RANGE)
        nextOffset = header.baseOffset
      } else if (origin === 'raft' && header.baseOffset !== nextOffset) {
        // KRaft assigns offsets in advance and its later batches depend on them, so the log cannot renumber one.
        return reject(ErrorCode.OFFSET_OUT_OF_RANGE)
      } else if (header.hasProducerId) {
        const decision = this.#checkProducer(append, at, limit)
        if (decision !== 'write') return decision
      }
      nextOffset += header.lastOffsetDelta + 1
      maxTimestamp = Math.max(maxTimestamp, header.maxTimestamp)
      at += header.sizeBytes
    }
    return this.#fitsSegment(sizeBytes, nextOffset - 1, maxTimestamp) ? 'write' : 'wait'
  }

  #checkProducer(append: Append, position: number, limit: ProducerLimit | undefined): Decision {
    const header = append.batchAt(position)
    const { producerId, isControl } = header
    const isFromClient = append.owner.origin === 'client'
    const index = planned.indexOf(producerId)
    if (index < planned.count)
      return isFromClient && planned.isContinuedBy(index, header) ? 'write' : 'wait'

    const marker = isControl
      ? endTransactionMarkerOf(new BatchView(append.buffer.bytes, position))
      : undefined
    // A commit marker would also commit a transaction that has lost its own, and new records would be aborted with it.
    const needsAbort = header.isTransactional && this.#state.mayLackMarker?.(producerId) === true
    if (needsAbort && (!isControl || marker?.isCommit === true))
      return reject(ErrorCode.KAFKA_STORAGE_ERROR)

    if (limit?.isRefusedAfterEviction === true) return reject(ErrorCode.NOT_ENOUGH_REPLICAS)

    const entry = this.#state.producers.get(producerId) ?? UNKNOWN_PRODUCER
    if (!isControl) return checkData(header, isFromClient, entry, limit?.firstSequenceMax)
    if (marker === undefined) return 'write'
    const errorCode = checkProducerMarker(entry, header, marker, append.owner.transactionVersion)
    return errorCode === ErrorCode.NONE ? 'write' : reject(errorCode)
  }

  #fitsSegment(sizeBytes: number, lastOffset: number, maxTimestamp: number): boolean {
    const { segment, bounds } = this.#state
    const usedBytes = segment.sizeBytes + this.sizeBytes
    if (lastOffset - segment.baseOffset > RELATIVE_OFFSET_MAX) return false
    if (usedBytes === 0) return true
    if (segment.isSealed || usedBytes + sizeBytes > bounds.segmentBytes) return false
    const ageMs =
      this.#firstTimestamp >= 0
        ? maxTimestamp - this.#firstTimestamp
        : this.#nowMs - segment.createdMs
    return this.#indexRoom > 0 && ageMs <= bounds.segmentMs - segment.rollJitterMs
  }

  #accept(append: Append): AppendResult {
    const { origin } = append.owner
    let baseOffset = NO_OFFSET
    let logAppendTimeMs = -1
    for (let at = append.start; at < append.end;) {
      const header = append.batchAt(at)
      if (origin === 'replication') this.#endOffset = header.baseOffset
      else if (header.hasProducerId) planned.add(header, origin === 'client')
      if (baseOffset === NO_OFFSET) baseOffset = this.#endOffset as Offset
      if (this.sizeBytes === 0 && this.#state.segment.sizeBytes === 0)
        this.#firstTimestamp = header.maxTimestamp
      this.#endOffset += header.lastOffsetDelta + 1
      this.#indexRoom--
      this.sizeBytes += header.sizeBytes
      logAppendTimeMs = header.isLogAppendTime ? header.maxTimestamp : -1
      at += header.sizeBytes
    }
    this.acceptedCount++
    return {
      errorCode: ErrorCode.NONE,
      baseOffset,
      lastOffset: (this.#endOffset - 1) as Offset,
      logAppendTimeMs,
      isDuplicate: false,
    }
  }
}

function checkData(
  header: BatchSummary,
  isFromClient: boolean,
  entry: ProducerEntry,
  firstSequenceMax: number | undefined,
): Decision {
  const original = isFromClient ? entry.findDuplicate(header) : undefined
  if (original !== undefined) {
    return {
      errorCode: ErrorCode.NONE,
      baseOffset: original.firstOffset,
      lastOffset: original.lastOffset,
      // As in Kafka, a duplicate's log append time is the original batch's max timestamp.
      logAppendTimeMs: original.timestamp,
      isDuplicate: true,
    }
  }
  const errorCode = checkProducerData(entry, header, isFromClient, firstSequenceMax)
  return errorCode === ErrorCode.NONE ? 'write' : reject(errorCode)
}

function reject(errorCode: number): AppendResult {
  return {
    errorCode,
    baseOffset: NO_OFFSET,
    lastOffset: NO_OFFSET,
    logAppendTimeMs: -1,
    isDuplicate: false,
  }
}
