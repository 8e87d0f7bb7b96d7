/**
 * Moves the jobs of one delay topic: due ones to their destination, and the others to the next level. Every worker runs
 * a mover. A move takes the topic's lock, writes the jobs, and stores the new positions, so a crash in between repeats
 * jobs and loses none. The worker that made the last move makes the next one, and the others take over if it is late.
 */
import { type BrokerError, sleep, type Timer, Wakeup } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { deleteRecords } from '../admin/topic-changes.ts'
import { Cluster } from '../cluster/cluster.ts'
import { isRetriable } from '../cluster/retry.ts'
import type { PartitionReader } from '../consumer/partition-reader.ts'
import { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import type { Producer } from '../producer/producer.ts'
import { type DelayedJob, DelayLevel } from './delay-level.ts'
import { DelayProgress, MOVE_LOCK_MS } from './delay-progress.ts'
import { LEVEL_WAITS_MS, toDelayedRecord, truncatedError } from './delay-topic.ts'
import { QueueError } from './errors.ts'
import { readJob, STATE_HEADER, toJobRecord } from './job-record.ts'
import { checkDelayTopic, ifExists } from './queue-topics.ts'

/** How late a move may be before another worker makes it. Also the pause while waiting for anything else. */
const TAKEOVER_MS = 250
/** Collects the jobs of this time into one move. */
const MOVE_INTERVAL_MS = 50
const MISSING_TOPIC_MS = 500
const REFRESH_MS = 5000
const TRIM_INTERVAL_MS = 30_000
/** The pause after an error that needs an administrator, and the time after which any other error is reported. */
const BLOCKED_MS = 30_000

/** The errors that concern one record, which would otherwise block its level for ever. */
const recordErrors: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
]

export interface MoverOptions {
  /** Has short timeouts, so that a trim cannot take effect long after its offsets were verified. */
  readonly client: ProducerOptions
  readonly reader: PartitionReader
  readonly producer: Producer
  readonly topic: string
  readonly destination: string
  /** Called whenever the topic has been found. */
  readonly onOpen?: () => Promise<void>
  /** Whether jobs may be written to the destination now. */
  readonly canMove?: () => Promise<boolean>
  /** Stores a record that cannot be moved as a failed job. */
  readonly setAside: (delayed: DelayedJob, reason: string) => Promise<void>
  /** Called if this client may not even describe the topic. */
  readonly onDenied: (error: ClientError) => void
  readonly report: (error: BrokerError) => void
}

export class DelayMover {
  /** Resolves when the current move has ended. */
  moving: Promise<unknown> | undefined = undefined
  /** Whether an ACL has denied the last attempt. */
  isDenied = false
  readonly #options: MoverOptions
  readonly #reader: PartitionReader
  readonly #stopping = new AbortController()
  readonly #wakeup: Wakeup
  readonly #workerId: string
  #progress: DelayProgress | undefined = undefined
  #levels: readonly DelayLevel[] = []
  #refreshAtMs = 0
  #trimAtMs = 0
  #hasTopic = false
  /** The positions that this mover has verified or written, as text. */
  #trusted = ''
  /** The client of a trim in flight. DeleteRecords waits for all replicas, so it would hold up other requests. */
  #trimming: Cluster | undefined = undefined

  constructor(options: MoverOptions) {
    const { client } = options
    this.#options = options
    this.#reader = options.reader
    this.#wakeup = new Wakeup(client.clock)
    this.#workerId = client.random.uuid()
    void this.#runUntilStopped()
  }

  /** Saves the wait for the next poll, after this worker has written a job to a level. */
  onWritten(level: number): void {
    if (level > 0 && this.#progress !== undefined) return
    this.#levels[level]?.fetchSoon()
    this.#wakeup.wake()
  }

  /** The current move continues, because it needs only the producer. */
  stop(): void {
    this.#stopping.abort()
    this.#wakeup.wake()
    this.#trimming?.close()
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted
  }

  get #nowMs(): number {
    return this.#options.client.clock.monotonicMs()
  }

  async #runUntilStopped(): Promise<void> {
    let failingSinceMs: number | undefined
    while (!this.#isStopped) {
      try {
        const progress = (this.#progress ??= await this.#open())
        await (progress ? this.#step(progress) : this.#wakeup.wait(MISSING_TOPIC_MS))
        failingSinceMs = undefined
        this.isDenied = false
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
        if (this.#isStopped) return
        // The cluster may have been restored, so nothing that was read before an error is used after it.
        this.#progress = undefined
        this.isDenied = error.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
        // Another worker's trim causes OFFSET_OUT_OF_RANGE.
        const isPassing = error.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE || isRetriable(error)
        const isFirst = failingSinceMs === undefined
        failingSinceMs ??= this.#nowMs
        if (!isPassing || (this.#hasTopic && this.#nowMs - failingSinceMs >= BLOCKED_MS))
          this.#report(
            `cannot move due jobs from topic ${this.#options.topic}, so they wait`,
            error,
          )
        await this.#pause(isPassing ? (isFirst ? 0 : TAKEOVER_MS) : BLOCKED_MS)
      }
    }
  }

  async #open(): Promise<DelayProgress | undefined> {
    const { client, topic: name, onOpen, onDenied } = this.#options
    const outcome = (await this.#reader.describeTopics([name])).get(name)!
    if (!outcome.ok && outcome.failure.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      onDenied(outcome.failure)
      await this.#pause(BLOCKED_MS)
      return undefined
    }
    const topic = ifExists(outcome)
    this.#hasTopic = topic !== undefined
    if (topic === undefined) return undefined
    checkDelayTopic(topic)
    await onOpen?.()
    const progress = await DelayProgress.load(this.#reader, client.clock, topic)
    if (progress.isRewound) {
      const message = `topic ${name} was truncated, restored or mirrored, so jobs that it has delivered before may run again.`
      this.#options.report(new QueueError('QUEUE_DELAY_FAILED', message))
    }
    this.#trusted = progress.positions.join()
    this.#levels = LEVEL_WAITS_MS.map((_, level) => new DelayLevel(client.clock, level))
    await this.#refresh(progress)
    return progress
  }

  async #refresh(progress: DelayProgress): Promise<void> {
    const before = progress.positions
    await progress.refresh()
    if (progress.positions.some(([offset], level) => offset < before[level]![0]))
      throw truncatedError(progress.topic.name)
    this.#refreshAtMs = this.#nowMs + REFRESH_MS
    this.#levels.forEach((level, index) => level.skipTo(progress.positions[index]![0]))
  }

  async #step(progress: DelayProgress): Promise<void> {
    const levels = this.#levels
    const empty = levels.filter((level) => level.fetchInMs <= 0)
    await Promise.all(empty.map((level) => level.fetch(this.#reader, progress.topic)))
    if (this.#moveInMs(progress) <= 0 || this.#refreshAtMs <= this.#nowMs) {
      const { nextOffset } = progress
      await this.#refresh(progress)
      const isActive = progress.isLocked || progress.nextOffset > nextOffset
      if (isActive && progress.workerId !== this.#workerId) return this.#pause(TAKEOVER_MS)
      if (this.#moveInMs(progress) <= 0) return this.#moveReady(progress)
    }
    const fetchInMs = Math.min(...levels.map((level) => level.fetchInMs))
    await this.#wakeup.wait(Math.min(this.#moveInMs(progress), fetchInMs))
  }

  #moveInMs({ workerId = this.#workerId, malformed }: DelayProgress): number {
    if (malformed.length > 0) return 0
    const readyInMs = Math.min(...this.#levels.map((level) => level.readyInMs))
    return workerId === this.#workerId ? readyInMs : readyInMs + TAKEOVER_MS
  }

  async #moveReady(progress: DelayProgress): Promise<void> {
    if ((await this.#options.canMove?.()) === false) return this.#pause(TAKEOVER_MS)
    if (progress.positions.join() !== this.#trusted && !(await this.#verify(progress))) return
    if (this.#isStopped) return
    const lockOffset = progress.nextOffset
    const move = this.#move(progress)
    this.moving = Promise.allSettled([move])
    const isGranted = await move.finally(() => (this.moving = undefined))
    if (!isGranted) return
    await this.#refresh(progress)
    if (this.#trimAtMs <= this.#nowMs && (await this.#verify(progress)))
      void this.#trim([...progress.positions.map(([offset]) => offset), lockOffset])
    if (!this.#levels.some((level) => level.hasBacklog)) await this.#pause(MOVE_INTERVAL_MS)
  }

  async #verify(progress: DelayProgress): Promise<boolean> {
    if (await progress.verify()) return !this.#isStopped
    this.#progress = undefined
    return false
  }

  /** Resolves with false if another worker got the lock. */
  async #move(progress: DelayProgress): Promise<boolean> {
    const { producer, client } = this.#options
    let { positions } = progress
    const append = (type: 'lock' | 'renew' | 'unlock') =>
      producer.send(progress.toRecord(type, this.#workerId, positions))
    if ((await append('lock')).offset !== progress.nextOffset) return false
    const scheduleRenewal = (): Timer =>
      client.clock.setTimer(MOVE_LOCK_MS / 4, () => {
        void Promise.allSettled([append('renew')])
        renewal = scheduleRenewal()
      })
    let renewal = scheduleRenewal()
    try {
      const ready = this.#levels.map((level) => level.listReady())
      const malformed = progress.malformed.map((record) => ({ record, job: readJob(record) }))
      await this.#writeJobs([...ready.flat(), ...malformed])
      positions = positions.map((old, level) => {
        const last = ready[level]!.at(-1)?.record
        return last === undefined ? old : [last.offset + 1, last.timestamp]
      })
      this.#trusted = positions.join()
    } finally {
      renewal.cancel()
      await append('unlock')
    }
    return true
  }

  /** Writes to the other topics first: if an ACL denies that, the failed move must not have copied any job. */
  async #writeJobs(jobs: readonly DelayedJob[]): Promise<void> {
    const { topic, destination, client, setAside } = this.#options
    const nowMs = client.clock.wallMs()
    const {
      malformed = [],
      due = [],
      later = [],
    } = Object.groupBy(jobs, ({ job: { state } }) =>
      state.dueMs === undefined ? 'malformed' : state.dueMs <= nowMs ? 'due' : 'later',
    )
    await Promise.all(
      malformed.map((it) => setAside(it, `it has no valid header ${STATE_HEADER}.`)),
    )
    await this.#send(due, ({ job }) => toJobRecord(destination, job))
    const laterMs = client.clock.wallMs()
    await this.#send(later, ({ job }) => toDelayedRecord(topic, job, job.state.dueMs!, laterMs))
  }

  /** Repeats only the records that have failed, because repeating the whole move would multiply the others. */
  async #send(
    jobs: readonly DelayedJob[],
    toRecord: (job: DelayedJob) => ProducerRecord,
  ): Promise<void> {
    const { producer, topic } = this.#options
    for (let left = jobs; left.length > 0;) {
      const failed: DelayedJob[] = []
      let failure: ClientError | undefined
      for (const result of await producer.sendAllSettled(left.map(toRecord))) {
        const job = left[result.firstIndex]!
        const error = result.error && (await this.#setAsideIfRefused(job, result.error))
        if (error !== undefined) failed.push(job)
        failure ??= error
      }
      if (failure === undefined) return
      if (failed.length === jobs.length || this.#isStopped) throw failure
      this.#report(`cannot move some jobs from topic ${topic}, so later ones wait`, failure)
      await this.#pause(REFRESH_MS)
      left = failed
    }
  }

  /** Resolves with the error that remains, if any. */
  async #setAsideIfRefused(job: DelayedJob, error: ClientError): Promise<ClientError | undefined> {
    if (!recordErrors.includes(error.errorCode)) return error
    try {
      await this.#options.setAside(job, error.message)
      return undefined
    } catch (failure) {
      if (failure instanceof ClientError) return failure
      throw failure
    }
  }

  /** Deletes the moved records. The offsets must just have been verified. */
  async #trim(offsets: readonly number[]): Promise<void> {
    const { topic, client } = this.#options
    const cluster = (this.#trimming = new Cluster(client))
    this.#trimAtMs = this.#nowMs + TRIM_INTERVAL_MS
    const partitions = offsets.map((beforeOffset, partition) => ({
      topic,
      partition,
      beforeOffset,
    }))
    try {
      for (const outcome of await deleteRecords(cluster, partitions))
        if (!outcome.ok) throw outcome.failure
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (!this.#isStopped && !isRetriable(error))
        this.#report(`cannot delete the moved jobs from topic ${topic}, so it keeps growing`, error)
    } finally {
      cluster.close()
    }
  }

  #pause(pauseMs: number): Promise<void> {
    return sleep(this.#options.client.clock, pauseMs, this.#stopping.signal)
  }

  #report(problem: string, cause: ClientError): void {
    const isDenied = cause.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    const remedy = isDenied ? ' See "samsa docs queues#topics-and-acls".' : ''
    this.#options.report(
      new QueueError('QUEUE_DELAY_FAILED', `${problem}; ${cause.message}${remedy}`, { cause }),
    )
  }
}
