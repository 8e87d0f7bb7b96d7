import { addressText, type Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable, retryWaitMs } from '../cluster/retry.ts'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'
import { setResponseTimer } from '../connection/response-timer.ts'
import { ClientError } from '../errors.ts'
import type { ShareRecord } from './acquired-records.ts'
import type { ShareConsumerSettings } from './options.ts'
import type { LeaderLoad } from './plan-fetches.ts'
import {
  type FetchLimits,
  isPartitionLost,
  type SessionResponse,
  type SharePartitions,
  type ShareSession,
} from './share-session.ts'

/**
 * How much longer than its wait a request may take before other leaders get its part of the record limit. Otherwise
 * a broker that has stopped responding would stop the consumer until the request times out.
 */
const OVERDUE_MS = 1000
/** How long the acknowledgements of gaps wait for those of the records around them. */
const GAP_DELAY_MS = 100
/** The backoff of a partition without share state grows by this much with each attempt. */
const UNINITIALIZED_STEP_MS = 25
/** The attempts until missing share state is reported. They take 20 s, which is several heartbeat intervals. */
const UNINITIALIZED_ATTEMPTS_MAX = 40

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
  #isInFlight = false
  #reservedRecords = 0
  #hasBacklog = false
  /** When the last ShareFetch was sent. Finite, so that two of these times can be subtracted. */
  #lastFetchMs = Number.MIN_SAFE_INTEGER
  /** When the pending acknowledgements stop waiting for a ShareFetch. */
  #acknowledgeAtMs = Infinity
  #acknowledgeTimer: Timer | undefined = undefined
  #progress: ProgressTracker | undefined = undefined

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
  }

  get isInFlight(): boolean {
    return this.#isInFlight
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

  load(fetchable: SharePartitions, nowMs: number): LeaderLoad {
    const { session } = this
    const canFetch = fetchable.size > 0 && session.isConnected && this.#backoff.retryAtMs <= nowMs
    return {
      isReady: canFetch && !this.#isInFlight,
      reservedRecords: this.#reservedRecords,
      hasBacklog: canFetch && this.#hasBacklog,
      holdsRecords: !session.isEmpty,
      mayRetryPartition: this.#partitionBackoffs.size > 0 || !session.includes(fetchable),
      hasPendingAcknowledgements: session.hasPending,
      lastFetchMs: this.#lastFetchMs,
    }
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
    void this.#run('ShareFetch', limits.waitMsMax, async () => {
      const response = await this.session.fetch(partitions, limits)
      this.#onFetched(partitions, response)
      return response
    })
  }

  acknowledge(): void {
    void this.#run('ShareAcknowledge', 0, () => this.session.acknowledge())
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

  async #run(
    apiName: string,
    waitMs: number,
    request: () => Promise<SessionResponse | undefined>,
  ): Promise<void> {
    const { clock, stallMonitor, throttle } = this.#cluster.settings
    this.#isInFlight = true
    this.#acknowledgeAtMs = Infinity
    this.#acknowledgeTimer?.cancel()
    this.#progress ??= stallMonitor.begin(apiName, () => this.#addresses(), waitMs)
    this.#progress.begun()
    const overdue = setResponseTimer(clock, throttle, waitMs + OVERDUE_MS, () => this.#onOverdue())
    try {
      const response = await request()
      if (response !== undefined) this.#onResponse(response)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#onError(error)
    } finally {
      overdue.cancel()
    }
    this.#isInFlight = false
    this.#reservedRecords = 0
    this.#listener.onChange()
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
    else this.#listener.onFailure(error)
  }

  #onOverdue(): void {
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
