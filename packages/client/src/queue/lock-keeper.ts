import type { Clock, Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { ClientError } from '../errors.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'
import { QueueError } from './errors.ts'
import { type Entry, isHeld, type JobTable, type Lock } from './job-table.ts'

/** Short enough to renew in time a lock of one second, which is the shortest that a development broker allows. */
const CHECK_MS = 200
/** A busy worker does not fetch, so only a renewal finds a new leader while that leader still waits for it. */
const RENEWAL_MS_MAX = 2000
/** The part of a lock's duration for which all handlers together may block the event loop. */
const BLOCKED_SHARE_MAX = 1 / 6
/** How long `recordsMax` stays lowered after the event loop was blocked. */
const LOWERED_MS = 60_000
/** Lets the ShareFetch for the slot that a job has freed carry the job's acknowledgement. */
const ACKNOWLEDGE_DELAY_MS = 1
/** How long a job that has ended without its lock waits for its redelivery. */
const REDELIVERY_MS_MAX = 600_000

/**
 * A group that forbids renewals and a lock that the leader has dropped both give INVALID_RECORD_STATE. Only the
 * message differs. These are Apache Kafka's and Samsa's.
 */
const RENEWALS_FORBIDDEN = /locks is not enabled|does not allow renewals/

export interface LockListener {
  /** Called at every check of an entry whose lock is not held. */
  onNotHeld(entry: Entry, isExpired: boolean): void
  onChange(): void
  report(error: QueueError): void
}

/** Renews the locks in a worker's table, detects lost ones, and tries to take those back. */
export class LockKeeper {
  readonly #table: JobTable
  readonly #consumer: ShareConsumer
  readonly #clock: Clock
  readonly #listener: LockListener
  #timer: Timer | undefined = undefined
  #change = Promise.withResolvers<void>()
  #isClosed = false
  /** The lock duration, and the most entries that the table had since the last check. */
  #peak = { lockMs: Infinity, count: 0 }
  #lowered = { recordsMax: Infinity, untilMs: -Infinity }

  constructor(table: JobTable, consumer: ShareConsumer, clock: Clock, listener: LockListener) {
    this.#table = table
    this.#consumer = consumer
    this.#clock = clock
    this.#listener = listener
  }

  /**
   * How many records the worker should hold. Handlers that block after the same I/O do so in one turn of the event loop,
   * which can outlast their locks. The limit falls after such a turn, and rises with each job that ends.
   */
  get recordsMax(): number {
    const { recordsMax, untilMs } = this.#lowered
    return this.#clock.monotonicMs() < untilMs ? Math.floor(recordsMax) : Infinity
  }

  /** Returns the lock of a record that has just been delivered. */
  hold(record: ShareRecord, nowMs: number): Lock {
    this.#peak.lockMs = record.lockMs
    this.#peak.count = Math.max(this.#peak.count, this.#table.size + 1)
    this.#timer ??= this.#scheduleCheck()
    return { record, state: 'held', endMs: nowMs + record.lockMs, error: undefined }
  }

  /** Whether enough of the lock is left for a handler that blocks the event loop, or no more can be had. */
  allowsStart(entry: Entry): boolean {
    const { record, state } = entry.lock
    const neededMs = state === 'unrenewable' ? 0 : record.lockMs / 2
    return isHeld(entry) && this.#consumer.lockLeftMs(record) > neededMs
  }

  /** Gives an entry the lock of its redelivery. */
  replace(entry: Entry, lock: Lock): void {
    entry.lock = lock
    this.#notify()
  }

  async awaitReclaim(entry: Entry): Promise<void> {
    while (entry.lock.state === 'reclaiming') await this.#change.promise
  }

  /**
   * Resolves when the leader has confirmed the acknowledgement. If the lock is lost, this calls `onUnconfirmed` once, and waits
   * for the record's redelivery, so that the job does not run again in this worker.
   */
  async acknowledge(
    entry: Entry,
    type: 'accept' | 'gap' | 'reject',
    onUnconfirmed: ((cause: ClientError | undefined) => void) | undefined,
  ): Promise<void> {
    this.#lowered.recordsMax += 0.5
    for (;;) {
      const { lock } = entry
      if (isHeld(entry)) {
        lock.state = 'acknowledging'
        const [result] = await this.#consumer.acknowledge([lock.record], type, ACKNOWLEDGE_DELAY_MS)
        lock.error = result!.error
        if (entry.lock !== lock) continue
        if (lock.error === undefined) return
        void this.#reclaim(lock)
      }
      if (lock.state === 'lost') {
        onUnconfirmed?.(lock.error)
        onUnconfirmed = undefined
        if (this.#isClosed || this.#clock.monotonicMs() > lock.endMs + REDELIVERY_MS_MAX) return
      }
      await this.#change.promise
    }
  }

  /** A release that fails needs no report: the record is delivered again when its lock ends. */
  release({ lock }: Entry): void {
    void this.#consumer.acknowledge([lock.record], 'release', ACKNOWLEDGE_DELAY_MS)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    for (const { lock } of this.#table.values()) lock.state = 'lost'
    this.#notify()
  }

  #notify(): void {
    this.#change.resolve()
    this.#change = Promise.withResolvers()
    this.#listener.onChange()
  }

  /** After the event loop was blocked, the response to a renewal may still be unread. */
  #scheduleCheck(): Timer {
    const dueMs = this.#clock.monotonicMs() + CHECK_MS
    return this.#clock.setTimer(CHECK_MS, () => this.#clock.afterIo(() => this.#check(dueMs)))
  }

  #check(dueMs: number): void {
    const [{ lockMs, count }, nowMs] = [this.#peak, this.#clock.monotonicMs()]
    const excess = (nowMs - dueMs) / (lockMs * BLOCKED_SHARE_MAX)
    if (excess > 1)
      this.#lowered = { recordsMax: Math.max(1, count / excess), untilMs: nowMs + LOWERED_MS }
    this.#peak.count = this.#table.size
    this.#timer = this.#table.size === 0 ? undefined : this.#scheduleCheck()
    const renewalMs = Math.min(lockMs / 3, RENEWAL_MS_MAX) - CHECK_MS
    const renewable: Lock[] = []
    for (const entry of this.#table.values()) {
      const { lock } = entry
      if (lock.state === 'acknowledging') continue
      const leftMs = isHeld(entry) ? this.#consumer.lockLeftMs(lock.record) : 0
      if (leftMs > 0) {
        lock.endMs = nowMs + leftMs
        if (lock.state === 'held' && lock.record.lockMs - leftMs >= renewalMs / 2)
          renewable.push(lock)
        continue
      }
      if (isHeld(entry) && (entry.phase === 'running' || entry.phase === 'settling'))
        void this.#reclaim(lock)
      this.#listener.onNotHeld(entry, nowMs >= lock.endMs)
      if (nowMs > lock.endMs + REDELIVERY_MS_MAX) this.#notify()
    }
    // Locks that are nearly due share the request of one that is due.
    if (renewable.some(({ record, endMs }) => nowMs + record.lockMs - endMs >= renewalMs))
      void this.#renew(renewable)
  }

  async #renew(locks: readonly Lock[]): Promise<void> {
    for (const lock of locks) lock.state = 'renewing'
    const records = locks.map(({ record }) => record)
    const results = await this.#consumer.acknowledge(records, 'renew')
    for (const [index, { record, error }] of results.entries()) {
      const lock = locks[index]!
      if (lock.state !== 'renewing') continue
      lock.error = error
      // The next check finds a lock that was lost with its leader.
      if (error === undefined || this.#consumer.lockLeftMs(record) === 0) lock.state = 'held'
      else if (isDropped(error)) lock.state = 'lost'
      else {
        lock.state = 'unrenewable'
        const message = `cannot renew locks, so no job can outlast share.record.lock.duration.ms; ${error.message}`
        this.#listener.report(new QueueError('QUEUE_RENEWAL_FAILED', message, { cause: error }))
      }
    }
    this.#notify()
  }

  async #reclaim(lock: Lock): Promise<void> {
    const leftMs = Math.floor(lock.endMs - this.#clock.monotonicMs())
    lock.state = leftMs > 0 && !this.#isClosed ? 'reclaiming' : 'lost'
    const isBack =
      lock.state === 'reclaiming' && (await this.#consumer.reclaim(lock.record, leftMs))
    if (lock.state === 'reclaiming') lock.state = isBack ? 'held' : 'lost'
    this.#notify()
  }
}

function isDropped({ errorCode, message }: ClientError): boolean {
  // A leader that has reloaded the partition returns this for offsets that it has not delivered yet.
  if (errorCode === ErrorCode.INVALID_REQUEST) return true
  return errorCode === ErrorCode.INVALID_RECORD_STATE && !RENEWALS_FORBIDDEN.test(message)
}
