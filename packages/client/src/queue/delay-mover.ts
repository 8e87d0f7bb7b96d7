/**
 * Moves the jobs of one delay topic: due ones to their destination, and the others to the next level. Every worker runs
 * a mover. A move takes the topic's lock, writes the jobs, and stores the new positions, so a crash in between repeats
 * jobs and loses none. The worker that made the last move makes the next one, and the others take over if it is late.
 */
import type { BrokerError, Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { deleteRecords } from '../admin/topic-changes.ts'
import { Cluster } from '../cluster/cluster.ts'
import { isRetriable } from '../cluster/retry.ts'
import { PartitionReader } from '../consumer/partition-reader.ts'
import { ClientError } from '../errors.ts'
import type { ProducerOptions } from '../producer/options.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import type { Producer } from '../producer/producer.ts'
import { type DelayedJob, DelayLevel } from './delay-level.ts'
import { DelayProgress, MOVE_LOCK_MS } from './delay-progress.ts'
import { LEVEL_WAITS_MS, toDelayedRecord } from './delay-topic.ts'
import { QueueError } from './errors.ts'
import { readJob, STATE_HEADER, toJobRecord } from './job-record.ts'
import { checkDelayTopic, ifExists } from './queue-topics.ts'
import { Wakeup } from './wakeup.ts'

/** How late a move may be before another worker makes it. Also the pause while waiting for anything else. */
const TAKEOVER_MS = 250
/** Collects the jobs of this time into one move. */
const MOVE_INTERVAL_MS = 50
const MISSING_TOPIC_MS = 500
const REFRESH_MS = 5000
const TRIM_INTERVAL_MS = 30_000
/** The pause after an error that needs an administrator, and the time after which any other error is reported. */
const BLOCKED_MS = 30_000
const REQUEST_MS_MAX = 5000

/** The errors that concern one record, which would otherwise block its level for ever. */
const recordErrors: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
]
const missingTopicErrors: readonly number[] = [
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]

export interface MoverOptions {
  readonly client: ProducerOptions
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
  readonly #options: MoverOptions
  readonly #reader: PartitionReader
  readonly #cluster: Cluster
  readonly #wakeup: Wakeup
  readonly #workerId: string
  #progress: DelayProgress | undefined = undefined
  #levels: readonly DelayLevel[] = []
  #refreshAtMs = 0
  #trimAtMs = 0
  #hasTopic = false
  #isStopped = false

  constructor(options: MoverOptions) {
    const limits = { requestMsMax: REQUEST_MS_MAX, operationMsMax: REQUEST_MS_MAX }
    const client = { ...options.client, ...limits, allowsTopicCreation: false, onStall: () => {} }
    this.#options = options
    this.#reader = new PartitionReader(client)
    this.#cluster = new Cluster(client)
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
    this.#isStopped = true
    this.#wakeup.wake()
    this.#reader.close()
    this.#cluster.close()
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
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
        if (this.#isStopped) return
        // The cluster may have been restored, so nothing that was read before an error is used after it.
        this.#progress = undefined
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
    this.#levels = LEVEL_WAITS_MS.map((_, level) => new DelayLevel(client.clock, level))
    await this.#refresh(progress)
    return progress
  }

  async #refresh(progress: DelayProgress): Promise<void> {
    await progress.refresh()
    this.#refreshAtMs = this.#nowMs + REFRESH_MS
    this.#levels.forEach((level, index) => level.skipTo(progress.positions[index]!))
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
    if (this.#isStopped) return
    const lockOffset = progress.nextOffset
    const move = this.#move(progress)
    this.moving = Promise.allSettled([move])
    const isGranted = await move.finally(() => (this.moving = undefined))
    if (!isGranted) return
    await this.#refresh(progress)
    if (this.#trimAtMs <= this.#nowMs) void this.#trim([...progress.positions, lockOffset])
    if (!this.#levels.some((level) => level.hasBacklog)) await this.#pause(MOVE_INTERVAL_MS)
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
      positions = positions.map(
        (old, level) => (ready[level]!.at(-1)?.record.offset ?? old - 1) + 1,
      )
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
    const { producer, setAside } = this.#options
    for (let left = jobs; left.length > 0;) {
      const failed: DelayedJob[] = []
      for (const { error, firstIndex } of await producer.sendAllSettled(left.map(toRecord))) {
        if (error === undefined) continue
        const job = left[firstIndex]!
        if (recordErrors.includes(error.errorCode)) await setAside(job, error.message)
        else if (isRetriable(error) && !missingTopicErrors.includes(error.errorCode))
          failed.push(job)
        else throw error
      }
      left = failed
    }
  }

  /** Deletes the moved records. The offsets have just been read from this incarnation of the topic. */
  async #trim(offsets: readonly number[]): Promise<void> {
    const { topic } = this.#options
    this.#trimAtMs = this.#nowMs + TRIM_INTERVAL_MS
    const partitions = offsets.map((beforeOffset, partition) => ({
      topic,
      partition,
      beforeOffset,
    }))
    try {
      for (const outcome of await deleteRecords(this.#cluster, partitions))
        if (!outcome.ok) throw outcome.failure
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (!this.#isStopped && !isRetriable(error))
        this.#report(`cannot delete the moved jobs from topic ${topic}, so it keeps growing`, error)
    }
  }

  #pause(pauseMs: number): Promise<void> {
    return this.#cluster.settings.timers.pause(pauseMs)
  }

  #report(problem: string, cause: ClientError): void {
    this.#options.report(
      new QueueError('QUEUE_DELAY_FAILED', `${problem}; ${cause.message}`, { cause }),
    )
  }
}
