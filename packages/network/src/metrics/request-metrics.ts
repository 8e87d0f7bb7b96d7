import { type Clock, LogLinearHistogram } from '@samsa/base'
import type { AnyApi } from '@samsa/protocol'
import { ErrorCounts } from './error-counts.ts'

/**
 * Where a request may have to wait: until it is its turn, for others (replicas, members, records to come), and
 * until the answers before it have left. Its client may have to wait for a quota. Most do
 * not wait at all, which is not recorded.
 */
export type RequestWait = 'remote' | 'requestQueue' | 'responseQueue' | 'throttle'

/** What the requests of one API have cost; times in ms, as Apache Kafka divides them. */
export class ApiMetrics {
  readonly key: number
  readonly name: string
  /** Requests that are over, by version. */
  readonly requests: number[]
  readonly errors: ErrorCounts
  /** From its last byte to the last byte of its answer: the sum of those below. */
  readonly total: LogLinearHistogram
  /** Until it had taken effect here. */
  readonly local: LogLinearHistogram
  readonly send: LogLinearHistogram
  readonly waits: Readonly<Record<RequestWait, LogLinearHistogram>>

  constructor({ key, name }: Pick<AnyApi, 'key' | 'name'>) {
    this.key = key
    this.name = name
    this.requests = []
    this.errors = new ErrorCounts(name)
    this.total = new LogLinearHistogram()
    this.local = new LogLinearHistogram()
    this.send = new LogLinearHistogram()
    this.waits = {
      requestQueue: new LogLinearHistogram(),
      remote: new LogLinearHistogram(),
      responseQueue: new LogLinearHistogram(),
      throttle: new LogLinearHistogram(),
    }
  }

  waitQuantile(wait: RequestWait, q: number): number {
    const times = this.waits[wait]
    return times.quantile(q, this.total.lateCount - times.lateCount)
  }

  /** Quantiles are to tell of late. */
  turn(): void {
    for (const times of [this.total, this.local, this.send]) times.turn()
    for (const times of Object.values(this.waits)) times.turn()
  }

  count(version: number): void {
    while (this.requests.length <= version) this.requests.push(0)
    this.requests[version]! += 1
  }
}

/** The requests of a node, whatever listener they came by. APIs appear with their first request. */
export class RequestMetrics {
  readonly #clock: Clock
  readonly #byKey: (ApiMetrics | undefined)[]

  constructor(clock: Clock) {
    this.#clock = clock
    this.#byKey = []
  }

  nowMs(): number {
    return this.#clock.monotonicMs()
  }

  of(api: AnyApi): ApiMetrics {
    return (this.#byKey[api.key] ??= new ApiMetrics(api))
  }

  all(): readonly ApiMetrics[] {
    return this.#byKey.filter((metrics) => metrics !== undefined)
  }
}
