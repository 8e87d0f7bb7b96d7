import type { Clock, Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { ClientError } from '../errors.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'

/** Short enough to renew in time a lock of one second, which is the shortest that a development broker allows. */
const CHECK_MS = 200
/** The part of a lock's duration for which all handlers together may block the event loop. */
const BLOCKED_SHARE_MAX = 1 / 6
/** How long `recordsMax` stays lowered after the event loop was blocked. */
const LOWERED_MS = 60_000

/**
 * A group that forbids renewals and a lock that the leader has dropped both give INVALID_RECORD_STATE. Only the
 * message differs. These are Apache Kafka's and Samsa's.
 */
const RENEWALS_FORBIDDEN = /locks is not enabled|does not allow renewals/

export interface LockListener {
  /** The record is no longer kept, and may already have been delivered to another member. */
  onLost(record: ShareRecord, cause: ClientError | undefined): void
  /** A renewal has ended, with or without success. */
  onRenewed(): void
  /** The record stays locked until its lock expires. */
  onNotRenewed(error: ClientError): void
}

/** Renews the locks of records after a third of their duration, and detects lost locks. */
export class LockKeeper {
  readonly #consumer: ShareConsumer
  readonly #clock: Clock
  readonly #listener: LockListener
  readonly #records = new Map<ShareRecord, 'held' | 'renewing' | 'unrenewable'>()
  #timer: Timer | undefined = undefined
  /** The lock duration, and the most records that were held at once since the last check. */
  #peak = { lockMs: Infinity, count: 0 }
  #lowered = { recordsMax: Infinity, untilMs: -Infinity }

  constructor(consumer: ShareConsumer, clock: Clock, listener: LockListener) {
    this.#consumer = consumer
    this.#clock = clock
    this.#listener = listener
  }

  /**
   * How many records the worker should hold. Handlers that block after the same I/O do so in one turn of the event loop,
   * which can outlast their locks. The limit falls after such a turn, and rises with each job that ends.
   */
  get recordsMax(): number {
    return this.#clock.monotonicMs() < this.#lowered.untilMs
      ? Math.floor(this.#lowered.recordsMax)
      : Infinity
  }

  add(record: ShareRecord): void {
    this.#records.set(record, 'held')
    this.#peak.lockMs = record.lockMs
    this.#peak.count = Math.max(this.#peak.count, this.#records.size)
    this.#timer ??= this.#scheduleCheck()
  }

  delete(record: ShareRecord): void {
    this.#records.delete(record)
    this.#lowered.recordsMax += 0.5
  }

  /** Whether enough of the record's lock is left for a handler that blocks the event loop, or no more can be had. */
  allowsStart(record: ShareRecord): boolean {
    const neededMs = this.#records.get(record) === 'unrenewable' ? 0 : record.lockMs / 2
    return this.#consumer.lockLeftMs(record) > neededMs
  }

  close(): void {
    this.#records.clear()
    this.#timer?.cancel()
  }

  /** After the event loop was blocked, the response to a renewal may still be unread. */
  #scheduleCheck(): Timer {
    const dueMs = this.#clock.monotonicMs() + CHECK_MS
    return this.#clock.setTimer(CHECK_MS, () => this.#clock.afterIo(() => this.#check(dueMs)))
  }

  #lowerIfBlocked(dueMs: number): void {
    const [{ lockMs, count }, nowMs] = [this.#peak, this.#clock.monotonicMs()]
    const excess = (nowMs - dueMs) / (lockMs * BLOCKED_SHARE_MAX)
    if (excess > 1)
      this.#lowered = { recordsMax: Math.max(1, count / excess), untilMs: nowMs + LOWERED_MS }
    this.#peak.count = this.#records.size
  }

  #check(dueMs: number): void {
    this.#lowerIfBlocked(dueMs)
    const isIdle = this.#records.size === 0
    this.#timer = isIdle ? undefined : this.#scheduleCheck()
    const due: ShareRecord[] = []
    for (const [record, state] of this.#records) {
      const leftMs = this.#consumer.lockLeftMs(record)
      if (leftMs === 0) this.#lose(record, undefined)
      else if (state === 'held' && leftMs <= (record.lockMs * 2) / 3 + CHECK_MS) due.push(record)
    }
    if (due.length > 0) void this.#renew(due)
  }

  async #renew(records: readonly ShareRecord[]): Promise<void> {
    for (const record of records) this.#records.set(record, 'renewing')
    for (const { record, error } of await this.#consumer.acknowledge(records, 'renew')) {
      if (!this.#records.has(record)) continue
      if (error === undefined) this.#records.set(record, 'held')
      else if (isDropped(error) || this.#consumer.lockLeftMs(record) === 0)
        this.#lose(record, error)
      else {
        this.#records.set(record, 'unrenewable')
        this.#listener.onNotRenewed(error)
      }
    }
    this.#listener.onRenewed()
  }

  #lose(record: ShareRecord, cause: ClientError | undefined): void {
    this.#records.delete(record)
    this.#listener.onLost(record, cause)
  }
}

function isDropped({ errorCode, message }: ClientError): boolean {
  // A leader that has reloaded the partition returns this for offsets that it has not delivered yet.
  if (errorCode === ErrorCode.INVALID_REQUEST) return true
  return errorCode === ErrorCode.INVALID_RECORD_STATE && !RENEWALS_FORBIDDEN.test(message)
}
