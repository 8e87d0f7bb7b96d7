import { addressText, type Timer, ZERO_UUID } from '@samsa/base'
import {
  ErrorCode,
  errorMeaning,
  fetchApi,
  fetchRequest,
  type FetchResponse,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import type { OffsetAt } from '../admin/offsets.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable, errorFromCode, retryWaitMs } from '../cluster/retry.ts'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'
import type { ClientError } from '../errors.ts'
import { AbortedBatches } from './aborted-batches.ts'
import { FetchedRecords, nextFetchOffset } from './fetched-records.ts'
import { FetchSession } from './fetch-session.ts'
import { EARLIEST, LATEST, offsetFor } from './list-offsets.ts'
import { convertOldFormats } from './old-formats.ts'
import { type ConsumerSettings, isolationCode } from './options.ts'
import type { PartitionState } from './partition-state.ts'

/**
 * How many times the consumer backs off while the partition's leader epoch is older than that of its offset, about
 * a minute in total. The wait is limited because an offset copied from another cluster may have an epoch that this
 * cluster never reaches.
 */
const OLD_LEADER_TRIES_MAX = 60
/**
 * How long to read from a follower before going back to the leader, which alone knows whether the follower is
 * lagging.
 */
const READ_REPLICA_MS_MAX = 60_000
/**
 * How long fetches wait for start offsets that are being looked up. A Fetch that is sent as soon as the first offset
 * is known leaves out the other partitions, which then wait for its response: `fetchWaitMsMax` if it finds no records.
 */
const LOOKUP_WAIT_MS_MAX = 100

interface BrokerFetch {
  readonly session: FetchSession
  isInFlight: boolean
  /** The number of consecutive failed Fetch requests to this broker. */
  failures: number
  retryAtMs: number
  /**
   * Tracks fetches from this broker, so that a lack of progress can be reported. Set when a request is sent, and
   * cleared when one succeeds.
   */
  progress: ProgressTracker | undefined
}

/** Takes fetched data in place of the fetcher's own buffer, and advances the partition's `fetchOffset`. */
export interface FetchSink {
  isFull(): boolean
  /** Sets the `bytesMax` of the partitions that are about to share a Fetch. */
  divide(states: readonly PartitionState[]): void
  accept(state: PartitionState, result: FetchResponseTopicPartition): void
}

/**
 * Keeps one Fetch in flight to each leader (or preferred read replica) of the assigned partitions. Prefetches at
 * most `bufferedBytesMax`.
 */
export class Fetcher {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  /** Wakes the consumer's pending poll after a Fetch response or a failure. */
  readonly #onChange: () => void
  readonly #sink: FetchSink | undefined
  readonly #brokers = new Map<number, BrokerFetch>()
  readonly #fetched: FetchedRecords[] = []
  #states: readonly PartitionState[] = []
  #bufferedBytes = 0
  #lookupsInFlight = 0
  /** Set while fetches wait for the lookups. */
  #lookupWait: Timer | undefined = undefined
  #failure: Error | undefined = undefined
  #isClosed = false

  constructor(
    cluster: Cluster,
    settings: ConsumerSettings,
    onChange: () => void,
    sink?: FetchSink,
  ) {
    this.#sink = sink
    this.#cluster = cluster
    this.#settings = settings
    this.#onChange = onChange
  }

  set states(states: readonly PartitionState[]) {
    this.#states = states
    for (const broker of this.#brokers.values()) endProgress(broker)
  }

  close(): void {
    this.#isClosed = true
    for (const broker of this.#brokers.values()) endProgress(broker)
    for (const state of this.#states) state.clearRetryState()
  }

  /**
   * The next buffered records, skipping any made stale by a seek or unassignment; undefined if there are none.
   * Throws a pending fetch error. A partition's error is thrown on every call until the application seeks in that
   * partition or pauses it.
   */
  first(): FetchedRecords | undefined {
    this.throwIfFailed()
    const failure = this.#states.find((state) => state.failure && !state.isPaused)?.failure
    if (failure !== undefined) throw failure
    while (this.#fetched.length > 0 && !this.#fetched[0]!.isCurrent) this.dropFirst()
    return this.#fetched[0]
  }

  /** Throws a pending error that belongs to no single partition, once. */
  throwIfFailed(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
  }

  /** Fetches a partition again from its position, after a local failure that the next poll throws once. */
  refetch(state: PartitionState, error: Error): void {
    state.discardFetched()
    this.#failure ??= error
  }

  dropFirst(): void {
    this.#bufferedBytes -= this.#fetched.shift()?.sizeBytes ?? 0
  }

  /** Sends all fetches that can be sent now. Cheap if there is nothing to do. */
  pump(): void {
    if (this.#isClosed || this.#bufferedBytes >= this.#settings.bufferedBytesMax) return
    if (this.#sink?.isFull() === true) return
    const nowMs = this.#cluster.settings.clock.monotonicMs()
    const byLeader = this.#wantedByLeader(nowMs)
    for (const [nodeId, broker] of this.#brokers) {
      // Stop tracking fetch progress for a broker that no longer leads any assigned partition, so that it is not
      // reported as unresponsive.
      if (!broker.isInFlight && !byLeader.has(nodeId)) endProgress(broker)
    }
    if (this.#lookupWait !== undefined) return
    for (const [nodeId, states] of byLeader) this.#fetchFrom(nodeId, states, nowMs)
  }

  #wantedByLeader(nowMs: number): Map<number, PartitionState[]> {
    const byLeader = new Map<number, PartitionState[]>()
    for (const state of this.#states) {
      if (state.retryAtMs > nowMs) continue
      if (state.fetchOffset < 0) {
        if (state.resetTo !== undefined) this.#resolve(state, state.resetTo)
        continue
      }
      if (state.isPaused) continue
      const { metadata } = this.#cluster
      const leaderId = metadata.leaderOf(state.topic, state.partition)
      if (leaderId < 0) {
        this.#backOff(state, errorFromCode(state.name, ErrorCode.LEADER_NOT_AVAILABLE))
        continue
      }
      if (state.topicId !== undefined && state.topicId !== metadata.topic(state.topic)?.topicId) {
        this.#backOff(state, errorFromCode(state.name, ErrorCode.UNKNOWN_TOPIC_ID))
        continue
      }
      state.leaderEpoch = metadata.leaderEpochOf(state.topic, state.partition)
      if (state.leaderEpoch < state.leaderEpochMin && state.failures < OLD_LEADER_TRIES_MAX) {
        this.#backOff(state, errorFromCode(state.name, ErrorCode.FENCED_LEADER_EPOCH))
        continue
      }
      const nodeId = state.readReplica < 0 ? leaderId : state.readReplica
      const states = byLeader.get(nodeId)
      if (states === undefined) byLeader.set(nodeId, [state])
      else states.push(state)
    }
    return byLeader
  }

  #fetchFrom(nodeId: number, states: readonly PartitionState[], nowMs: number): void {
    const broker = this.#brokers.get(nodeId) ?? this.#newBroker(nodeId)
    if (broker.isInFlight || broker.retryAtMs > nowMs) return
    broker.isInFlight = true
    broker.progress ??= this.#cluster.settings.stallMonitor.begin(
      'Fetch',
      () => {
        const address = this.#cluster.metadata.brokers.get(nodeId)
        return address === undefined ? [] : [addressText(address)]
      },
      this.#settings.fetchWaitMsMax,
    )
    broker.progress.begun()
    void this.#request(nodeId, broker.session, states).then((error) => {
      broker.isInFlight = false
      this.#leaveReadReplica(nodeId, states, error !== undefined)
      if (error === undefined) {
        broker.failures = 0
        endProgress(broker)
      } else {
        broker.failures++
        broker.progress?.failed(error)
        broker.retryAtMs = this.#retryAtMs(broker.failures)
      }
      this.#onChange()
      this.pump()
    })
  }

  /**
   * Switches partitions from their preferred read replica back to the partition leader. Runs between requests, so
   * that no partition is fetched from two brokers at once.
   */
  #leaveReadReplica(nodeId: number, states: readonly PartitionState[], hasFailed: boolean): void {
    const nowMs = this.#cluster.settings.clock.monotonicMs()
    for (const state of states) {
      if (state.readReplica !== nodeId) continue
      if (hasFailed || nowMs >= state.readReplicaUntilMs) state.readReplica = -1
    }
  }

  #newBroker(nodeId: number): BrokerFetch {
    const session = new FetchSession(this.#settings.partitionFetchBytesMax)
    const broker: BrokerFetch = {
      session,
      isInFlight: false,
      failures: 0,
      retryAtMs: 0,
      progress: undefined,
    }
    this.#brokers.set(nodeId, broker)
    return broker
  }

  /**
   * Sends one Fetch request to a broker. Never rejects: if the request fails, resolves with the error so that the
   * caller backs off.
   */
  async #request(
    nodeId: number,
    session: FetchSession,
    states: readonly PartitionState[],
  ): Promise<ClientError | undefined> {
    const { fetchWaitMsMax, fetchBytesMin, fetchBytesMax, isolationLevel } = this.#settings
    const seeks = new Map(states.map((state) => [state, state.seeks]))
    const epochs = states.map(({ leaderEpoch }) => leaderEpoch)
    try {
      const connection = await this.#cluster.broker(nodeId, 'fetch')
      // Skip partitions whose leader changed while connecting. Given the new leader epoch, the old leader would
      // serve the fetch as a follower, and might not have the requested offset.
      const wanted = states.filter(({ leaderEpoch }, index) => leaderEpoch === epochs[index])
      if (wanted.length === 0) return undefined
      this.#sink?.divide(wanted)
      const hasIds = (wanted[0]!.topicId ?? ZERO_UUID) !== ZERO_UUID
      const version = connection.versionOf(fetchApi, hasIds ? 13 : 12)
      const request = fetchRequest({
        replicaId: -1,
        maxWaitMs: fetchWaitMsMax,
        minBytes: fetchBytesMin,
        maxBytes: fetchBytesMax,
        isolationLevel: isolationCode(isolationLevel),
        rackId: this.#settings.rack,
        ...session.next(wanted, version),
      })
      const response = await connection.send(fetchApi, version, request)
      if (!session.onResponse(response.errorCode, response.sessionId)) {
        return errorFromCode('Fetch', response.errorCode)
      }
      this.#onResponse(response, version >= 13, seeks)
      return undefined
    } catch (error) {
      session.onLost()
      if (this.#isClosed) return undefined
      if (isRetriable(error)) void this.#cluster.refresh().catch(() => {})
      else this.#failure ??= error as Error
      return error as ClientError
    }
  }

  #onResponse(
    response: FetchResponse,
    isById: boolean,
    seeks: ReadonlyMap<PartitionState, number>,
  ): void {
    const requested = new Map<string, PartitionState>()
    for (const state of seeks.keys()) {
      requested.set(`${isById ? state.topicId : state.topic} ${state.partition}`, state)
    }
    for (const { topic, topicId, partitions } of response.responses) {
      for (const result of partitions) {
        const state = requested.get(`${isById ? topicId : topic} ${result.partitionIndex}`)
        // Ignore the data if the partition was unassigned or there was a seek after the request.
        if (state === undefined || !state.isAssigned) continue
        if (state.seeks !== seeks.get(state)) continue
        this.#onPartition(state, result)
      }
    }
  }

  #onPartition(state: PartitionState, result: FetchResponseTopicPartition): void {
    if (result.errorCode !== ErrorCode.NONE) return this.#onPartitionError(state, result.errorCode)
    state.clearRetryState()
    state.highWatermark = result.highWatermark
    if (result.preferredReadReplica >= 0)
      return this.#onPreferredReadReplica(state, result.preferredReadReplica)
    if (this.#sink !== undefined) return this.#sink.accept(state, result)
    const { records } = result
    if (records === null || records.sizeBytes === 0) return
    const [received] = records.pieces
    if (received === undefined) return
    const { tools, checksCrcs } = this.#settings
    const bytes = convertOldFormats(received, tools)
    const next = nextFetchOffset(bytes, state.fetchOffset)
    if (next === state.fetchOffset) return
    const aborted = new AbortedBatches(result.abortedTransactions)
    this.#fetched.push(new FetchedRecords(state, bytes, aborted, tools, checksCrcs))
    this.#bufferedBytes += bytes.length
    state.fetchOffset = next
  }

  #onPreferredReadReplica(state: PartitionState, nodeId: number): void {
    const { metadata, settings } = this.#cluster
    if (!metadata.brokers.has(nodeId)) {
      return this.#backOff(state, errorFromCode(state.name, ErrorCode.REPLICA_NOT_AVAILABLE))
    }
    state.readReplica = nodeId
    state.readReplicaUntilMs = settings.clock.monotonicMs() + READ_REPLICA_MS_MAX
  }

  #onPartitionError(state: PartitionState, errorCode: number): void {
    const error = errorFromCode(`Fetch for ${state.name} at offset ${state.fetchOffset}`, errorCode)
    if (state.readReplica >= 0) {
      // The fetch from a follower failed, so go back to the partition leader, which may have the offset that the
      // follower lacks.
      state.readReplica = -1
      return this.#backOff(state, error)
    }
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && this.#settings.offsetReset !== 'none') {
      return state.reset(this.#settings.offsetReset === 'earliest' ? EARLIEST : LATEST)
    }
    if (errorMeaning(errorCode).isRetriable) this.#backOff(state, error)
    else state.fail(error)
  }

  #backOff(state: PartitionState, error: ClientError): void {
    if (this.#isClosed) return
    const { stallMonitor, bootstrap } = this.#cluster.settings
    state.progress ??= stallMonitor.begin(`Fetch for ${state.name}`, () =>
      bootstrap.map(addressText),
    )
    state.progress.failed(error)
    state.failures++
    state.retryAtMs = this.#retryAtMs(state.failures)
    void this.#cluster.refresh().catch(() => {})
  }

  /** Schedules the next fetch attempt after a backoff, and returns when it will run. */
  #retryAtMs(failures: number): number {
    const { settings } = this.#cluster
    return settings.timers.scheduleRetry(retryWaitMs(failures, settings), () => this.pump())
  }

  /** Looks up a partition's start offset once. The result is dropped if there was a seek in the meantime. */
  #resolve(state: PartitionState, at: OffsetAt): void {
    state.resetTo = undefined
    const { seeks } = state
    if (this.#lookupsInFlight++ === 0 && state.failures === 0) {
      this.#lookupWait = this.#cluster.settings.timers.after(LOOKUP_WAIT_MS_MAX, () => {
        this.#lookupWait = undefined
        this.pump()
      })
    }
    offsetFor(this.#cluster, state, at, this.#settings.isolationLevel)
      .then((offset) => {
        if (state.seeks !== seeks || !state.isAssigned) return
        // No record is at or after the requested timestamp yet, so start at the end of the log.
        if (offset < 0) state.reset(LATEST)
        else state.seek(offset)
      })
      .catch((error: unknown) => {
        if (state.seeks !== seeks || !state.isAssigned || this.#isClosed) return
        state.resetTo = at
        // The offset lookup failed because the topic was just deleted or created, or is being restored. Back off as
        // after a failed Fetch, without blocking the other partitions.
        if (isRetriable(error) && error.code === 'CLIENT_REFUSED')
          return this.#backOff(state, error)
        state.failures++
        state.retryAtMs = this.#retryAtMs(state.failures)
        this.#failure ??= error as Error
      })
      .finally(() => {
        if (--this.#lookupsInFlight === 0) {
          this.#lookupWait?.cancel()
          this.#lookupWait = undefined
        }
        this.#onChange()
        this.pump()
      })
  }
}

function endProgress(broker: BrokerFetch): void {
  broker.progress?.end()
  broker.progress = undefined
}
