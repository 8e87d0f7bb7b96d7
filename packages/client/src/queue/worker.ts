/**
 * Runs a handler for the records of a share group. An acquired record is in one of these states, and its lock is
 * renewed in all of them:
 *
 * | state | ends with |
 * | --- | --- |
 * | waiting | its start. That is soon, because the worker acquires records only for free slots |
 * | running | the handler's result or the job's timeout |
 * | storing | the write of an unfinished job (`job-results.ts`). It keeps its slot, so an outage stops new jobs |
 *
 * The broker drops a record that is still unfinished after its last delivery. So a job that has been delivered a few
 * times is stored as a new record, before any handler starts that could crash the process again.
 */
import { type BrokerError, sleep, type Timer, waitAtMost, Wakeup } from '@samsa/base'
import { ClientError } from '../errors.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import { QueueError } from './errors.ts'
import { JobResults, type ResultsEnvironment, type RetryOptions } from './job-results.ts'
import {
  type Codec,
  createJob,
  type DeliveredJob,
  describeJob,
  isJobFor,
  type Job,
  readDelivery,
} from './job.ts'
import { LockKeeper } from './lock-keeper.ts'
import { type RateLimit, RateLimiter } from './rate-limiter.ts'

/** Below the 30 seconds that Kubernetes gives a pod to stop, even with `CLOSE_MS_MAX` added. */
const STOP_MS_DEFAULT = 20_000
/** How long a client that closes waits for the brokers. */
export const CLOSE_MS_MAX = 5000
/** How long a worker waits for its writes before it starts other jobs, or closes. */
const STORE_MS_MAX = 4000
/** The wait of one poll, and so the time that an idle worker needs to stop. Also the pause after a failed poll. */
const POLL_MS = 500
/** A job is stored as a new record from this delivery on. A second delivery is normal after a failover. */
const STORED_FROM_DELIVERY = 3
/** Once handlers have blocked the event loop for this long, acknowledgements and renewals get a turn. */
const BLOCKED_MS_MAX = 200
const SUSPECT_DELAY_MS = 250

export interface WorkerOptions<Data> extends RetryOptions<Data> {
  readonly group?: string | undefined
  readonly concurrency?: number | undefined
  readonly timeoutMs?: number | undefined
  readonly rateLimit?: RateLimit | undefined
}

export interface WorkerEnvironment<Data> extends ResultsEnvironment<Data> {
  readonly codec: Codec<Data>
  /** Reports a problem that may repeat. Must not throw. */
  readonly report: (error: BrokerError) => void
  readonly onStopped: () => void
}

interface Running<Data> {
  readonly delivered: DeliveredJob
  readonly job: Job<Data>
  readonly controller: AbortController
  readonly timeout: Timer | undefined
}

export class Worker<Data> {
  readonly #environment: WorkerEnvironment<Data>
  readonly #handler: (job: Job<Data>) => unknown
  readonly #options: WorkerOptions<Data>
  readonly #locks: LockKeeper
  readonly #results: JobResults<Data>
  readonly #limiter: RateLimiter | undefined
  readonly #wakeup: Wakeup
  readonly #waiting = new Map<ShareRecord, DeliveredJob>()
  /** A job whose lock is lost keeps its slot until its handler returns or times out. */
  readonly #running = new Map<ShareRecord, Running<Data>>()
  readonly #storing = new Set<Promise<unknown>>()
  /** The waiting jobs that could not be stored, and have to run here. */
  readonly #unstored = new WeakSet<DeliveredJob>()
  readonly #worked: Promise<void>
  readonly #stopped = Promise.withResolvers<void>()
  #state: 'working' | 'paused' | 'stopping' | 'closed' = 'working'
  /** Resolves when a paused worker has no ShareFetch in flight. */
  #pausing: PromiseWithResolvers<void> | undefined = undefined
  /** The record of a job that one more crash would give up. It is one at a time, so that only the guilty job fails. */
  #suspect: ShareRecord | undefined = undefined
  /** A running record that could not be stored before its last delivery. No job starts that could crash it. */
  #lastDelivery: ShareRecord | undefined = undefined

  constructor(
    environment: WorkerEnvironment<Data>,
    handler: (job: Job<Data>) => unknown,
    options: WorkerOptions<Data>,
  ) {
    const { consumer, clock, report } = environment
    this.#environment = environment
    this.#handler = handler
    this.#options = options
    this.#limiter = options.rateLimit && new RateLimiter(clock, options.rateLimit)
    this.#wakeup = new Wakeup(clock)
    this.#locks = new LockKeeper(consumer, clock, {
      onLost: (record, cause) => this.#onLockLost(record, cause),
      onRenewed: () => this.#wakeup.wake(),
      onNotRenewed: (cause) => {
        const message = `cannot renew locks, so no job can outlast share.record.lock.duration.ms; ${cause.message}`
        report(new QueueError('QUEUE_RENEWAL_FAILED', message, { cause }))
      },
    })
    this.#results = new JobResults(environment, this.#locks, options)
    environment.group.findOldestJob = () =>
      this.#running.values().find(({ job }) => !job.signal.aborted)?.delivered
    this.#worked = this.#workUntilStopped()
  }

  /** Starts no further job. Resolves when the worker no longer acquires any. */
  async pause(): Promise<void> {
    if (this.#state !== 'working' && this.#state !== 'paused') return
    this.#setState('paused')
    await (this.#pausing ??= Promise.withResolvers()).promise
  }

  resume(): void {
    if (this.#state === 'paused') this.#setState('working')
  }

  /** Acquires no more records, waits up to `timeoutMs` for the handlers, and leaves the group. Never rejects. */
  async stop(timeoutMs: number = STOP_MS_DEFAULT): Promise<void> {
    if (!this.#isClosed) this.#setState('stopping')
    const timer = this.#environment.clock.setTimer(timeoutMs, () => void this.#close())
    await this.#stopped.promise
    timer.cancel()
  }

  #setState(state: 'working' | 'paused' | 'stopping' | 'closed'): void {
    this.#state = state
    this.#wakeup.wake()
    if (state === 'paused') return
    this.#pausing?.resolve()
    this.#pausing = undefined
  }

  get #isClosed(): boolean {
    return this.#state === 'closed'
  }

  #countFreeSlots(): number {
    if (this.#state === 'paused' || this.#isClosed || this.#lastDelivery !== undefined) return 0
    const slots = Math.min(this.#options.concurrency ?? 1, this.#locks.recordsMax)
    const free = slots - this.#running.size - this.#storing.size
    return Math.min(free, this.#limiter?.countAvailable() ?? Infinity)
  }

  #countWanted(): number {
    return this.#state === 'working' && this.#waiting.size === 0 ? this.#countFreeSlots() : 0
  }

  async #workUntilStopped(): Promise<void> {
    const { consumer, clock, report } = this.#environment
    while (!this.#isClosed) {
      const wanted = this.#countWanted()
      let records: readonly ShareRecord[] = []
      try {
        records = await (wanted > 0 ? consumer.poll(POLL_MS, wanted) : consumer.pollPending())
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
        if (this.#isClosed) return
        report(error)
        await this.#wakeup.wait(POLL_MS)
      }
      await this.#admit(records)
      // The suspect's crash would also give up other suspects in a ShareFetch or an accept that is still in flight.
      if (this.#suspect !== undefined && this.#waiting.has(this.#suspect)) {
        if (records.length > 0) continue
        await waitAtMost(clock, STORE_MS_MAX, this.#results.acknowledged, () => {})
      }
      await this.#startWaiting()
      if (this.#state === 'paused') this.#putWaitingBack()
      if (wanted > 0 || records.length > 0 || this.#countWanted() > 0) continue
      this.#pausing?.resolve()
      const jobsCount = this.#waiting.size + this.#running.size + this.#storing.size
      if (this.#state === 'stopping' && jobsCount === 0) return void this.#close()
      await this.#wakeup.wait(Math.min(POLL_MS, this.#limiter?.findWaitMs() ?? Infinity))
    }
  }

  /** Sorts out new records, and waits for the writes that a crash in one of their handlers must not interrupt. */
  async #admit(records: readonly ShareRecord[]): Promise<void> {
    const { group, store, clock } = this.#environment
    const limit = group.deliveryLimit
    const writes: Promise<unknown>[] = []
    let hasMovedJob = false
    for (const record of records) {
      const delivered = readDelivery(record, group.topics.main)
      const { crashes, dueMs } = delivered.stored.state
      hasMovedJob ||= dueMs !== undefined
      this.#locks.add(record)
      if (!isJobFor(group.groupId, record) || this.#results.takeFinished(record))
        this.#results.accept(delivered)
      // A record with more deliveries than the limit shows that the group's real limit is higher.
      else if (crashes >= limit && record.deliveryCount <= limit)
        writes.push(this.#track(this.#results.onCrashed(delivered)))
      else if (record.deliveryCount >= Math.min(STORED_FROM_DELIVERY, limit))
        writes.push(this.#putBack(delivered, 0))
      else if (crashes === limit - 1 && !this.#trySuspect(record))
        writes.push(this.#putBack(delivered, SUSPECT_DELAY_MS))
      else this.#waiting.set(record, delivered)
    }
    if (writes.length === 0 && !hasMovedJob) return
    // A job that crashed its worker before its own move had ended would be moved, and so copied, again and again.
    const written = Promise.all([...writes, store.awaitMoves()])
    const accepted = writes.length === 0 ? written : written.then(() => this.#results.acknowledged)
    await waitAtMost<unknown>(
      clock,
      writes.length === 0 ? POLL_MS : STORE_MS_MAX,
      accepted,
      () => {},
    )
  }

  #trySuspect(record: ShareRecord): boolean {
    const other = this.#suspect
    if (other !== undefined && (this.#waiting.has(other) || this.#running.has(other))) return false
    this.#suspect = record
    return true
  }

  #putWaitingBack(): void {
    for (const delivered of this.#waiting.values())
      if (!this.#unstored.has(delivered)) void this.#putBack(delivered, 0)
  }

  /** Hands a job back to the group at no cost of an attempt. If it cannot be stored, it waits here. */
  #putBack(delivered: DeliveredJob, delayMs: number): Promise<void> {
    const { record } = delivered
    this.#waiting.delete(record)
    const write = async (): Promise<void> => {
      if (await this.#results.postpone(delivered, delayMs)) return
      this.#unstored.add(delivered)
      if (this.#environment.consumer.lockLeftMs(record) > 0) this.#waiting.set(record, delivered)
    }
    return this.#track(write())
  }

  async #track(write: Promise<void>): Promise<void> {
    this.#storing.add(write)
    await write
    this.#storing.delete(write)
    this.#wakeup.wake()
  }

  async #startWaiting(): Promise<void> {
    const { clock } = this.#environment
    let sinceMs = clock.monotonicMs()
    const byDeliveries = [...this.#waiting.values()].sort(
      (one, other) => other.record.deliveryCount - one.record.deliveryCount,
    )
    for (const delivered of byDeliveries) {
      if (this.#countFreeSlots() <= 0) return
      if (!this.#locks.allowsStart(delivered.record) || !this.#waiting.delete(delivered.record))
        continue
      void this.#run(delivered)
      // This also measures a handler that blocks just after its first `await`.
      await Promise.resolve()
      if (clock.monotonicMs() - sinceMs < BLOCKED_MS_MAX) continue
      await sleep(clock, 1)
      await waitAtMost(clock, POLL_MS, this.#results.acknowledged, () => {})
      sinceMs = clock.monotonicMs()
    }
  }

  async #run(delivered: DeliveredJob): Promise<void> {
    const { clock, codec, group } = this.#environment
    const [handler, { timeoutMs }, { record }] = [this.#handler, this.#options, delivered]
    const controller = new AbortController()
    let job: Job<Data>
    try {
      job = createJob(delivered, codec, controller.signal)
    } catch (cause) {
      return this.#track(
        this.#results.reject(delivered, 'cannot be decoded, and is given up', cause),
      )
    }
    const timeout =
      timeoutMs === undefined
        ? undefined
        : clock.setTimer(timeoutMs, () => this.#onTimeout(running))
    const running: Running<Data> = { delivered, job, controller, timeout }
    if (record.deliveryCount >= group.deliveryLimit) this.#lastDelivery = record
    this.#running.set(record, running)
    this.#limiter?.recordStart()
    try {
      await handler(job)
    } catch (cause) {
      return this.#end(running, { cause })
    }
    return this.#end(running, undefined)
  }

  #end(
    { delivered, job, timeout }: Running<Data>,
    failure: { readonly cause: unknown } | undefined,
  ): void {
    if (!this.#running.delete(delivered.record)) return
    timeout?.cancel()
    this.#wakeup.wake()
    // An aborted job has been reported, and its record is no longer held.
    if (!job.signal.aborted) {
      if (failure === undefined) this.#results.accept(delivered, job)
      else void this.#track(this.#results.onThrown(delivered, job, failure.cause))
    }
    if (this.#lastDelivery !== delivered.record) return
    void this.#track(this.#results.acknowledged.then(() => (this.#lastDelivery = undefined)))
  }

  /** Frees the slot even if the handler ignores its signal, because it may never return. */
  #onTimeout(running: Running<Data>): void {
    const cause = new QueueError(
      'QUEUE_JOB_TIMED_OUT',
      `timed out after ${this.#options.timeoutMs} ms`,
    )
    this.#end(running, { cause })
    running.controller.abort(cause)
  }

  #onLockLost(record: ShareRecord, cause: ClientError | undefined): void {
    this.#results.forget(record)
    this.#waiting.delete(record)
    this.#wakeup.wake()
    const running = this.#running.get(record)
    if (running === undefined || running.job.signal.aborted) return
    const reason =
      cause?.message ??
      'The connection to its leader was lost, or the lock expired while the event loop was blocked.'
    const message = `${describeJob(running.delivered)} has lost its lock, and may run again elsewhere. ${reason}`
    this.#abort(running, new QueueError('QUEUE_LOCK_LOST', message, cause && { cause }))
  }

  #abort({ controller, job }: Running<Data>, reason: QueueError): void {
    controller.abort(reason)
    this.#environment.reportJob(reason, job)
  }

  /** Closing the consumer sends the pending acknowledgements, and releases the records that could not be stored. */
  async #close(): Promise<void> {
    if (this.#isClosed) return
    const { consumer, group, store, clock, onStopped } = this.#environment
    const endMs = clock.monotonicMs() + CLOSE_MS_MAX
    this.#setState('closed')
    store.stopMovers()
    for (const running of this.#running.values()) {
      running.timeout?.cancel()
      if (running.job.signal.aborted) continue
      const message = `${describeJob(running.delivered)} was aborted, because it outlasted the timeout for stopping its worker.`
      this.#abort(running, new QueueError('QUEUE_STOPPED', message))
      void this.#putBack(running.delivered, 0)
    }
    await waitAtMost(clock, STORE_MS_MAX, this.#storeRemaining(), () => {})
    this.#results.close()
    this.#locks.close()
    store.close()
    group.close()
    await consumer.close(Math.max(POLL_MS, Math.floor(endMs - clock.monotonicMs())))
    onStopped()
    this.#stopped.resolve()
  }

  /** Also stores the records of a ShareFetch that is still in flight. */
  async #storeRemaining(): Promise<void> {
    const { consumer, store } = this.#environment
    this.#putWaitingBack()
    await this.#worked
    try {
      for (let records; (records = await consumer.pollPending()).length > 0;)
        await this.#admit(records)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
    }
    this.#putWaitingBack()
    await Promise.all([...this.#storing, store.awaitMoves()])
  }
}
