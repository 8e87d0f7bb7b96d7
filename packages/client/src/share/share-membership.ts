/**
 * One member of a share group (KIP-932). Members share partitions, so an assignment needs no revocation.
 *
 * | state | event | next state |
 * | --- | --- | --- |
 * | out | `join` | joining |
 * | joining, member | a heartbeat succeeds; it may bring a new epoch and a new assignment | member |
 * | joining, member | a heartbeat fails with a retriable error; it is repeated with every field | the same |
 * | member | FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND; the assignment is dropped | joining |
 * | joining | no heartbeat has succeeded for `operationMsMax`; the next `join` throws | out |
 * | joining, member | any other error; the next `join` throws | out |
 * | any | `leave` (epoch -1), `abandon` | closed |
 *
 * The member keeps its ID throughout, so its share sessions and locks outlast a fencing. It also keeps its assignment
 * while the coordinator is unreachable, because the leaders alone decide who gets a record.
 */
import { backoffMs, type Uuid } from '@samsa/base'
import {
  ErrorCode,
  shareGroupHeartbeatApi,
  shareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { errorFromCode, isRetriable, withRetries } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { CoordinatorLink } from '../group/coordinator-link.ts'
import { HeartbeatPause, isFencingError, JOIN_EPOCH, LEAVE_EPOCH } from '../group/heartbeats.ts'
import type { ShareConsumerSettings } from './options.ts'

/** Leaves time to find another coordinator within the default session timeout of 45 s. */
const HEARTBEAT_RESPONSE_MS_MAX = 10_000

export class ShareMembership {
  readonly memberId: string
  readonly #cluster: Cluster
  readonly #settings: ShareConsumerSettings
  readonly #link: CoordinatorLink
  /** Called when the epoch or the assignment has changed, or `join` has an error to throw. */
  readonly #onChange: () => void
  #state: 'out' | 'joining' | 'member' | 'closed' = 'out'
  #epoch: number = JOIN_EPOCH
  #topics: readonly string[] = []
  /** The subscription of the last heartbeat, unless that failed. A heartbeat omits an unchanged subscription. */
  #confirmedTopics: readonly string[] | undefined = undefined
  #assignment: ReadonlyMap<Uuid, readonly number[]> = new Map()
  /** The number of heartbeats since the member joined or changed its subscription. */
  #heartbeats = 0
  /** Whether the coordinator may know the member. */
  #hasSent = false
  readonly #pause = new HeartbeatPause()
  #failure: Error | undefined = undefined

  constructor(cluster: Cluster, settings: ShareConsumerSettings, onChange: () => void) {
    this.memberId = cluster.settings.random.uuid()
    this.#cluster = cluster
    this.#settings = settings
    this.#link = new CoordinatorLink(cluster, settings.groupId)
    this.#onChange = onChange
  }

  /** The subscribed topics. Each change creates a new array. */
  get topics(): readonly string[] {
    return this.#topics
  }

  /** Undefined outside the group. The epoch rises with each change of the group's members or its topics' partitions. */
  get epoch(): number | undefined {
    return this.#state === 'member' ? this.#epoch : undefined
  }

  /** Partition numbers by topic ID. */
  get assignment(): ReadonlyMap<Uuid, readonly number[]> {
    return this.#assignment
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = [...new Set(topics)]
    this.#heartbeats = 0
    this.#pause.end()
  }

  /** Starts the heartbeats, unless they are running. Throws the error that ended them, once. */
  join(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
    if (this.#state !== 'out') return
    this.#restart('joining')
    void this.#runHeartbeats()
  }

  /** Leaves the group. If that fails, the coordinator removes the member when its session times out. */
  async leave(): Promise<void> {
    this.abandon()
    if (!this.#hasSent) return
    try {
      await this.#send(LEAVE_EPOCH, null)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
    }
  }

  abandon(): void {
    this.#restart('closed')
    this.#pause.end()
  }

  get #isActive(): boolean {
    return this.#state === 'joining' || this.#state === 'member'
  }

  async #runHeartbeats(): Promise<void> {
    const { settings } = this.#cluster
    while (this.#isActive) {
      try {
        const pauseMs = await withRetries(this.#requestName, settings, () => this.#heartbeat())
        if (this.#isActive && this.#confirmedTopics === this.#topics)
          await this.#pause.wait(settings.timers, pauseMs)
      } catch (error) {
        if (!this.#isActive || !this.#recover(error as Error)) return
        await this.#pause.wait(settings.timers, settings.retryBackoffMs)
      }
    }
  }

  /** Sends one heartbeat, and resolves with the time until the next. */
  async #heartbeat(): Promise<number> {
    if (!this.#isActive) return 0
    const topics = this.#topics
    const changedTopics = topics === this.#confirmedTopics ? null : topics
    this.#confirmedTopics = undefined
    const response = await this.#send(this.#epoch, changedTopics)
    if (response === undefined || !this.#isActive) return 0
    const { memberEpoch, assignment, heartbeatIntervalMs } = response
    const isChanged = assignment !== null || memberEpoch !== this.epoch
    this.#state = 'member'
    this.#epoch = memberEpoch
    this.#confirmedTopics = topics
    this.#heartbeats++
    if (assignment !== null) {
      this.#assignment = new Map(
        assignment.topicPartitions.map((it) => [it.topicId, it.partitions]),
      )
    }
    if (isChanged) this.#onChange()
    // The coordinator assigns a partition only after it has initialized its share state, which the first heartbeat
    // with the topic starts. Early heartbeats save most of an interval.
    if (this.#assignment.size >= topics.length) return heartbeatIntervalMs
    return backoffMs(this.#heartbeats, this.#cluster.settings.retryBackoffMs, heartbeatIntervalMs)
  }

  /** Resolves with undefined if the member was closed while it was connecting, so that no join follows its leave. */
  async #send(
    memberEpoch: number,
    topics: readonly string[] | null,
  ): Promise<ShareGroupHeartbeatResponse | undefined> {
    const { groupId, rack } = this.#settings
    const api = shareGroupHeartbeatApi
    try {
      const connection = await this.#link.connection('group')
      if (!this.#isActive && memberEpoch !== LEAVE_EPOCH) return undefined
      if (!connection.serves(api)) throw this.#unsupportedError()
      const request = shareGroupHeartbeatRequest({
        groupId,
        memberId: this.memberId,
        memberEpoch,
        rackId: topics === null || rack === '' ? null : rack,
        subscribedTopicNames: topics && [...topics],
      })
      this.#hasSent = true
      const response = await connection.call(api, request, HEARTBEAT_RESPONSE_MS_MAX)
      const { errorCode, errorMessage } = response
      if (errorCode === ErrorCode.NONE) return response
      if (errorCode === ErrorCode.UNSUPPORTED_VERSION) throw this.#unsupportedError()
      throw errorFromCode(this.#requestName, errorCode, errorMessage)
    } catch (error) {
      this.#link.onError(error)
      throw error
    }
  }

  /** Returns whether the heartbeats continue after this error. */
  #recover(error: Error): boolean {
    const isMember = this.#state === 'member'
    if (isMember && isRetriable(error)) return true
    const isFenced = isMember && isFencingError(error)
    if (!isFenced) this.#failure = error
    this.#restart(isFenced ? 'joining' : 'out')
    this.#onChange()
    return isFenced
  }

  #restart(state: 'out' | 'joining' | 'closed'): void {
    this.#state = state
    this.#epoch = JOIN_EPOCH
    this.#confirmedTopics = undefined
    this.#assignment = new Map()
    this.#heartbeats = 0
  }

  #unsupportedError(): ClientError {
    const remedy =
      'Use Kafka 4.1 or later, with the feature share.version at level 2 (1 before Apache Kafka 4.4).'
    const message = `${this.#requestName}: the cluster does not support share groups. ${remedy}`
    return new ClientError('CLIENT_UNSUPPORTED', message, ErrorCode.UNSUPPORTED_VERSION)
  }

  get #requestName(): string {
    return `ShareGroupHeartbeat for group ${this.#settings.groupId}`
  }
}
