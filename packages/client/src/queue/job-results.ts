/**
 * Decides what becomes of a job, and acknowledges its record. An unfinished job is stored before its record is accepted,
 * so a crash in between repeats the job and never loses it.
 *
 * | result | the job | without the queue's topics, its record |
 * | --- | --- | --- |
 * | the handler returns | is done | is accepted |
 * | it throws or times out | is postponed, and has used an attempt | stays locked for the delay, and is released |
 * | it throws `RetryLaterError` | is postponed | the same |
 * | the worker pauses or stops first | is postponed | is released when the worker closes |
 * | `RejectError`, undecodable, no attempt left | is kept as failed | is rejected, or released at the delivery limit |
 */
import { backoffMs, type BrokerError, type Clock, type Timer } from '@samsa/base'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'
import { DELAY_MS_MAX, isDelayMs } from './delay-topic.ts'
import { describeThrown, QueueError } from './errors.ts'
import { isRejectError, isRetryLaterError } from './handler-errors.ts'
import { type JobState, type StoredJob, toJobError } from './job-record.ts'
import type { FailureKind, JobStore } from './job-store.ts'
import { type DeliveredJob, describeJob, type Job } from './job.ts'
import type { LockKeeper } from './lock-keeper.ts'
import type { QueueGroup } from './queue-group.ts'

/** The longest delay that a timer supports. */
export const TIMEOUT_MS_MAX: number = 2 ** 31 - 1
/** With the default delays, the last attempt starts 34 minutes after the first. */
const ATTEMPTS_DEFAULT = 12
const RETRY_MS_FIRST = 1000
const RETRY_MS_MAX = 3_600_000
/** Lets the ShareFetch for the slot that a job has freed carry the job's acknowledgement. */
const ACKNOWLEDGE_DELAY_MS = 1
const UNCONFIRMED_MAX = 10_000

export interface RetryOptions<Data> {
  readonly attempts?: number | undefined
  readonly retryDelayMs?: number | ((job: Job<Data>, error: unknown) => number) | undefined
}

export interface ResultsEnvironment<Data> {
  readonly consumer: ShareConsumer
  readonly group: QueueGroup
  readonly store: JobStore
  readonly clock: Clock
  /** Reports what has happened to one job. Must not throw. */
  readonly reportJob: (error: BrokerError, job: Job<Data> | undefined) => void
}

export class JobResults<Data> {
  readonly #environment: ResultsEnvironment<Data>
  readonly #locks: LockKeeper
  readonly #options: RetryOptions<Data>
  /** The records that stay locked for a retry delay. */
  readonly #held = new Map<ShareRecord, Timer>()
  readonly #acknowledging = new Set<Promise<unknown>>()
  /** The records whose accept has failed. If one is delivered here again, it only needs another accept. */
  readonly #unconfirmed = new Set<string>()
  #isClosed = false

  constructor(
    environment: ResultsEnvironment<Data>,
    locks: LockKeeper,
    options: RetryOptions<Data>,
  ) {
    this.#environment = environment
    this.#locks = locks
    this.#options = options
  }

  /** Resolves when all acknowledgements so far have their responses, which each leader sends separately. */
  get acknowledged(): Promise<unknown> {
    return Promise.all(this.#acknowledging)
  }

  accept(delivered: DeliveredJob, job?: Job<Data>): void {
    void this.#complete(delivered, 'accept', job)
  }

  /** Returns whether this worker has already finished the record, in an earlier delivery. */
  takeFinished(record: ShareRecord): boolean {
    return this.#unconfirmed.size > 0 && this.#unconfirmed.delete(identify(record))
  }

  /** Stores the job for a later delivery, at no cost of an attempt. Resolves with false if that is not possible. */
  async postpone(
    delivered: DeliveredJob,
    delayMs: number,
    change?: Partial<JobState>,
  ): Promise<boolean> {
    const { record, stored } = delivered
    const isStored = await this.#environment.store.postpone(
      record,
      withState(stored, change),
      delayMs,
    )
    if (isStored) this.accept(delivered)
    return isStored
  }

  async onThrown(delivered: DeliveredJob, job: Job<Data>, cause: unknown): Promise<void> {
    if (isRejectError(cause)) return this.reject(delivered, 'was rejected', cause, job)
    const { group, reportJob } = this.#environment
    const attempt = job.deliveryCount
    const reportFailure = (attemptsMax: number | undefined, isGivenUp: boolean): void => {
      const count =
        attemptsMax === undefined ? attempt : `${attempt} of ${Math.max(attempt, attemptsMax)}`
      const problem = `failed on attempt ${count}${isGivenUp ? ', and is given up' : ''}`
      const message = `${describeJob(delivered)} ${problem}: ${describeThrown(cause)}`
      reportJob(new QueueError('QUEUE_JOB_FAILED', message, { cause, isGivenUp }), job)
    }
    const isFree = isRetryLaterError(cause)
    const attemptsMax = this.#attemptsMax
    if (!isFree && attempt >= attemptsMax) {
      await this.#giveUp(delivered, 'delivery-limit', cause, attempt)
      return reportFailure(attemptsMax, true)
    }
    const delayMs = isFree ? cause.delayMs : this.#chooseDelayMs(job, cause)
    const used = isFree
      ? {}
      : { attempts: attempt, error: { ...toJobError(cause), stack: undefined } }
    const isStored = await this.postpone(delivered, delayMs, { ...used, crashes: undefined })
    if (isStored || !this.#isHeld(delivered))
      return isFree ? undefined : reportFailure(attemptsMax, false)
    const limit = group.configs?.deliveryLimit
    const isLast = delivered.record.deliveryCount >= (limit ?? Infinity)
    if (isLast) await this.#giveUp(delivered, 'delivery-limit', cause, attempt)
    else this.#hold(delivered.record, delayMs)
    reportFailure(limit && Math.min(limit, attemptsMax), isLast)
  }

  /** Gives a job up, although it may have attempts left. */
  async reject(
    delivered: DeliveredJob,
    problem: string,
    cause: unknown,
    job?: Job<Data>,
  ): Promise<void> {
    await this.#giveUp(delivered, 'rejected', cause, delivered.stored.state.attempts + 1)
    const message = `${describeJob(delivered)} ${problem}: ${describeThrown(cause)}`
    this.#environment.reportJob(new QueueError('QUEUE_JOB_REJECTED', message, { cause }), job)
  }

  /** Gives up a job that has been delivered too often without a result. */
  async onCrashed(delivered: DeliveredJob): Promise<void> {
    const { attempts, crashes } = delivered.stored.state
    const message = `${describeJob(delivered)} is given up, because ${crashes} times in a row its worker crashed or lost the job's lock.`
    await this.#giveUp(delivered, 'delivery-limit', { name: 'QueueError', message }, attempts)
    this.#environment.reportJob(
      new QueueError('QUEUE_JOB_FAILED', message, { isGivenUp: true }),
      undefined,
    )
  }

  /** Ends the retry delay of a record that is no longer locked. */
  forget(record: ShareRecord): void {
    this.#held.get(record)?.cancel()
    this.#held.delete(record)
  }

  close(): void {
    this.#isClosed = true
    for (const record of this.#held.keys()) this.#release(record)
  }

  /** The default number of attempts is meant for the default delays, and gives way to a limit that the user has set. */
  get #attemptsMax(): number {
    const { attempts, retryDelayMs } = this.#options
    const { configs, deliveryLimit } = this.#environment.group
    return (
      attempts ??
      (retryDelayMs !== undefined || configs?.isLimitSet ? deliveryLimit : ATTEMPTS_DEFAULT)
    )
  }

  #isHeld({ record }: DeliveredJob): boolean {
    return !this.#isClosed && this.#environment.consumer.lockLeftMs(record) > 0
  }

  async #giveUp(
    delivered: DeliveredJob,
    kind: FailureKind,
    cause: unknown,
    attempts: number,
  ): Promise<void> {
    const { store, group } = this.#environment
    const { record } = delivered
    const failed = withState(delivered.stored, {
      attempts,
      dueMs: undefined,
      error: toJobError(cause),
    })
    const isKept = await store.keepFailed(record, failed)
    if (isKept && (await store.sendDeadLetter(record, failed, kind))) return this.accept(delivered)
    // A job whose lock ended before it was stored must be delivered again.
    if (!this.#isHeld(delivered)) return
    // At the delivery limit, a release gives the broker's dead letter the right cause.
    if (kind === 'delivery-limit' && !isKept && record.deliveryCount >= group.deliveryLimit)
      this.#release(record)
    else void this.#complete(delivered, 'reject', undefined)
  }

  #chooseDelayMs(job: Job<Data>, error: unknown): number {
    const defaultMs = backoffMs(job.deliveryCount, RETRY_MS_FIRST, RETRY_MS_MAX)
    const { retryDelayMs = defaultMs } = this.#options
    try {
      const delayMs = typeof retryDelayMs === 'number' ? retryDelayMs : retryDelayMs(job, error)
      if (isDelayMs(delayMs)) return delayMs
      throw new TypeError(`expected a number from 0 to ${DELAY_MS_MAX}, got ${String(delayMs)}`)
    } catch (cause) {
      const message = `retryDelayMs failed, so the job is retried after ${defaultMs} ms: ${describeThrown(cause)}`
      this.#environment.reportJob(new QueueError('QUEUE_JOB_FAILED', message, { cause }), job)
      return defaultMs
    }
  }

  #hold(record: ShareRecord, delayMs: number): void {
    // Only the record's identity is still needed, and its content would keep a whole ShareFetch response in memory.
    Object.assign(record, { key: null, value: null, headers: [] })
    const waitMs = Math.min(delayMs, TIMEOUT_MS_MAX)
    this.#held.set(
      record,
      this.#environment.clock.setTimer(waitMs, () => this.#release(record)),
    )
  }

  async #complete(
    delivered: DeliveredJob,
    type: 'accept' | 'reject',
    job: Job<Data> | undefined,
  ): Promise<void> {
    const { consumer, reportJob } = this.#environment
    this.#locks.delete(delivered.record)
    const results = consumer.acknowledge([delivered.record], type, ACKNOWLEDGE_DELAY_MS)
    this.#acknowledging.add(results)
    const cause = (await results)[0]!.error
    this.#acknowledging.delete(results)
    if (cause === undefined) return
    if (this.#unconfirmed.size >= UNCONFIRMED_MAX) this.#unconfirmed.clear()
    if (type === 'accept' && job !== undefined) this.#unconfirmed.add(identify(delivered.record))
    const message = `${describeJob(delivered)} has ended, but may run again; ${cause.message}`
    reportJob(new QueueError('QUEUE_LOCK_LOST', message, { cause }), job)
  }

  /** A release that fails needs no report: the record is delivered again when its lock ends. */
  #release(record: ShareRecord): void {
    this.forget(record)
    this.#locks.delete(record)
    void this.#environment.consumer.acknowledge([record], 'release', ACKNOWLEDGE_DELAY_MS)
  }
}

/** The timestamp tells a record from one that has replaced it after a truncation. */
function identify({ topicId, partition, offset, timestamp }: ShareRecord): string {
  return `${topicId} ${partition} ${offset} ${timestamp}`
}

function withState(job: StoredJob, change: Partial<JobState> | undefined): StoredJob {
  return { ...job, state: { ...job.state, ...change } }
}
