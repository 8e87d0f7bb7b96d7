/**
 * Chooses the records that a member acquires from the batches of one log read.
 *
 * A record that crashes its consumer raises the delivery count of all records that were delivered with it. To keep
 * those from being given up too, records that have used half of their deliveries are delivered apart from the others,
 * half as many at a time as before, and alone on their last attempt.
 */
import { archive, type DeliveryRules } from './record-states.ts'
import {
  ACQUIRED,
  AVAILABLE,
  type Lock,
  sizeOf,
  type StateRange,
  type StateRanges,
} from './state-ranges.ts'

/** The count of complete records above the start offset is stored in 32 bits, and the lag depends on it. */
const COMPLETE_COUNT_MAX = 2_000_000_000

/** The offsets of one record batch. */
export interface BatchOffsets {
  readonly firstOffset: number
  readonly lastOffset: number
  /** False for a transaction marker, and for aborted records that the group must not see. */
  readonly isDeliverable: boolean
  /** Whether the batch has fewer records than offsets. */
  readonly isPartlyCompacted?: boolean
}

export interface AcquireParams {
  readonly memberId: string
  /** Whether `recordsMax` is exact (`record_limit`). Otherwise the last batch is acquired whole (`batch_optimized`). */
  readonly isRecordLimit: boolean
  readonly recordsMax: number
  /** The number of records after which a new range of the response begins, at the next batch. */
  readonly batchSize: number
  /** Whether the response already has records of other partitions. */
  readonly hasOtherRecords: boolean
}

/** The offsets that a log read has covered. Those that are in none of its batches do not exist. */
export interface ReadOffsets<Batch extends BatchOffsets> {
  readonly fromOffset: number
  readonly nextOffset: number
  readonly logStartOffset: number
  readonly batches: readonly Batch[]
}

export interface AcquiredRange {
  readonly firstOffset: number
  lastOffset: number
  readonly deliveryCount: number
  readonly unknownTaggedFields: null
}

export interface Acquisition<Batch> {
  readonly lock: Lock
  readonly acquired: AcquiredRange[]
  /** The batches that have acquired records. */
  readonly batches: Batch[]
  /** Whether the response must have no further records, because these have failed too often. */
  readonly isIsolated: boolean
}

/** Whether `share.partition.max.record.locks` keeps a share partition from delivering new records. */
export function isAtLockLimit(
  ranges: StateRanges,
  rules: DeliveryRules,
  logStartOffset: number,
): boolean {
  return ranges.endOffset >= lockLimitOffset(ranges, rules, logStartOffset)
}

/** Records below the log start may still be acquired. Counting from them would stop delivery until their locks end. */
function lockLimitOffset(
  ranges: StateRanges,
  rules: DeliveryRules,
  logStartOffset: number,
): number {
  const { startOffset, completeCount, unclaimedCount } = ranges
  const skippedCount = rules.skipsFinishedRecords ? Math.min(completeCount, COMPLETE_COUNT_MAX) : 0
  const countedFrom = Math.max(startOffset + skippedCount, logStartOffset)
  return countedFrom + unclaimedCount + rules.recordLocksMax
}

/** Acquires available records, and archives the offsets that the read shows to have nothing to deliver. */
export function acquire<Batch extends BatchOffsets>(
  ranges: StateRanges,
  read: ReadOffsets<Batch>,
  params: AcquireParams,
  rules: DeliveryRules,
  nowMs: number,
): Acquisition<Batch> {
  const acquirer = new Acquirer<Batch>(ranges, params, rules, nowMs)
  let next = read.fromOffset
  for (const batch of read.batches) {
    // The marker after the last acquired record is skipped too. Left unread, it would count once retention deletes it.
    if (acquirer.isDone && (batch.isDeliverable || next > ranges.endOffset)) break
    if (batch.firstOffset > next) acquirer.skip(next, batch.firstOffset - 1, 'compacted')
    next = Math.max(next, batch.lastOffset + 1)
    if (batch.isDeliverable) acquirer.takeFrom(batch, read.logStartOffset)
    else acquirer.skip(batch.firstOffset, batch.lastOffset, null)
  }
  if (!acquirer.isDone && read.nextOffset > next)
    acquirer.skip(next, read.nextOffset - 1, 'compacted')
  ranges.normalize()
  return acquirer
}

class Acquirer<Batch extends BatchOffsets> implements Acquisition<Batch> {
  readonly lock: Lock
  readonly acquired: AcquiredRange[] = []
  readonly batches: Batch[] = []
  isIsolated = false
  isDone = false
  readonly #ranges: StateRanges
  readonly #params: AcquireParams
  readonly #rules: DeliveryRules
  /** The most records that may be acquired, even if that leaves a part of a batch. */
  #recordsMax: number

  constructor(ranges: StateRanges, params: AcquireParams, rules: DeliveryRules, nowMs: number) {
    const expiresMs = nowMs + rules.recordLockDurationMs
    this.lock = { memberId: params.memberId, expiresMs, recordCount: 0 }
    this.#ranges = ranges
    this.#params = params
    this.#rules = rules
    this.#recordsMax = params.isRecordLimit ? params.recordsMax : Infinity
  }

  skip(firstOffset: number, lastOffset: number, reason: 'compacted' | null): void {
    archive(this.#ranges, firstOffset, lastOffset, AVAILABLE, reason)
    // The start offset may advance now, which makes room for more locks.
    if (this.lock.recordCount === 0) this.#ranges.normalize()
  }

  takeFrom(batch: Batch, logStartOffset: number): void {
    const ranges = this.#ranges
    const countBefore = this.lock.recordCount
    let offset = Math.max(batch.firstOffset, ranges.startOffset, logStartOffset)
    while (offset <= batch.lastOffset && !this.isDone) {
      const range = ranges.all[ranges.indexOf(offset)]
      let last = Math.min(batch.lastOffset, range?.lastOffset ?? Infinity)
      if (range === undefined || range.state === AVAILABLE) {
        const room = this.#roomFor(range, offset, logStartOffset)
        last = Math.min(last, offset + room - 1)
        if (room > 0) this.#take(offset, last, batch)
        else this.isDone = true
      }
      offset = last + 1
    }
    if (this.lock.recordCount > countBefore) {
      this.batches.push(batch)
      ranges.batchEndOffset = Math.max(ranges.batchEndOffset, batch.lastOffset + 1)
    }
    if (this.lock.recordCount >= this.#params.recordsMax) this.isDone = true
  }

  /** Returns how many records may be acquired from an available range, or beyond the end offset if it is undefined. */
  #roomFor(range: StateRange | undefined, offset: number, logStartOffset: number): number {
    const { recordCount } = this.lock
    const isolatedMax = range === undefined ? undefined : isolatedSizeOf(range, this.#rules)
    if (isolatedMax !== undefined) {
      if (this.#params.hasOtherRecords || (recordCount > 0 && !this.isIsolated)) return 0
      this.isIsolated = true
      this.#recordsMax = Math.min(this.#recordsMax, isolatedMax)
    } else if (this.isIsolated) return 0
    const room = this.#recordsMax - recordCount
    if (range !== undefined) return room
    const locksLeft = lockLimitOffset(this.#ranges, this.#rules, logStartOffset) - offset
    return this.#params.isRecordLimit || locksLeft <= 0 ? Math.min(room, locksLeft) : room
  }

  #take(firstOffset: number, lastOffset: number, batch: Batch): void {
    const isBatchStart = firstOffset === batch.firstOffset
    const range = this.#ranges.isolate(firstOffset, lastOffset)[0]!
    range.state = ACQUIRED
    range.lock = this.lock
    range.lastDeliverySize = 0
    range.isPartlyCompacted = batch.isPartlyCompacted === true
    const deliveryCount = ++range.deliveryCount
    this.lock.recordCount += sizeOf(range)
    const previous = this.acquired.at(-1)
    const { batchSize, isRecordLimit } = this.#params
    if (
      previous?.lastOffset === firstOffset - 1 &&
      previous.deliveryCount === deliveryCount &&
      (isRecordLimit || !isBatchStart || sizeOf(previous) < batchSize)
    ) {
      previous.lastOffset = lastOffset
    } else this.acquired.push({ firstOffset, lastOffset, deliveryCount, unknownTaggedFields: null })
  }
}

/** Returns how many of these records may be delivered together, or undefined if they have not failed often. */
function isolatedSizeOf(range: StateRange, rules: DeliveryRules): number | undefined {
  const { deliveryCount, lastDeliverySize } = range
  const limit = rules.deliveryCountLimit
  if (deliveryCount < Math.max(2, Math.ceil(limit / 2))) return undefined
  if (deliveryCount >= limit - 1) return 1
  return Math.max(1, Math.floor((lastDeliverySize || sizeOf(range)) / 2))
}
