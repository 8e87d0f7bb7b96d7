/**
 * Runs a handler for the records of a share group. The loop takes the steps that `schedule` chooses. All else that
 * happens to a job is an event for `decide`, and `#settle` is the only way out of the table.
 */
import { type BrokerError, type Clock, sleep, type Timer, waitAtMost, Wakeup } from '@samsa/base'
import { ClientError } from '../errors.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { Locks } from '../share/lock-keeper.ts'
import type { Lock } from '../share/lock-state.ts'
import { readClocks } from '../share/lock-term.ts'
import type { ShareConsumer } from '../share/share-consumer.ts'
import {
  conflictsWith,
  decide,
  type Decision,
  type JobEvent,
  type Limits,
  type Write,
} from './decide.ts'
import { QueueError } from './errors.ts'
import type { JobStore } from './job-store.ts'
import { type Entry, EntryKeys } from './job-table.ts'
import { type Codec, createJob, describeJob, isJobFor, type Job, readDelivery } from './job.ts'
import type { QueueGroup } from './queue-group.ts'
import { type RateLimit, RateLimiter } from './rate-limiter.ts'
import { chooseRetryDelayMs, findLimits, type RetryOptions } from './retry-options.ts'
import { type Conditions, schedule, type WorkerState } from './schedule.ts'
import { decideWithoutTopics } from './without-topics.ts'

/** Below the 30 seconds that Kubernetes gives a pod to stop, even with `CLOSE_MS_MAX` added. */
const STOP_MS_DEFAULT = 20_000
/** How long a client that closes waits for the brokers. */
export const CLOSE_MS_MAX = 5000
/** The part of `CLOSE_MS_MAX` that is for storing jobs. */
const STORE_MS_MAX = 4000
/** The wait of one poll, and so the time that an idle worker needs to stop. Also the pause after a failed poll. */
const POLL_MS = 1000
/** Once handlers have blocked the event loop for this long, acknowledgements and renewals get a turn. */
const BLOCKED_MS_MAX = 200
/** The longest wait before the next job starts, for those acknowledgements or for a move. */
const YIELD_MS_MAX = 500
/** A handler that still runs this long after its abort is reported, unless its timeout will free its slot. */
const ABORTED_MS_MAX = 10_000
/** The longest delay that a timer supports. */
export const TIMEOUT_MS_MAX: number = 2 ** 31 - 1

export interface WorkerOptions<Data> extends RetryOptions<Data> {
  readonly group?: string | undefined
  readonly concurrency?: number | undefined
  readonly timeoutMs?: number | undefined
  readonly rateLimit?: RateLimit | undefined
  readonly allowDroppedJobs?: boolean | undefined
}

export interface WorkerEnvironment<Data> {
  readonly consumer: ShareConsumer
  readonly group: QueueGroup
  readonly store: JobStore
  readonly clock: Clock
  readonly codec: Codec<Data>
  /** Reports a problem that may repeat. Must not throw. */
  readonly report: (error: BrokerError) => void
  /** Reports what has happened to one job. Must not throw. */
  readonly reportJob: (error: BrokerError, job: Job<Data> | undefined) => void
  readonly onStopped: () => void
}

interface Attempt<Data> {
  readonly entry: Entry
  readonly job: Job<Data>
  readonly controller: AbortController
  timeout?: Timer
}

export class Worker<Data> {
  readonly #environment: WorkerEnvironment<Data>
  readonly #handler: (job: Job<Data>) => unknown
  readonly #options: WorkerOptions<Data>
  readonly #table = new Map<string, Entry>()
  readonly #keys = new EntryKeys()
  /** By job ID. */
  readonly #attempts = new Map<string, Attempt<Data>>()
  readonly #locks: Locks
  readonly #limiter: RateLimiter | undefined
  readonly #wakeup: Wakeup
  readonly #worked: Promise<void>
  readonly #stopped = Promise.withResolvers<void>()
  #state: WorkerState = 'working'
  #writesCount = 0
  #mayBeFetching = false
  /** When the loop last waited for I/O. */
  #yieldedMs = 0
  /** Resolves when a paused worker has no ShareFetch in flight. */
  #pausing: PromiseWithResolvers<void> | undefined = undefined

  constructor(
    environment: WorkerEnvironment<Data>,
    handler: (job: Job<Data>) => unknown,
    options: WorkerOptions<Data>,
  ) {
    const { consumer, group, store, clock, report } = environment
    this.#environment = environment
    this.#handler = handler
    this.#options = options
    this.#limiter = options.rateLimit && new RateLimiter(clock, options.rateLimit)
    this.#wakeup = new Wakeup(clock)
    const entryOf = ({ record }: Lock): Entry => this.#table.get(this.#keys.keyOf(record))!
    this.#locks = consumer.keepLocks({
      isInUse: (lock) => ['running', 'settling'].includes(entryOf(lock).phase),
      onLost: (lock, isExpired) =>
        this.#on(entryOf(lock), { type: isExpired ? 'lockExpired' : 'lockLost' }),
      onChange: () => this.#wakeup.wake(),
      onUnrenewable: (cause) => {
        const message = `cannot renew locks, so no job can outlast share.record.lock.duration.ms; ${cause.message}`
        report(new QueueError('QUEUE_RENEWAL_FAILED', message, { cause }))
      },
      allowsRenewals: () =>
        group.readConfigs().then(
          (it) => it?.allowsRenewals,
          () => undefined,
        ),
    })
    store.onCancelled = (id) => {
      const { entry, job } = this.#attempts.get(id) ?? {}
      if (job?.signal.aborted === false) this.#cancelIfWanted(entry!)
    }
    group.findOldestJob = () =>
      this.#table.values().find(({ phase }) => phase === 'running')?.delivered
    this.#worked = this.#work()
    void this.#worked.then(() => this.#close())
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
    if (this.#state !== 'closing') this.#setState('stopping')
    const timer = this.#environment.clock.setTimer(timeoutMs, () => void this.#close())
    await this.#stopped.promise
    timer.cancel()
  }

  get #limits(): Limits {
    return findLimits(this.#options, this.#environment.group)
  }

  get #conditions(): Conditions {
    const now = readClocks(this.#environment.clock)
    return {
      state: this.#state,
      limits: this.#limits,
      concurrency: this.#options.concurrency ?? 1,
      handlers: this.#attempts,
      writesCount: this.#writesCount,
      recordsMax: this.#locks.recordsMax,
      startsMax: this.#limiter?.countAvailable() ?? Infinity,
      mayBeFetching: this.#mayBeFetching,
      countPartitions: () => this.#environment.consumer.assignment.length,
      hasTimeToStart: ({ lock }) => this.#locks.allowsStart(lock, now),
    }
  }

  #setState(state: WorkerState): void {
    this.#state = state
    this.#wakeup.wake()
    if (state === 'paused') return
    this.#pausing?.resolve()
    this.#pausing = undefined
  }

  async #work(): Promise<void> {
    await this.#environment.store.movers.loaded
    for (let isOpen = true; isOpen;) {
      const step = schedule(this.#table, this.#conditions)
      if (step.type === 'finish') return
      if (step.type === 'handBack')
        for (const it of step.entries) this.#on(it, { type: step.reason })
      else if (step.type === 'start') await this.#start(step.entries)
      else if (step.type === 'fetch') isOpen = await this.#fetch(step.count)
      else {
        this.#pausing?.resolve()
        await this.#wakeup.wait(Math.min(POLL_MS, this.#limiter?.findWaitMs() ?? Infinity))
        // An overdue ShareFetch may have brought records meanwhile, or a request an error.
        isOpen = await this.#fetch(0)
      }
    }
  }

  /** Resolves with false if the consumer is closed. */
  async #fetch(count: number): Promise<boolean> {
    const { consumer, store, clock, report } = this.#environment
    let records: readonly ShareRecord[] = []
    // The polls of a process's idle workers end together, so that it wakes once for all of them.
    const pollMs = POLL_MS - (clock.monotonicMs() % POLL_MS)
    try {
      records = await (count > 0 ? consumer.poll(pollMs, count) : consumer.pollPending())
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (error.code === 'CLIENT_CLOSED') return false
      report(error)
      await this.#wakeup.wait(POLL_MS)
    }
    this.#mayBeFetching = count > 0 || records.length > 0
    const limits = this.#limits
    const entries = records.map((record) => this.#admit(record, limits))
    // A job that crashed its worker before its own move had ended would be moved, and so copied, again and again.
    if (
      entries.some((it) => it.phase === 'waiting' && it.delivered.stored.state.dueMs !== undefined)
    )
      await waitAtMost(clock, YIELD_MS_MAX, store.movers.awaitMoves(), () => {})
    this.#yieldedMs = clock.monotonicMs()
    return true
  }

  #admit(record: ShareRecord, limits: Limits): Entry {
    const { group } = this.#environment
    const key = this.#keys.keyOf(record)
    const known = this.#table.get(key)
    if (known?.phase === 'running' || known?.phase === 'settling') {
      this.#locks.redeliver(known.lock, record)
      this.#on(known, { type: 'redelivered' })
      return known
    }
    if (known !== undefined) this.#on(known, { type: 'lockLost' })
    const [delivered, lock] = [readDelivery(record, group.topics.main), this.#locks.keep(record)]
    const entry: Entry = {
      key,
      delivered,
      phase: 'waiting',
      lock,
      canStore: true,
      timer: undefined,
    }
    const hasConflict = conflictsWith(entry, this.#table, limits)
    this.#table.set(key, entry)
    if (!isJobFor(group.groupId, record)) this.#on(entry, { type: 'notAJob' })
    else if (!this.#cancelIfWanted(entry)) this.#on(entry, { type: 'delivered', hasConflict })
    return entry
  }

  /** Returns early if a handler has outdated the step: it has paused or stopped the worker, or blocked the event loop. */
  async #start(entries: readonly Entry[]): Promise<void> {
    const [{ clock }, state] = [this.#environment, this.#state]
    for (const entry of entries) {
      if (this.#state !== state || entry.phase !== 'waiting') return
      if (!this.#cancelIfWanted(entry)) void this.#run(entry)
      // This also measures a handler that blocks just after its first `await`.
      await Promise.resolve()
      if (clock.monotonicMs() - this.#yieldedMs < BLOCKED_MS_MAX) continue
      const endMs = clock.monotonicMs() + YIELD_MS_MAX
      do await sleep(clock, 1)
      while (clock.monotonicMs() < endMs && this.#locks.isAcknowledging)
      this.#yieldedMs = clock.monotonicMs()
      return
    }
  }

  #cancelIfWanted(entry: Entry): boolean {
    const isCancelled = this.#environment.store.movers.cancelled.has(entry.delivered.stored.state)
    if (isCancelled) this.#on(entry, { type: 'cancelled' })
    return isCancelled
  }

  #on(entry: Entry, event: JobEvent): void {
    const decision = decide(entry, event, this.#limits)
    if (decision.action === 'none') return
    const { id } = entry.delivered.stored.state
    const attempt = entry.phase === 'running' ? this.#attempts.get(id) : undefined
    if (decision.abort !== undefined) this.#abort(attempt!, decision.abort)
    void this.#settle(entry, decision, attempt?.job)
  }

  #abort(attempt: Attempt<Data>, reason: QueueError): void {
    const { clock, reportJob } = this.#environment
    attempt.timeout ??= clock.setTimer(ABORTED_MS_MAX, () => {
      const message = `${describeJob(attempt.entry.delivered)} was aborted, but its handler has not returned, and keeps its slot. Let the handler end on job.signal, or set the worker's timeoutMs.`
      reportJob(new QueueError('QUEUE_STALLED', message), attempt.job)
    })
    attempt.controller.abort(reason)
  }

  async #run(entry: Entry): Promise<void> {
    const { clock, codec, reportJob } = this.#environment
    const [handler, options, controller] = [this.#handler, this.#options, new AbortController()]
    let job: Job<Data>
    try {
      job = createJob(entry.delivered, codec, controller.signal)
    } catch (cause) {
      return this.#on(entry, { type: 'undecodable', cause })
    }
    const { id, signal } = job
    const attempt: Attempt<Data> = { entry, job, controller }
    const end = (event: JobEvent): void => {
      if (this.#attempts.get(id) !== attempt) return
      attempt.timeout?.cancel()
      if (!signal.aborted) this.#on(entry, event)
      this.#attempts.delete(id)
      this.#wakeup.wake()
    }
    const fail = (cause: unknown): void => {
      const chooseDelayMs = (): number => chooseRetryDelayMs(options, job, cause, reportJob)
      end({ type: 'threw', cause, chooseDelayMs })
    }
    // A timeout frees the slot even if the handler ignores its signal, because it may never return.
    if (options.timeoutMs !== undefined) {
      attempt.timeout = clock.setTimer(options.timeoutMs, () => {
        const cause = new QueueError(
          'QUEUE_JOB_TIMED_OUT',
          `timed out after ${options.timeoutMs} ms`,
        )
        fail(cause)
        controller.abort(cause)
      })
    }
    entry.phase = 'running'
    this.#attempts.set(id, attempt)
    this.#limiter?.recordStart()
    try {
      await handler(job)
    } catch (cause) {
      return fail(cause)
    }
    end({ type: 'returned' })
  }

  /** Writes the job if the decision needs that, acknowledges its record, and removes the entry. */
  async #settle(entry: Entry, decision: Decision, job: Job<Data> | undefined): Promise<void> {
    const { clock, reportJob } = this.#environment
    const { lock } = entry
    entry.phase = 'settling'
    entry.timer?.cancel()
    while ('job' in decision) decision = await this.#write(entry, decision)
    const { action } = decision
    if (decision.report !== undefined) reportJob(decision.report, job)
    if (action === 'wait') entry.phase = 'waiting'
    else if (action === 'delay') {
      entry.phase = 'delayed'
      const delayMs = Math.min(decision.delayMs, TIMEOUT_MS_MAX)
      entry.timer = clock.setTimer(delayMs, () => this.#on(entry, { type: 'due' }))
      forgetContent(entry)
    } else {
      // A released record can be delivered again before the release is confirmed, and is then a new entry.
      if (action === 'release') this.#locks.release(lock)
      else if (action === 'accept' || action === 'gap' || action === 'reject')
        await this.#locks.acknowledge(lock, action, () =>
          reportJob(mayRunAgain(entry, lock.error), job),
        )
      else this.#locks.forget(lock)
      this.#table.delete(entry.key)
    }
    this.#wakeup.wake()
  }

  /** Returns what is left to do. A job whose lock is lost is not written, because its record is delivered again. */
  async #write(entry: Entry, write: Decision<Write>): Promise<Decision> {
    this.#writesCount++
    await this.#locks.awaitReclaim(entry.lock)
    const isWanted = (): boolean => !entry.lock.isLost
    const result = await this.#environment.store.write(entry.lock.record, write, isWanted)
    this.#writesCount--
    this.#wakeup.wake()
    if (result === 'gap' || result === 'reject') return { action: result, report: write.report }
    if (result === 'refused' && isWanted()) {
      entry.canStore = false
      return decideWithoutTopics(entry, write, this.#limits)
    }
    const { report } = write
    return { action: 'forget', report: report?.isGivenUp ? mayRunAgain(entry, report) : report }
  }

  /** Closing the consumer sends the pending acknowledgements, and releases the records that could not be stored. */
  async #close(): Promise<void> {
    if (this.#state === 'closing') return
    const { consumer, group, store, clock, onStopped } = this.#environment
    const endMs = clock.monotonicMs() + CLOSE_MS_MAX
    this.#setState('closing')
    store.movers.stop()
    for (const entry of this.#table.values()) this.#on(entry, { type: 'stopped' })
    for (const { timeout } of this.#attempts.values()) timeout?.cancel()
    const stored = Promise.all([this.#worked, store.movers.awaitMoves()])
    await waitAtMost<unknown>(clock, STORE_MS_MAX, stored, () => {})
    store.close()
    group.close()
    await consumer.close(Math.max(YIELD_MS_MAX, Math.floor(endMs - clock.monotonicMs())))
    onStopped()
    this.#stopped.resolve()
  }
}

function mayRunAgain({ delivered }: Entry, cause: Error | undefined): QueueError {
  const reason = cause?.message ?? 'its lock was lost.'
  const message = `${describeJob(delivered)} has ended, but may run again; ${reason}`
  return new QueueError('QUEUE_LOCK_LOST', message, cause && { cause })
}

/** A delayed entry needs only its record's position. The content would keep a whole ShareFetch response in memory. */
function forgetContent({ delivered, lock }: Entry): void {
  for (const it of [delivered.record, delivered.stored, lock.record])
    Object.assign(it, { key: null, value: null, headers: [] })
}
