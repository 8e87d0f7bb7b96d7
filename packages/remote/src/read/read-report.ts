import type { Clock, Logger } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { codeOf } from '../work/problems.ts'
import { NotReadyError } from './failure.ts'

/** A failure that is not repeated ends as a problem after this long. Damage stays until its offset can be read. */
const FAILURE_MS_MAX = 300_000
const DAMAGE_CODES: readonly unknown[] = [
  'REMOTE_OBJECT_CORRUPT',
  'REMOTE_OBJECT_UNSUPPORTED',
  'STORE_NOT_FOUND',
]

/** The counters of Apache Kafka's BrokerTopicMetrics for remote fetches, and for followers that start from the tier. */
export interface ReadCounters {
  fetchBytes: number
  fetchRequests: number
  fetchErrors: number
  startRequests: number
  startErrors: number
}

export interface ReadProblem {
  readonly kind: 'read'
  readonly partition: string
  readonly message: string
  readonly sinceMs: number
}

interface Failure extends ReadProblem {
  readonly offset: number
  readonly isDamage: boolean
  readonly lastMs: number
}

const noCounts = (): ReadCounters => ({
  fetchBytes: 0,
  fetchRequests: 0,
  fetchErrors: 0,
  startRequests: 0,
  startErrors: 0,
})

/** The counters of remote reads, and each partition's latest failure. */
export class ReadReport {
  /** By topic name. The key '' has the totals. */
  readonly counters: Map<string, ReadCounters> = new Map([['', noCounts()]])
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #failures = new Map<PartitionLog, Failure>()

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock
    this.#logger = logger
  }

  count({ topic }: PartitionLog, counter: keyof ReadCounters, amount = 1): void {
    if (!this.counters.has(topic)) this.counters.set(topic, noCounts())
    for (const name of ['', topic]) this.counters.get(name)![counter] += amount
  }

  /** Retention may have deleted the objects during the read, which is not a failure. */
  recordFailure(log: PartitionLog, offset: number, error: unknown): void {
    if (error instanceof NotReadyError || offset < log.logStartOffset) return
    const before = this.#failures.get(log)
    const isDamage = DAMAGE_CODES.includes(codeOf(error))
    if (before?.isDamage === true && !isDamage) return
    const advice = isDamage
      ? 'Restore the object from a backup or an earlier version, or skip its records with DeleteRecords or "samsa tier repair".'
      : 'Clients keep trying.'
    const cause = (error as Error).message.replace(/\.$/, '')
    const message = `${log.name} cannot be read from remote storage at offset ${offset}: ${cause}. ${advice}`
    this.#record(log, offset, isDamage, message)
  }

  /** A follower has read the segment that ends at this offset, but may not continue after it. */
  recordRefusedStart(log: PartitionLog, offset: number, error: unknown): void {
    this.#record(log, offset, false, `${log.name} is not replicated: ${(error as Error).message}`)
  }

  #record(log: PartitionLog, offset: number, isDamage: boolean, message: string): void {
    const before = this.#failures.get(log)
    if (before?.isDamage !== isDamage) this.#logger.log(isDamage ? 'error' : 'warn', message)
    const lastMs = this.#clock.wallMs()
    const sinceMs = before?.sinceMs ?? lastMs
    this.#failures.set(log, {
      kind: 'read',
      partition: log.name,
      message,
      sinceMs,
      lastMs,
      offset,
      isDamage,
    })
  }

  recordSuccess(log: PartitionLog, from: number, to: number): void {
    const failure = this.#failures.get(log)
    if (failure === undefined) return
    if (!failure.isDamage || (from <= failure.offset && failure.offset < to))
      this.#failures.delete(log)
  }

  problems(): readonly ReadProblem[] {
    const beforeMs = this.#clock.wallMs() - FAILURE_MS_MAX
    for (const [log, { isDamage, lastMs, offset }] of this.#failures)
      if (offset < log.logStartOffset || (!isDamage && lastMs < beforeMs))
        this.#failures.delete(log)
    return [...this.#failures.values()]
  }

  /** Forgets the partitions and topics that this node no longer has. */
  keepOnly(logs: readonly Pick<PartitionLog, 'topic'>[]): void {
    const [kept, topics] = [new Set(logs), new Set(logs.map(({ topic }) => topic))]
    for (const log of this.#failures.keys()) if (!kept.has(log)) this.#failures.delete(log)
    for (const topic of this.counters.keys())
      if (topic !== '' && !topics.has(topic)) this.counters.delete(topic)
  }
}
