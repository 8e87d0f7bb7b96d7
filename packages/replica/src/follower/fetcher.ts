import { type Frame, type MemoryPool, type NodeId, type Timer, TurnQueue } from '@samsa/base'
import { type ClientConnection, ClientError, type InPlaceOptions } from '@samsa/client/connection'
import {
  BatchChecks,
  fetchApi,
  fetchRequest,
  type FetchRequest,
  fetchRequestReplicaState,
  type FetchResponse,
} from '@samsa/protocol'
import { FollowerSession } from './core/follower-session.ts'
import { LeaderConnection, type LeaderConnectionOptions } from './leader-connection.ts'
import { requestLeaderRanges } from './leader-ranges.ts'
import { FetchWatchdog } from './fetch-watchdog.ts'
import { LogUse } from './log-use.ts'
import type { PartitionFetcher, PartitionFetcherOwner } from './partition-fetcher.ts'
import { requestTierStarts } from './tier-start.ts'
import { ThrottledPartitions, type ThrottledPartitionsOptions } from './throttled-partitions.ts'

export interface FetcherOptions extends LeaderConnectionOptions, ThrottledPartitionsOptions {
  readonly memory: MemoryPool
  /** Returns this node's broker epoch, or −1 before it has registered. */
  brokerEpoch(): number
}

/** First Fetch version that identifies topics by ID. Every broker of a KRaft cluster supports it. */
const TOPIC_ID_VERSION = 13
/** First Fetch version that carries the follower's broker epoch (KIP-903). */
const REPLICA_STATE_VERSION = 15
/** Partitions whose fetch backoffs end within this time of each other are retried together. */
const RETRY_SLACK_MS = 10
/**
 * Bytes of a Fetch response that a follower processes per event loop turn. Each partition also counts as a fixed
 * number of bytes, even without records.
 */
const TURN_BYTES_MAX = 1_048_576
const PARTITION_COST_BYTES = 2048
/**
 * Maximum wait time of a Fetch request while some partition's log is being truncated. It is short so that the
 * truncated partition can soon be included in the next request.
 */
const TRUNCATION_WAIT_MS = 25

/**
 * Fetches this node's partitions from one leader, over one connection and fetch session, one request at a time. The
 * next request waits until the previous response is fully written, so at most one response is held in memory.
 *
 * A response's records are in a leased frame, which the fetcher owns. The logs read them from there until their appends
 * have ended, so the frame is released only when `appends` is free, even if the fetcher has been closed meanwhile.
 */
export class ReplicaFetcher implements PartitionFetcherOwner {
  readonly appends: LogUse = new LogUse()
  readonly written: TurnQueue = new TurnQueue()
  readonly #options: FetcherOptions
  readonly #leaderConnection: LeaderConnection
  readonly #session: FollowerSession<PartitionFetcher>
  readonly #members = new Set<PartitionFetcher>()
  /** Partitions that cannot be fetched right now. */
  readonly #inactive = new Set<PartitionFetcher>()
  /** Partitions that need the leader's log start and end offsets. */
  readonly #locating = new Set<PartitionFetcher>()
  /** Partitions whose fetch position may have changed, and may have to be sent in the next Fetch request. */
  readonly #changed = new Set<PartitionFetcher>()
  readonly #watchdog: FetchWatchdog
  readonly #throttled: ThrottledPartitions
  readonly #onEmpty: () => void
  readonly #inPlace: InPlaceOptions
  #retryTimer: Timer | undefined
  #retryAtMs = Infinity
  #wake: (() => void) | undefined
  #lastOrder = 0
  #isRunning = false
  #isClosed = false

  /** When the fetcher has no partitions left, it stops and calls `onEmpty`. No partitions may be added after that. */
  constructor(leader: NodeId, options: FetcherOptions, onEmpty: () => void) {
    this.#options = options
    this.#leaderConnection = new LeaderConnection(leader, options)
    this.#session = new FollowerSession(options.settings.partitionBytesMax)
    this.#watchdog = new FetchWatchdog(options.clock, options.wheel, options.settings.responseMsMax)
    this.#throttled = new ThrottledPartitions(options, (replication) => this.onChange(replication))
    this.#onEmpty = onEmpty
    this.#inPlace = { memory: options.memory, onProgress: () => this.#watchdog.onProgress() }
  }

  add(replication: PartitionFetcher): void {
    this.#members.add(replication)
    replication.order = ++this.#lastOrder
    replication.begin(this)
    this.onChange(replication)
    this.#leaderConnection.resetBackoff()
    this.#watchdog.onPartitionAdded(this.#members.size)
    if (this.#isRunning) return
    this.#isRunning = true
    void this.#run()
  }

  close(): void {
    this.#isClosed = true
    this.#retryTimer?.cancel()
    this.#watchdog.end(false)
    this.#leaderConnection.close()
    this.#wake?.()
  }

  onChange(replication: PartitionFetcher): void {
    const { isOver, phase } = replication
    this.#changed.add(replication)
    this.#throttled.update(replication)
    if (isOver) this.#members.delete(replication)
    if (isOver || phase === 'fetching') this.#inactive.delete(replication)
    else this.#inactive.add(replication)
    if (phase === 'locating') this.#locating.add(replication)
    else this.#locating.delete(replication)
    if (phase === 'pausing') this.#awaitRetry(replication.retryAtMs)
    this.#wake?.()
  }

  get #hasWork(): boolean {
    return this.#hasFetching || this.#locating.size > 0
  }

  get #hasFetching(): boolean {
    return this.#members.size > this.#inactive.size + this.#throttled.heldCount
  }

  async #run(): Promise<void> {
    const isWanted = (): boolean => this.#hasWork
    while (this.#members.size > 0 && !this.#isClosed) {
      this.#throttled.admit()
      if (!this.#hasWork) {
        await this.#waitForChange()
        continue
      }
      const connection = await this.#leaderConnection.connect(isWanted)
      this.#throttled.settle(connection !== undefined && (await this.#poll(connection)))
    }
    this.close()
    this.#onEmpty()
  }

  /** Resolves when a partition has changed, or a throttled one may be fetched again. */
  #waitForChange(): Promise<void> {
    const { clock, wheel } = this.#options
    const { waitMs } = this.#throttled
    return new Promise((resolve) => {
      const atMs = clock.monotonicMs() + waitMs
      const timer = atMs < Infinity ? wheel.schedule(atMs, () => this.#wake?.()) : undefined
      this.#wake = () => {
        timer?.cancel()
        this.#wake = undefined
        resolve()
      }
    })
  }

  /** Sends the follower's next requests to the leader. Returns false if the connection has failed. */
  async #poll(connection: ClientConnection): Promise<boolean> {
    try {
      if (this.#locating.size > 0) await this.#locate(connection)
      if (this.#hasFetching) await this.#fetch(connection)
      return true
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#session.restart()
      this.#leaderConnection.noteFailure(error.message)
      return false
    }
  }

  async #locate(connection: ClientConnection): Promise<void> {
    const located = [...this.#locating]
    const { nodeId } = this.#options
    const moved = located.filter(({ isMovedToTier }) => isMovedToTier)
    const others = located.filter(({ isMovedToTier }) => !isMovedToTier)
    if (others.length > 0)
      await this.#awaitResponse(connection, 0, requestLeaderRanges(connection, nodeId, others))
    if (moved.length > 0)
      await this.#awaitResponse(connection, 0, requestTierStarts(connection, nodeId, moved))
    for (const replication of located) this.onChange(replication)
  }

  async #fetch(connection: ClientConnection): Promise<void> {
    const version = connection.versionOf(fetchApi)
    if (version < TOPIC_ID_VERSION) {
      return this.#leaderConnection.noteFailure(`The leader supports Fetch only up to v${version}.`)
    }
    const request = this.#nextRequest(version)
    const sent = connection.fetchInPlace(version, request, this.#inPlace)
    const { response, frame } = await this.#awaitResponse(connection, request.maxWaitMs, sent)
    try {
      const problem = this.#session.take(response)
      if (problem !== '') return this.#leaderConnection.noteFailure(problem)
      this.#leaderConnection.noteResponse()
      await this.#take(response, frame)
    } finally {
      frame?.release()
    }
    if (response.throttleTimeMs > 0) await this.#leaderConnection.pause(response.throttleTimeMs)
  }

  /**
   * Awaits a response from the partition leader, and closes the connection if it takes too long beyond the
   * request's max wait time.
   */
  async #awaitResponse<Result>(
    connection: ClientConnection,
    waitMs: number,
    response: Promise<Result>,
  ): Promise<Result> {
    let hasResponded = false
    // Start the response timeout only if the connection is still open. Otherwise the request has already failed.
    if (connection.isOpen) this.#watchdog.begin(waitMs, () => connection.close())
    try {
      const value = await response
      hasResponded = true
      return value
    } finally {
      this.#watchdog.end(hasResponded)
    }
  }

  #nextRequest(version: number): FetchRequest {
    const { nodeId, settings } = this.#options
    const hasState = version >= REPLICA_STATE_VERSION
    const members = this.#session.isNew
      ? [...this.#members].sort((one, other) => one.order - other.order)
      : this.#changed
    const { postponed, request: part } = this.#session.next(members)
    const request = fetchRequest({
      ...part,
      maxWaitMs: postponed.length > 0 ? 0 : this.#waitMs(),
      minBytes: settings.bytesMin,
      maxBytes: settings.bytesMax,
    })
    this.#changed.clear()
    for (const replication of postponed) this.#changed.add(replication)
    if (!hasState) request.replicaId = nodeId
    else {
      const replica = { replicaId: nodeId, replicaEpoch: this.#options.brokerEpoch() }
      request.replicaState = fetchRequestReplicaState(replica)
    }
    return request
  }

  /**
   * Returns the request's max wait time, shortened so that the leader responds by the time other partitions are due
   * to be fetched.
   */
  #waitMs(): number {
    const { clock, settings } = this.#options
    const waitMsMax = Math.min(settings.waitMsMax, this.#throttled.waitMs)
    if (this.#inactive.size === 0) return waitMsMax
    const nowMs = clock.monotonicMs()
    let untilMs = nowMs + waitMsMax
    for (const { phase, retryAtMs } of this.#inactive) {
      untilMs = Math.min(untilMs, phase === 'pausing' ? retryAtMs : nowMs + TRUNCATION_WAIT_MS)
    }
    return Math.max(0, Math.ceil(untilMs - nowMs))
  }

  /**
   * Applies a Fetch response and resolves once all its records are written. A large response is processed over
   * several event loop turns.
   */
  async #take({ responses }: FetchResponse, frame: Frame | undefined): Promise<void> {
    const { clock } = this.#options
    const checks = frame?.batchChecks && new BatchChecks(frame.bytes, frame.batchChecks)
    let turnBytes = 0
    try {
      for (const { partitions, topicId } of responses) {
        for (const response of partitions) {
          turnBytes += PARTITION_COST_BYTES + (response.records?.sizeBytes ?? 0)
          if (turnBytes > TURN_BYTES_MAX) {
            await new Promise<void>((resolve) => clock.afterIo(resolve))
            turnBytes = 0
          }
          const requested = this.#session.find(topicId, response.partitionIndex)
          if (requested === undefined || requested.member.isOver) continue
          const { member: replication, position } = requested
          this.#throttled.count(replication, response.records?.sizeBytes ?? 0)
          const bytes = response.records?.pieces[0]
          const verifiedBytes = (bytes && checks?.findVerifiedBytes(bytes)) ?? 0
          if (replication.onResponse(position, response, verifiedBytes)) {
            replication.order = ++this.#lastOrder
            // The append reports its change when it ends, which is before the next request.
            this.#throttled.update(replication)
          } else this.onChange(replication)
        }
      }
    } finally {
      // Wait even after an exception: the caller releases the memory that these writes read.
      if (!this.appends.isFree) await new Promise<void>((resolve) => this.appends.whenFree(resolve))
    }
  }

  #awaitRetry(atMs: number): void {
    if (atMs >= this.#retryAtMs || this.#isClosed) return
    this.#retryTimer?.cancel()
    this.#retryAtMs = atMs
    this.#retryTimer = this.#options.wheel.schedule(atMs, () => this.#retry())
  }

  #retry(): void {
    const dueMs = this.#options.clock.monotonicMs() + RETRY_SLACK_MS
    this.#retryAtMs = Infinity
    for (const replication of [...this.#inactive]) {
      if (replication.phase !== 'pausing') continue
      if (replication.retryAtMs <= dueMs) replication.onPauseOver()
      this.onChange(replication)
    }
  }
}
