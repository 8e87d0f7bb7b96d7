import {
  backoffMs,
  BurstLimit,
  Completion,
  type LeaderEpoch,
  LogThrottle,
  NO_NODE_ID,
  type NodeId,
  type Timer,
  type Wheel,
} from '@samsa/base'
import {
  type ShareCoordinator,
  type SharePartitionId,
  type ShareStateAdmin,
  shareStateError,
  type ShareStateResult,
  type ShareStateSummary,
  type StateCaller,
} from '@samsa/coordinator'
import type { MetadataDelta, MetadataImage, MetadataPublisher, TopicImage } from '@samsa/metadata'
import {
  appendShareCounts,
  decodeShareCounts,
  decodeShareLogEpochs,
  detailsRequestTag,
  encodeShareLogEpochs,
  ErrorCode,
  errorName,
  SHARE_GROUP_STATE,
  shareCoordinatorKey,
} from '@samsa/protocol'
import type { ShareStateStore, ShareStateWrite, StoredShareState } from '@samsa/replica'
import { BrokerChannel, type BrokerChannelOptions } from '../channel/broker-channel.ts'
import {
  deleteState,
  initializeState,
  type PartitionEntry,
  readState,
  readSummary,
  type StateApi,
  type StateRequest,
  type StateResponse,
  writeState,
} from './state-apis.ts'

/** Backoff before a call is sent again. Doubles with each failure. */
const RETRY_MS_MIN = 10
const RETRY_MS_MAX = 250
/** How long a call is retried. This outlasts a failover, and ends before a client's request timeout of 30 s. */
const CALL_MS_MAX = 20_000
/** A request holds the share partitions of only one group, and waits for replication, so allow many at once. */
const IN_FLIGHT_MAX = 100
/** One request can cause a call for each of thousands of partitions. */
const TURN_CALLS_MAX = 100
const LOG_INTERVAL_MS = 60_000

export interface StateClientServices {
  readonly wheel: Wheel
  readonly coordinator: ShareCoordinator
  /** Auto-creates `__share_group_state`, and settles when the controller has responded. */
  createStateTopic(): Completion<unknown>
}

/** One call for one share partition. */
interface Call<Params extends PartitionEntry, Result extends ShareStateResult> {
  readonly route: Route<Params, Result>
  readonly id: SharePartitionId
  /** The share coordinator key, `group:topicId:partition`. */
  readonly key: string
  readonly params: Params
  readonly caller: StateCaller | undefined
  readonly completion: Completion<Result>
  failures: number
  /** Monotonic time at which retries end; set by the first failure. */
  deadlineMs: number
}

/** An API of the share coordinator, and its channel to other brokers. */
interface Route<Params extends PartitionEntry, Result extends ShareStateResult> {
  readonly stateApi: StateApi<Params, Result>
  readonly channel: BrokerChannel<Call<Params, Result>, StateRequest<Params>, StateResponse<Result>>
}

type RouteOf<Api> = Api extends StateApi<infer Params, infer Result> ? Route<Params, Result> : never

/** A call that waits to be sent again. */
interface Retry {
  readonly timer: Timer
  send(): void
}

/**
 * Sends the calls of partition leaders and group coordinators to the share coordinators. This node's own coordinator
 * is called directly. The calls of one event loop turn for one group and broker share a request.
 */
export class ShareStateClient implements ShareStateStore, ShareStateAdmin, MetadataPublisher {
  readonly name = 'share state client'
  readonly #options: BrokerChannelOptions
  readonly #services: StateClientServices
  readonly #burst: BurstLimit
  readonly #logThrottle: LogThrottle
  readonly #channels: Pick<BrokerChannel<never, never, never>, 'close' | 'dropFencedBrokers'>[] = []
  readonly #initialize: RouteOf<typeof initializeState>
  readonly #read: RouteOf<typeof readState>
  readonly #write: RouteOf<typeof writeState>
  readonly #delete: RouteOf<typeof deleteState>
  readonly #summary: RouteOf<typeof readSummary>
  readonly #retries = new Set<Retry>()
  #stateTopic: TopicImage | undefined = undefined
  #isCreatingTopic = false
  #isClosed = false

  constructor(options: BrokerChannelOptions, services: StateClientServices) {
    this.#options = options
    this.#services = services
    this.#burst = new BurstLimit(options.clock, TURN_CALLS_MAX)
    this.#logThrottle = new LogThrottle(options.clock, LOG_INTERVAL_MS)
    this.#initialize = this.#createRoute(initializeState)
    this.#read = this.#createRoute(readState)
    this.#write = this.#createRoute(writeState)
    this.#delete = this.#createRoute(deleteState)
    this.#summary = this.#createRoute(readSummary)
  }

  initializeState(
    id: SharePartitionId,
    stateEpoch: number,
    startOffset: number,
    caller?: StateCaller,
  ): Completion<ShareStateResult> {
    return this.#call(this.#initialize, id, { ...entryOf(id), stateEpoch, startOffset }, caller)
  }

  readState(id: SharePartitionId, leaderEpoch: LeaderEpoch): Completion<StoredShareState> {
    return this.#call(this.#read, id, { ...entryOf(id), leaderEpoch }).map((stored) => ({
      ...stored,
      ...decodeShareLogEpochs(stored.unknownTaggedFields),
      ...decodeShareCounts(stored.unknownTaggedFields),
    }))
  }

  writeState(id: SharePartitionId, write: ShareStateWrite): Completion<ShareStateResult> {
    return this.#call(this.#write, id, {
      partition: id.partition,
      stateEpoch: write.stateEpoch,
      leaderEpoch: write.leaderEpoch,
      startOffset: write.startOffset,
      deliveryCompleteCount: write.deliveryCompleteCount,
      stateBatches: write.stateBatches.map((batch) => ({
        firstOffset: batch.firstOffset,
        lastOffset: batch.lastOffset,
        deliveryState: batch.deliveryState,
        deliveryCount: batch.deliveryCount,
        unknownTaggedFields: null,
      })),
      unknownTaggedFields: appendShareCounts(encodeShareLogEpochs(write), write),
    })
  }

  deleteState(id: SharePartitionId, caller?: StateCaller): Completion<ShareStateResult> {
    return this.#call(this.#delete, id, entryOf(id), caller)
  }

  readSummary(id: SharePartitionId, hasDetails = false): Completion<ShareStateSummary> {
    const unknownTaggedFields = hasDetails ? detailsRequestTag.encode(true) : null
    return this.#call(this.#summary, id, { ...entryOf(id), leaderEpoch: -1, unknownTaggedFields })
  }

  /** Retries the waiting calls at once if `__share_group_state` has changed, because they may have a new coordinator. */
  publish(_delta: MetadataDelta, { topics }: MetadataImage): void {
    for (const channel of this.#channels) channel.dropFencedBrokers()
    const before = this.#stateTopic
    this.#stateTopic = topics.byName(SHARE_GROUP_STATE)
    if (this.#stateTopic !== before) this.#retryAll()
  }

  /** Fails all calls, and later ones too, with COORDINATOR_NOT_AVAILABLE. */
  close(): void {
    this.#isClosed = true
    for (const channel of this.#channels) channel.close()
    this.#retryAll()
  }

  #createRoute<Params extends PartitionEntry, Result extends ShareStateResult>(
    stateApi: StateApi<Params, Result>,
  ): Route<Params, Result> {
    const channel: Route<Params, Result>['channel'] = new BrokerChannel(this.#options, {
      api: stateApi.api,
      inFlightMax: IN_FLIGHT_MAX,
      // A response identifies a share partition only by its topic and partition, so a request can list it only once.
      keyOf: ({ key }) => key,
      groupOf: ({ id }) => id.groupId,
      buildRequest,
      onResponse: (calls, response) => this.#onResponse(calls, response),
    })
    this.#channels.push(channel)
    return { stateApi, channel }
  }

  #call<Params extends PartitionEntry, Result extends ShareStateResult>(
    route: Route<Params, Result>,
    id: SharePartitionId,
    params: Params,
    caller?: StateCaller,
  ): Completion<Result> {
    const key = shareCoordinatorKey(id.groupId, id.topicId, id.partition)
    const completion = new Completion<Result>()
    this.#burst.run(() =>
      this.#send({ route, id, key, params, caller, completion, failures: 0, deadlineMs: 0 }),
    )
    return completion
  }

  #send<Params extends PartitionEntry, Result extends ShareStateResult>(
    call: Call<Params, Result>,
  ): void {
    const { clock, logger, nodeId } = this.#options
    const { coordinator } = this.#services
    const { channel, stateApi } = call.route
    const leader = this.#isAbandoned(call.caller) ? NO_NODE_ID : this.#findCoordinator(call.key)
    if (leader >= 0 && leader !== nodeId) return channel.send(leader, call)
    const result =
      leader === nodeId
        ? stateApi.run(coordinator, call.id, call.params)
        : stateApi.fromError(shareStateError(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    // The caller must not get its result synchronously.
    if (!(result instanceof Completion)) return clock.endOfTurn(() => this.#onResult(call, result))
    result.whenSettled(
      (settled) => this.#onResult(call, settled),
      (error) => {
        logger.log('error', `local ${stateApi.api.name} request failed`, { error })
        this.#onResult(call, stateApi.fromError(shareStateError(ErrorCode.UNKNOWN_SERVER_ERROR)))
      },
    )
  }

  /** Returns the leader of the key's partition, or −1. Starts creating `__share_group_state` if it is missing. */
  #findCoordinator(key: string): NodeId {
    if (this.#stateTopic !== undefined) {
      const partition = this.#services.coordinator.partitionFor(key)
      return this.#stateTopic.partitions[partition]?.leader ?? NO_NODE_ID
    }
    if (!this.#isCreatingTopic) {
      this.#isCreatingTopic = true
      const done = (): void => void (this.#isCreatingTopic = false)
      this.#services.createStateTopic().whenSettled(done, done)
    }
    return NO_NODE_ID
  }

  #onResponse<Params extends PartitionEntry, Result extends ShareStateResult>(
    calls: readonly Call<Params, Result>[],
    response: StateResponse<Result> | undefined,
  ): void {
    const results = new Map<string, Result>()
    for (const { topicId, partitions } of response?.results ?? []) {
      for (const result of partitions) results.set(`${result.partition} ${topicId}`, result)
    }
    const missing =
      response === undefined ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.UNKNOWN_SERVER_ERROR
    for (const call of calls) {
      const result = results.get(`${call.id.partition} ${call.id.topicId}`)
      this.#onResult(call, result ?? call.route.stateApi.fromError(shareStateError(missing)))
    }
  }

  #onResult<Params extends PartitionEntry, Result extends ShareStateResult>(
    call: Call<Params, Result>,
    result: Result,
  ): void {
    const { errorCode } = result
    if (errorCode === ErrorCode.NONE) return call.completion.resolve(result)
    if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) this.#logFailure(call.key, errorCode)
    if (!this.#isRetriable(call.id, errorCode)) return call.completion.resolve(result)
    const { wheel } = this.#services
    const nowMs = this.#options.clock.monotonicMs()
    if (call.failures++ === 0) call.deadlineMs = nowMs + CALL_MS_MAX
    if (nowMs >= call.deadlineMs || this.#isAbandoned(call.caller) || wheel.isClosed) {
      if (nowMs >= call.deadlineMs) this.#logFailure(call.key, errorCode)
      const error = shareStateError(ErrorCode.COORDINATOR_NOT_AVAILABLE)
      return call.completion.resolve(call.route.stateApi.fromError(error))
    }
    const send = (): void => {
      this.#retries.delete(retry)
      this.#send(call)
    }
    const delayMs = backoffMs(call.failures, RETRY_MS_MIN, RETRY_MS_MAX)
    const retry = { timer: wheel.schedule(nowMs + delayMs, send), send }
    this.#retries.add(retry)
  }

  #isAbandoned(caller: StateCaller | undefined): boolean {
    return this.#isClosed || caller?.isClosed === true
  }

  #isRetriable({ topicId, partition }: SharePartitionId, errorCode: number): boolean {
    switch (errorCode) {
      case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      case ErrorCode.NETWORK_EXCEPTION:
      case ErrorCode.NOT_COORDINATOR:
        return true
      // The coordinator's metadata may not have a new partition yet.
      case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
        return this.#options.image().topics.byId(topicId)?.partitions[partition] !== undefined
      default:
        return false
    }
  }

  #retryAll(): void {
    for (const retry of [...this.#retries]) {
      retry.timer.cancel()
      retry.send()
    }
  }

  #logFailure(key: string, errorCode: number): void {
    const error = errorName(errorCode)
    if (!this.#logThrottle.take(error)) return
    const message =
      errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
        ? "cannot use the share coordinator: grant this broker's principal ClusterAction on the cluster"
        : `the share coordinator is not available; check ${SHARE_GROUP_STATE} with "samsa status"`
    const partition = `${SHARE_GROUP_STATE}-${this.#services.coordinator.partitionFor(key)}`
    this.#options.logger.log('warn', message, { partition, sharePartition: key, error })
  }
}

const entryOf = ({ partition }: SharePartitionId): PartitionEntry => ({
  partition,
  unknownTaggedFields: null,
})

function buildRequest<Params>(
  calls: readonly { readonly id: SharePartitionId; readonly params: Params }[],
): StateRequest<Params> {
  const byTopic = Map.groupBy(calls, ({ id }) => id.topicId)
  const topics = Array.from(byTopic, ([topicId, ofTopic]) => ({
    topicId,
    partitions: ofTopic.map(({ params }) => params),
    unknownTaggedFields: null,
  }))
  return { groupId: calls[0]!.id.groupId, topics, unknownTaggedFields: null }
}
