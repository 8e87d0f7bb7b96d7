import type { Clock } from '@samsa/base'
import type { ClientObserver } from '@samsa/client'

/** The metrics sample window. As in Kafka's clients, averages and rates cover the current and the previous one. */
const WINDOW_MS = 30_000
/** The maximum number of topics with metrics per client, so that clients cannot create series without limit. */
const TOPICS_MAX = 1000

/** Tracks the recent average and rate of a measurement, such as request latency, and the total sample count. */
export class RecentEvents {
  total = 0
  readonly #clock: Clock
  #current = { count: 0, sum: 0 }
  #previous = { count: 0, sum: 0 }
  #startMs: number
  /** The length of the previous metrics sample window; 0 until the first window has ended. */
  #previousMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.monotonicMs()
  }

  add(value: number): void {
    this.#rotate()
    this.total++
    this.#current.count++
    this.#current.sum += value
  }

  /** The average over the current and previous sample windows; undefined if they have no samples. */
  get average(): number | undefined {
    this.#rotate()
    const count = this.#current.count + this.#previous.count
    return count === 0 ? undefined : (this.#current.sum + this.#previous.sum) / count
  }

  get perSecond(): number {
    const spanMs = this.#rotate()
    return ((this.#current.count + this.#previous.count) * 1000) / Math.max(spanMs, 1000)
  }

  /** The fraction of recent time spent in the measured operation, such as polling. Samples must be in ms. */
  get timeShare(): number {
    const spanMs = this.#rotate()
    return Math.min(1, (this.#current.sum + this.#previous.sum) / Math.max(spanMs, 1))
  }

  /** Starts a new sample window if one is due, and returns the ms that the current and previous windows cover. */
  #rotate(): number {
    const ageMs = this.#clock.monotonicMs() - this.#startMs
    if (ageMs >= WINDOW_MS) {
      this.#previous = ageMs < 2 * WINDOW_MS ? this.#current : { count: 0, sum: 0 }
      this.#current = { count: 0, sum: 0 }
      this.#previousMs = WINDOW_MS
      this.#startMs += ageMs - (ageMs % WINDOW_MS)
    }
    return this.#previousMs + (ageMs % WINDOW_MS)
  }
}

export interface TopicTotals {
  records: number
  bytes: number
}

/** The statistics of one producer or consumer. */
export class ClientStats implements ClientObserver {
  readonly clientId: string
  /** The consumer group ID; empty for a producer. */
  readonly groupId: string
  readonly topics: Map<string, TopicTotals> = new Map()
  /** The latencies of Produce or Fetch requests. */
  readonly transfers: RecentEvents
  readonly commits: RecentEvents
  /** The durations of a consumer's polls. */
  readonly polls: RecentEvents
  connections = 0
  failedRecords = 0
  assignedPartitions = 0
  readonly #clock: Clock
  #heartbeatMs: number | undefined

  constructor(clientId: string, groupId: string, clock: Clock) {
    this.groupId = groupId
    this.clientId = clientId
    this.#clock = clock
    this.transfers = new RecentEvents(clock)
    this.commits = new RecentEvents(clock)
    this.polls = new RecentEvents(clock)
  }

  readonly onConnection = (change: 1 | -1): void => {
    this.connections += change
  }

  readonly onResponse = (apiName: string, latencyMs: number): void => {
    if (apiName === 'Produce' || apiName === 'Fetch') this.transfers.add(latencyMs)
    else if (apiName === 'OffsetCommit') this.commits.add(latencyMs)
    else if (apiName.endsWith('Heartbeat')) this.#heartbeatMs = this.#clock.monotonicMs()
  }

  /** The seconds since the consumer's last group heartbeat; -1 before the first. */
  get heartbeatSecondsAgo(): number {
    if (this.#heartbeatMs === undefined) return -1
    return Math.floor((this.#clock.monotonicMs() - this.#heartbeatMs) / 1000)
  }

  /** Counts a record that was written or delivered. The size is that of its key and value, in characters if text. */
  countRecord(record: {
    readonly topic: string
    readonly key?: { readonly length: number } | null | undefined
    readonly value: { readonly length: number } | null
  }): void {
    let totals = this.topics.get(record.topic)
    if (totals === undefined) {
      if (this.topics.size >= TOPICS_MAX) return
      this.topics.set(record.topic, (totals = { records: 0, bytes: 0 }))
    }
    totals.records++
    totals.bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
  }
}
