import { addressText, type Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable, retryWaitMs } from '../cluster/retry.ts'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'
import { setResponseTimer } from '../connection/response-timer.ts'
import { ClientError } from '../errors.ts'
import type { ShareRecord } from './acquired-records.ts'
import { LogWatch, type WatchEvent } from './log-watch.ts'
import type { ShareConsumerSettings } from './options.ts'
import type { LeaderLoad } from './plan-fetches.ts'
import {
  emptyResponse,
  type FetchLimits,
  isPartitionLost,
  type ReclaimErrors,
  type SessionResponse,
  type SharePartitions,
  type ShareSession,
} from './share-session.ts'

/**
 * How much longer than its wait a request may take before other leaders get its part of the record limit. Otherwise
 * a broker that has stopped responding would stop the consumer until the request times out.
 */
const OVERDUE_MS = 1000
/** A request that is not repeated in this time is no stall: the application has stopped polling. */
const RETRY_PAUSE_MS_MAX = 3000
/** How long the acknowledgements of gaps wait for those of the records around them. */
const GAP_DELAY_MS = 100
/** The backoff of a partition without share state grows by this much with each attempt. */
const UNINITIALIZED_STEP_MS = 25
/** The attempts until missing share state is reported. They take 20 s, which is several heartbeat intervals. */
const UNINITIALIZED_ATTEMPTS_MAX = 40
/** A leader is idle this long after the first ShareFetch that has found no backlog. */
const IDLE_AFTER_MS = 500
/** How often a leader whose logs are watched gets a ShareFetch, for the records that other members release. */
const WATCHED_FETCH_INTERVAL_MS = 1000

export interface LeaderListener {
  onRecords(records: readonly ShareRecord[]): void
  /** Reports an error that a retry will not fix. */
  onFailure(error: Error): void
  /** A request or a backoff has ended, or the metadata has been refreshed. */
  onChange(): void
}

interface Backoff {
  readonly failures: number
  readonly retryAtMs: number
}

const NO_BACKOFF: Backoff = { failures: 0, retryAtMs: 0 }

/** Runs the requests of one share session one at a time, and backs off after errors. */
export class ShareLeader {
  readonly session: ShareSession
  readonly #cluster: Cluster
  readonly #settings: ShareConsumerSettings
  readonly #nodeId: number
  readonly #listener: LeaderListener
  /** By `partitionKey`. */
  readonly #partitionBackoffs = new Map<string, Backoff>()
  #backoff: Backoff = NO_BACKOFF
  readonly #logWatch: LogWatch
  #isInFlight = false
  #isOverdue = false
  #hasJustAcknowledged = false
  #reservedRecords = 0
  #hasBacklog = false
  /** When the last ShareFetch was sent. Finite, so that two of these times can be subtracted. */
  #lastFetchMs = Number.MIN_SAFE_INTEGER
  /** When the leader becomes idle, unless it has a backlog. */
  #idleAtMs: number
  /** When the next ShareFetch is due although the watched logs have not grown. */
  #watchedFetchAtMs = 0
  /** When the pending acknowledgements stop waiting for a ShareFetch. */
  #acknowledgeAtMs = Infinity
  #acknowledgeTimer: Timer | undefined = undefined
  #progress: ProgressTracker | undefined = undefined
  #retryTimeout: Timer | undefined = undefined

  constructor(
    cluster: Cluster,
    settings: ShareConsumerSettings,
    nodeId: number,
    session: ShareSession,
    listener: LeaderListener,
  ) {
    this.session = session
    this.#cluster = cluster
    this.#settings = settings
    this.#nodeId = nodeId
    this.#listener = listener
    this.#logWatch = new LogWatch(cluster, nodeId, (event) => this.#onWatchEvent(event))
    this.#idleAtMs = cluster.settings.clock.monotonicMs() + IDLE_AFTER_MS
  }

  get isInFlight(): boolean {
    return this.#isInFlight
  }

  get isOverdue(): boolean {
    return this.#isOverdue
  }

  /** Whether the last request was a ShareAcknowledge. */
  get hasJustAcknowledged(): boolean {
    return this.#hasJustAcknowledged
  }

  /** Whether a ShareFetch is in flight and not overdue. */
  get isFetching(): boolean {
    return this.#reservedRecords > 0
  }

  canSend(nowMs: number): boolean {
    return !this.#isInFlight && this.#backoff.retryAtMs <= nowMs
  }

  isAcknowledgeDue(nowMs: number): boolean {
    return this.#acknowledgeAtMs <= nowMs
  }

  /** The broker's assigned partitions, without those that are backing off. */
  fetchable(assigned: SharePartitions, nowMs: number): SharePartitions {
    const backoffs = this.#partitionBackoffs
    if (backoffs.size === 0) return assigned
    for (const key of backoffs.keys()) if (!assigned.has(key)) backoffs.delete(key)
    return new Map([...assigned].filter(([key]) => (backoffs.get(key)?.retryAtMs ?? 0) <= nowMs))
  }

  load(fetchable: SharePartitions, nowMs: number, isWatched: boolean): LeaderLoad {
    const { session } = this
    const canFetch = fetchable.size > 0 && session.isConnected && this.#backoff.retryAtMs <= nowMs
    return {
      isReady: canFetch && !this.#isInFlight && !isWatched,
      reservedRecords: this.#reservedRecords,
      hasBacklog: canFetch && this.#hasBacklog && !this.#isOverdue,
      holdsRecords: !session.isEmpty,
      mayRetryPartition: this.#partitionBackoffs.size > 0 || !session.includes(fetchable),
      hasPendingAcknowledgements: session.hasPending,
      lastFetchMs: this.#lastFetchMs,
    }
  }

  /** Watches the logs of an idle leader. Returns whether that replaces a ShareFetch for now. */
  watchIfIdle(fetchable: SharePartitions, nowMs: number): boolean {
    const { session } = this
    if (!this.#isIdle(nowMs) || fetchable.size === 0) return false
    if (!session.isConnected || !session.includes(fetchable)) return false
    void this.#logWatch.watch(fetchable)
    return nowMs < this.#watchedFetchAtMs && this.#logWatch.covers(fetchable)
  }

  /** Makes a ShareFetch due, because records may have become available although no log has grown. */
  expectRecords(): void {
    this.#watchedFetchAtMs = 0
  }

  /** Makes the pending acknowledgements due after `delayMs` at the latest. */
  acknowledgeWithin(delayMs: number): void {
    const { clock, timers } = this.#cluster.settings
    const atMs = clock.monotonicMs() + delayMs
    if (atMs >= this.#acknowledgeAtMs) return
    this.#acknowledgeAtMs = atMs
    this.#acknowledgeTimer?.cancel()
    if (delayMs > 0)
      this.#acknowledgeTimer = timers.after(delayMs + 1, () => this.#listener.onChange())
  }

  connect(): void {
    void this.#run('ShareFetch', 0, () => this.session.connect())
  }

  fetch(partitions: SharePartitions, limits: FetchLimits): void {
    this.#reservedRecords = limits.recordsMax
    this.#lastFetchMs = this.#cluster.settings.clock.monotonicMs()
    this.#hasJustAcknowledged = false
    this.#scheduleWatchedFetch(partitions)
    void this.#run('ShareFetch', limits.waitMsMax, async () => {
      const response = await this.session.fetch(partitions, limits)
      this.#onFetched(partitions, response)
      return response
    })
  }

  acknowledge(): void {
    this.#hasJustAcknowledged = true
    void this.#run('ShareAcknowledge', 0, () => this.session.acknowledge())
  }

  /** Renews lost locks, and connects if necessary. Its errors are only returned, and never fail a poll. */
  async reclaim(records: readonly ShareRecord[]): Promise<ReclaimErrors> {
    let errors: ReclaimErrors = new Map()
    const request = async (): Promise<SessionResponse> => {
      errors = await this.session.reclaim(records)
      return emptyResponse()
    }
    const error = await this.#run('ShareAcknowledge', 0, request, () => {})
    return error === undefined ? errors : new Map(records.map((record) => [record, error]))
  }

  close(): void {
    void this.#run('ShareAcknowledge', 0, () => this.session.close())
  }

  /** Ends the session without a request, and stops reporting a stall. */
  abandon(): void {
    this.session.reset(new ClientError('CLIENT_CLOSED', 'the share consumer is closed.'))
    this.#acknowledgeTimer?.cancel()
    this.#endProgress()
  }

  /** Resolves with the error that has ended the session, if any. */
  async #run(
    apiName: string,
    waitMs: number,
    request: () => Promise<SessionResponse | undefined>,
    onFailure: (error: ClientError) => void = (error) => this.#listener.onFailure(error),
  ): Promise<ClientError | undefined> {
    const { clock, stallMonitor, throttle, timers } = this.#cluster.settings
    this.#isInFlight = true
    this.#retryTimeout?.cancel()
    this.#acknowledgeAtMs = Infinity
    this.#acknowledgeTimer?.cancel()
    this.#progress ??= stallMonitor.begin(apiName, () => this.#addresses(), waitMs)
    this.#progress.begun()
    const overdue = setResponseTimer(clock, throttle, waitMs + OVERDUE_MS, () => this.#onOverdue())
    let failure: ClientError | undefined
    try {
      const response = await request()
      if (response !== undefined) this.#onResponse(response)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      failure = error
      this.#onError(error)
      if (!isRetriable(error)) onFailure(failure)
    } finally {
      overdue.cancel()
    }
    this.#isInFlight = false
    this.#isOverdue = false
    this.#reservedRecords = 0
    if (this.#progress !== undefined)
      this.#retryTimeout = timers.after(RETRY_PAUSE_MS_MAX, () => this.#endProgress())
    this.#listener.onChange()
    return failure
  }

  #onResponse({ records, fetchErrors, hasAcquired, retriedError }: SessionResponse): void {
    this.#backoff = retriedError === undefined ? NO_BACKOFF : this.#extend(this.#backoff)
    const error = retriedError ?? (hasAcquired ? undefined : [...fetchErrors.values()][0])
    if (error === undefined) this.#endProgress()
    else this.#progress?.failed(error)
    // Gaps, retries and acknowledgements that did not fit into the request have no deadline yet.
    if (this.session.hasPending) this.acknowledgeWithin(records.length > 0 ? GAP_DELAY_MS : 0)
  }

  #onFetched(partitions: SharePartitions, response: SessionResponse): void {
    const backoffs = this.#partitionBackoffs
    if (this.#hasBacklog)
      this.#idleAtMs = this.#cluster.settings.clock.monotonicMs() + IDLE_AFTER_MS
    this.#hasBacklog = response.hasAcquired
    this.#reservedRecords = 0
    this.#listener.onRecords(response.records)
    for (const key of backoffs.keys()) {
      if (partitions.has(key) && !response.fetchErrors.has(key)) backoffs.delete(key)
    }
    for (const [key, error] of response.fetchErrors) {
      const backoff = backoffs.get(key) ?? NO_BACKOFF
      if (this.#mayBeUninitialized(error) && backoff.failures < UNINITIALIZED_ATTEMPTS_MAX) {
        backoffs.set(key, this.#extend(backoff, (backoff.failures + 1) * UNINITIALIZED_STEP_MS))
        response.fetchErrors.delete(key)
        continue
      }
      backoffs.set(key, this.#extend(backoff))
      if (isPartitionLost(error) || isRetriable(error)) this.#refreshMetadata()
      else this.#listener.onFailure(error)
    }
  }

  /**
   * The coordinator initializes a new partition's share state after a heartbeat, and assigns the partition only then.
   * A member that does not wait for that gets an error that has no code of its own.
   */
  #mayBeUninitialized({ errorCode }: ClientError): boolean {
    return this.#settings.fetchesAllPartitions && errorCode === ErrorCode.UNKNOWN_SERVER_ERROR
  }

  #onError(error: ClientError): void {
    this.session.reset(error)
    this.#hasBacklog = false
    this.#backoff = this.#extend(this.#backoff)
    this.#progress?.failed(error)
    if (isRetriable(error)) this.#refreshMetadata()
  }

  #isIdle(nowMs: number): boolean {
    return !this.#hasBacklog && nowMs >= this.#idleAtMs
  }

  #scheduleWatchedFetch(partitions: SharePartitions): void {
    const isWatched = this.#isIdle(this.#lastFetchMs) && this.#logWatch.covers(partitions)
    const { timers } = this.#cluster.settings
    this.#watchedFetchAtMs = isWatched
      ? timers.scheduleRetry(WATCHED_FETCH_INTERVAL_MS, () => this.#listener.onChange())
      : 0
  }

  #onWatchEvent(event: WatchEvent): void {
    if (event === 'started') this.expectRecords()
    if (event === 'ended') this.#hasBacklog = true
    this.#listener.onChange()
  }

  #onOverdue(): void {
    this.#isOverdue = true
    this.#reservedRecords = 0
    this.#hasBacklog = false
    this.#refreshMetadata()
    this.#listener.onChange()
  }

  #extend(
    { failures }: Backoff,
    waitMs: number = retryWaitMs(failures + 1, this.#cluster.settings),
  ): Backoff {
    const { settings } = this.#cluster
    const retryAtMs = settings.timers.scheduleRetry(waitMs, () => this.#listener.onChange())
    return { failures: failures + 1, retryAtMs }
  }

  #refreshMetadata(): void {
    void this.#cluster.refresh().then(
      () => this.#listener.onChange(),
      () => {},
    )
  }

  #addresses(): readonly string[] {
    const address = this.#cluster.metadata.brokers.get(this.#nodeId)
    return address === undefined ? [] : [addressText(address)]
  }

  #endProgress(): void {
    this.#progress?.end()
    this.#progress = undefined
  }
}
