import type { HeaderFields } from '../batch-header.ts'
import type { BatchView } from '../batch.ts'
import { CREATE_TIME, NO_TIMESTAMP } from '../layout.ts'
import type { RecordWalk } from '../walker.ts'
import {
  INVALID_RECORD,
  INVALID_TIMESTAMP,
  RECORD_ERRORS_MAX,
  type RecordError,
  rejected,
  type RejectedBatch,
} from './outcome.ts'
import type { AppendRules } from './rules.ts'

/** The batch's largest timestamp and the index of the record that has it. */
export interface LargestTimestamp {
  /** The timestamp, as a bigint if a number cannot hold it exactly. */
  readonly timestamp: number | bigint
  readonly index: number
}

/**
 * Checks a batch's keys and timestamps quickly, using only totals from the record scan (such as the null key count
 * and the timestamp range). If those prove every record valid, returns the largest timestamp. Otherwise returns
 * undefined, and each record must be checked individually.
 */
export function checkWalkStatistics(
  batch: HeaderFields,
  walk: RecordWalk,
  rules: AppendRules,
  nowMs: number,
): LargestTimestamp | undefined {
  const { isLogAppendTime } = batch
  const base = isLogAppendTime ? batch.maxTimestamp : batch.baseTimestamp
  const smallest = isLogAppendTime ? base : base + walk.minTimestampDelta
  const largest = isLogAppendTime ? base : base + walk.maxTimestampDelta
  if (!hasExactTimestamps(base, walk)) return undefined
  if (!meetsRecordRules(walk.nullKeys, smallest, largest, rules, nowMs)) return undefined
  if (isLogAppendTime && (rules.timestampType !== CREATE_TIME || base === NO_TIMESTAMP))
    return undefined
  // Apache Kafka's search for a batch's largest timestamp starts at −1, so it ignores smaller timestamps.
  if (largest <= NO_TIMESTAMP) return { timestamp: NO_TIMESTAMP, index: -1 }
  return { timestamp: largest, index: isLogAppendTime ? 0 : walk.maxTimestampIndex }
}

/** Whether numbers hold the timestamps of all scanned records exactly. */
export function hasExactTimestamps(baseTimestamp: number, walk: RecordWalk): boolean {
  return (
    !walk.isWide &&
    Number.isSafeInteger(baseTimestamp) &&
    Number.isSafeInteger(baseTimestamp + walk.minTimestampDelta) &&
    Number.isSafeInteger(baseTimestamp + walk.maxTimestampDelta)
  )
}

/** Whether records with these totals meet a topic's rules for keys and timestamps. */
export function meetsRecordRules(
  nullKeys: number,
  smallestTimestamp: number,
  largestTimestamp: number,
  rules: AppendRules,
  nowMs: number,
): boolean {
  if (rules.isCompacted && nullKeys > 0) return false
  return (
    rules.timestampType !== CREATE_TIME ||
    (nowMs - smallestTimestamp <= rules.timestampBeforeMaxMs &&
      largestTimestamp - nowMs <= rules.timestampAfterMaxMs)
  )
}

const LARGEST_INT64 = 2n ** 63n - 1n

/**
 * Converts `message.timestamp.before.max.ms` or `message.timestamp.after.max.ms` to a bigint. A value above 2^53
 * was clamped when it was parsed, and means no limit.
 */
function exactLimit(ms: number): bigint {
  return ms < Number.MAX_SAFE_INTEGER ? BigInt(ms) : LARGEST_INT64
}

/**
 * Checks each record's key and timestamp. Timestamps use exact int64 arithmetic, which wraps on overflow as in
 * Java.
 */
export class PerRecordValidator {
  readonly #rules: AppendRules
  readonly #base: bigint
  /** The timestamp of every record if the producer marked the batch as LogAppendTime; otherwise undefined. */
  readonly #fixed: bigint | undefined
  readonly #now: bigint
  readonly #beforeMax: bigint
  readonly #afterMax: bigint
  readonly #errors: RecordError[] = []
  #errorsCount = 0
  #hasBadTimestamp = false
  #largest: bigint = -1n
  #largestIndex = -1

  constructor(batch: BatchView, rules: AppendRules, nowMs: number) {
    this.#rules = rules
    this.#base = batch.baseTimestampWide
    this.#fixed = batch.isLogAppendTime ? batch.maxTimestampWide : undefined
    this.#now = BigInt(nowMs)
    this.#beforeMax = exactLimit(rules.timestampBeforeMaxMs)
    this.#afterMax = exactLimit(rules.timestampAfterMaxMs)
  }

  readonly visit = (index: number, timestampDelta: bigint, hasKey: boolean): void => {
    const timestamp = this.#fixed ?? BigInt.asIntN(64, this.#base + timestampDelta)
    if (this.#rules.isCompacted && !hasKey) {
      this.#reject(index, 'A compacted topic needs a key in every record.')
    } else if (this.#rules.timestampType !== CREATE_TIME || timestamp === -1n) {
      if (this.#fixed !== undefined)
        this.#rejectTimestamp(index, 'Only the broker may set the timestamp type to LogAppendTime.')
    } else if (this.#isOutOfRange(timestamp)) {
      const from = this.#now - this.#beforeMax
      const to = this.#now + this.#afterMax
      this.#rejectTimestamp(
        index,
        `Timestamp ${timestamp} is outside the allowed range of ${from} to ${to}.`,
      )
    }
    if (timestamp > this.#largest) {
      this.#largest = timestamp
      this.#largestIndex = index
    }
  }

  #isOutOfRange(timestamp: bigint): boolean {
    const difference = BigInt.asIntN(64, this.#now - timestamp)
    return difference > this.#beforeMax || BigInt.asIntN(64, -difference) > this.#afterMax
  }

  #rejectTimestamp(batchIndex: number, message: string): void {
    this.#hasBadTimestamp = true
    this.#reject(batchIndex, message)
  }

  #reject(batchIndex: number, message: string): void {
    this.#errorsCount++
    if (this.#errors.length < RECORD_ERRORS_MAX) this.#errors.push({ batchIndex, message })
  }

  result(): RejectedBatch | LargestTimestamp {
    if (this.#errorsCount === 0) {
      return { timestamp: this.#largest, index: this.#largestIndex }
    }
    const first = this.#errors[0]!
    const message = `${this.#rules.partitionName}: ${this.#errorsCount} records were rejected; the first is record ${first.batchIndex}: ${first.message}`
    const errorCode = this.#hasBadTimestamp ? INVALID_TIMESTAMP : INVALID_RECORD
    return rejected(errorCode, message, this.#errors)
  }
}
