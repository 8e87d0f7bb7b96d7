import { type Clock, type Logger, type NodeId, type Timer, type Uuid } from '@samsa/base'
import {
  type ControllerChannel,
  type EndpointImage,
  hasCordonedDirectories,
  type MetadataReader,
  registeredFeatures,
} from '@samsa/metadata'
import {
  brokerHeartbeatApi,
  brokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  brokerRegistrationApi,
  brokerRegistrationRequest,
  type BrokerRegistrationRequest,
  ErrorCode,
  errorName,
  type LeaderlessLog,
  leaderlessLogsTag,
} from '@samsa/protocol'
import type { ImageConditions } from './image-conditions.ts'
import { explainRegistrationError, RegistrationError } from './registration-error.ts'
import { LACKS_CLUSTER_ACTION } from '../security/authorizer.ts'

/** What this node says of itself as a broker. */
export interface BrokerDescription {
  readonly clusterId: string
  /** Fresh at every start of the process. */
  readonly incarnationId: Uuid
  /** `broker.rack`. */
  readonly rack: string | null
  /** From the marker of a clean stop; −1 if there was none, or if records have been lost since (KIP-966). */
  previousBrokerEpoch(): number
  /** What other nodes and clients are told to dial. */
  endpoints(): readonly EndpointImage[]
  /** `directory.id` of each log directory that is online. */
  directories(): readonly Uuid[]
  /** Of those that were registered and are lost. */
  lostDirectories(): readonly Uuid[]
  /** Online, and given no new replicas (KIP-1066). */
  cordonedDirectories(): readonly Uuid[]
  /** For unclean recovery. */
  leaderlessLogs(): readonly LeaderlessLog[]
}

export interface BrokerLifecycleOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly nodeId: NodeId
  readonly channel: ControllerChannel
  readonly reader: MetadataReader
  readonly conditions: ImageConditions
  readonly description: BrokerDescription
  /** `broker.heartbeat.interval.ms`. */
  readonly heartbeatMs: number
  /** `initial.broker.registration.timeout.ms`. */
  readonly registrationMsMax: number
  /** Another process has registered with this node id. The node has to stop: both would lead its partitions. */
  readonly onReplaced: (error: RegistrationError) => void
}

/** Another process may still be known by this id: its session has to end first. */
const REGISTER_AGAIN_MS = 100
/** While something is about to change, the controller is asked more often. */
const IMPATIENT_MS = 20
/** A controlled shutdown that gets no further than that is given up: others take over all the same. */
const LEAVING_MS_MAX = 30_000
/** Where a whole cluster stops, the controllers may be gone first; an election is shorter. */
const UNANSWERED_MS_MAX = 2500
const LOOK_MS = 100

/**
 * This broker in the eyes of the active controller (KIP-631).
 *
 * | state | its heartbeats say | becomes |
 * | --- | --- | --- |
 * | unregistered | none | fenced: `register` |
 * | fenced | keep clients away | opening: `open` · leaving: `leave` |
 * | opening | let clients in | open, once the controller has let them in |
 * | open | let clients in | leaving: `leave` |
 * | leaving | take my partitions | gone, once the controller says that it may stop |
 *
 * A registered broker is gone as soon as the metadata has a later registration of another process.
 */
type State = 'fenced' | 'gone' | 'leaving' | 'open' | 'opening' | 'unregistered'

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions
  #state: State
  #brokerEpoch: number
  #timer: Timer | undefined
  #isBeating: boolean
  /** Something has changed since the heartbeat that is under way. */
  #isStale: boolean
  /** With which error heartbeats were answered last; 0 for none. */
  #refusedWith: number
  /** When a controller has last answered one; counts while this broker leaves. */
  #answeredMs: number
  /** With which error the last try to register was answered; 0 for none. */
  #registrationError: number
  readonly #gone: PromiseWithResolvers<void>

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options
    this.#state = 'unregistered'
    this.#brokerEpoch = -1
    this.#timer = undefined
    this.#isBeating = false
    this.#isStale = false
    this.#refusedWith = 0
    this.#answeredMs = 0
    this.#registrationError = ErrorCode.NONE
    this.#gone = Promise.withResolvers<void>()
  }

  /** −1 before it has registered. */
  get brokerEpoch(): number {
    return this.#brokerEpoch
  }

  /** Why it still has to wait before it may join, where somebody can do something about it. */
  get obstacle(): string | undefined {
    if (this.#registrationError !== ErrorCode.NONE) return this.#explain(this.#registrationError)
    return refusedHeartbeats[this.#refusedWith]
  }

  #explain(errorCode: number): string {
    const { description, nodeId, reader } = this.#options
    const broker = {
      nodeId,
      endpoints: description.endpoints(),
      directories: description.directories(),
    }
    return explainRegistrationError(errorCode, broker, reader.image())
  }

  /**
   * Registers as a fenced broker; resolves once this node's own image has it. Rejects with
   * `RegistrationError`.
   */
  async register(): Promise<void> {
    const { clock, conditions, nodeId, registrationMsMax } = this.#options
    const untilMs = clock.monotonicMs() + registrationMsMax
    for (;;) {
      const errorCode = await this.#registerOnce()
      this.#registrationError = errorCode
      if (errorCode === ErrorCode.NONE) break
      if (this.#state === 'gone') return
      if (clock.monotonicMs() >= untilMs || final.has(errorCode)) {
        throw new RegistrationError(
          `Broker ${nodeId} cannot join the cluster: ${this.#explain(errorCode)}`,
        )
      }
      await new Promise<void>((resolve) => {
        clock.setTimer(REGISTER_AGAIN_MS, resolve)
      })
    }
    void this.#watchForSuccessor()
    await conditions.when(({ cluster }) => cluster.brokers.get(nodeId)?.epoch === this.#brokerEpoch)
    if (this.#state === 'unregistered') this.#state = 'fenced'
  }

  async #watchForSuccessor(): Promise<void> {
    const { conditions, description, nodeId, onReplaced } = this.#options
    await conditions.when(({ cluster }) => {
      const broker = cluster.brokers.get(nodeId)
      if (broker === undefined) return false
      return broker.epoch > this.#brokerEpoch && broker.incarnationId !== description.incarnationId
    })
    if (this.#state === 'gone') return
    this.close()
    const why = `another process has registered with node.id=${nodeId}`
    onReplaced(
      new RegistrationError(`Broker ${nodeId} stops: ${why}. Give each node an id of its own.`),
    )
  }

  /** Says anew what it is, and stays as open as it was: there may be more room for it now. */
  async registerAgain(): Promise<void> {
    if (this.#state !== 'unregistered' && this.#state !== 'gone') await this.#registerOnce()
  }

  /** Lets clients in; resolves once this node's own image says so. */
  async open(): Promise<void> {
    const { conditions, nodeId } = this.#options
    if (this.#state !== 'fenced') return
    this.#state = 'opening'
    this.tell()
    await conditions.when(({ cluster }) => {
      const broker = cluster.brokers.get(nodeId)
      return broker?.epoch === this.#brokerEpoch && !broker.isFenced
    })
    if (this.#state === 'opening') this.#state = 'open'
  }

  /** Hands its partitions over; resolves once it leads none, or nobody answers any more. */
  async leave(): Promise<void> {
    if (this.#state === 'unregistered' || this.#state === 'gone') return this.close()
    this.#state = 'leaving'
    const timer = this.#options.clock.setTimer(LEAVING_MS_MAX, () => this.#gone.resolve())
    this.#answeredMs = this.#options.clock.monotonicMs()
    this.#leaveWhenAlone()
    this.tell()
    await this.#gone.promise
    timer.cancel()
    this.close()
  }

  #leaveWhenAlone(): void {
    if (this.#state === 'gone') return
    const { clock } = this.#options
    if (clock.monotonicMs() - this.#answeredMs >= UNANSWERED_MS_MAX) return this.#gone.resolve()
    clock.setTimer(LOOK_MS, () => this.#leaveWhenAlone())
  }

  /** No heartbeat any more. */
  close(): void {
    this.#state = 'gone'
    this.#timer?.cancel()
    this.#gone.resolve()
  }

  /** The controller learns of it now, not with the next heartbeat. */
  tell(): void {
    if (this.#isBeating) this.#isStale = true
    else this.#beat()
  }

  async #registerOnce(): Promise<number> {
    const { channel, description, nodeId } = this.#options
    const { clusterId, incarnationId, rack } = description
    const request: BrokerRegistrationRequest = brokerRegistrationRequest({
      brokerId: nodeId,
      clusterId,
      incarnationId,
      listeners: description.endpoints().map((it) => ({ ...it, unknownTaggedFields: null })),
      features: registeredFeatures.map(({ name, min, max }) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
        unknownTaggedFields: null,
      })),
      rack,
      logDirs: [...description.directories()],
      previousBrokerEpoch: description.previousBrokerEpoch(),
    })
    const response = await channel.ask(brokerRegistrationApi, request).toPromise()
    if (response === undefined) return ErrorCode.REQUEST_TIMED_OUT
    if (response.errorCode === ErrorCode.NONE) this.#brokerEpoch = response.brokerEpoch
    return response.errorCode
  }

  #beat(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    if (this.#state === 'gone' || this.#state === 'unregistered') return
    const { channel, description, nodeId, reader } = this.#options
    const image = reader.image()
    const leaderlessLogs = description.leaderlessLogs()
    const request = brokerHeartbeatRequest({
      brokerId: nodeId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: image.offset,
      wantFence: this.#state === 'fenced',
      wantShutDown: this.#state === 'leaving',
      offlineLogDirs: [...description.lostDirectories()],
      cordonedLogDirs: hasCordonedDirectories(image.features.metadataVersion)
        ? [...description.cordonedDirectories()]
        : null,
      unknownTaggedFields:
        leaderlessLogs.length > 0 ? leaderlessLogsTag.encode(leaderlessLogs) : null,
    })
    this.#isBeating = true
    this.#isStale = false
    channel.ask(brokerHeartbeatApi, request).whenSettled(
      (response) => this.#beaten(response),
      (error) => {
        this.#options.logger.log('error', 'a heartbeat broke', { error: error.message })
        this.#beaten(undefined)
      },
    )
  }

  #beaten(response: BrokerHeartbeatResponse | undefined): void {
    this.#isBeating = false
    if (this.#state !== 'gone') this.#noteRefusal(response)
    if (response !== undefined) this.#answeredMs = this.#options.clock.monotonicMs()
    if (this.#state === 'leaving' && endsShutdown(response)) {
      return this.#gone.resolve()
    }
    if (this.#state === 'gone') return
    if (this.#isStale) return this.#beat()
    const isWaiting =
      this.#state === 'leaving' || (this.#state === 'opening' && response?.isFenced !== false)
    const delayMs = isWaiting ? IMPATIENT_MS : this.#options.heartbeatMs
    this.#timer = this.#options.clock.setTimer(delayMs, () => this.#beat())
  }

  #noteRefusal(response: BrokerHeartbeatResponse | undefined): void {
    const errorCode = response?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT
    if (errorCode === this.#refusedWith) return
    this.#refusedWith = errorCode
    if (errorCode === ErrorCode.NONE || this.#state === 'leaving') return
    const why =
      refusedHeartbeats[errorCode] ?? 'the controller does not take the heartbeats of this broker'
    this.#options.logger.log('warn', why, { error: errorName(errorCode) })
  }
}

/** A broker that is no longer registered has nothing to hand over. */
function endsShutdown(response: BrokerHeartbeatResponse | undefined): boolean {
  return (
    response === undefined ||
    response.shouldShutDown ||
    response.errorCode === ErrorCode.STALE_BROKER_EPOCH
  )
}

const refusedHeartbeats: Readonly<Record<number, string>> = {
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: LACKS_CLUSTER_ACTION,
  [ErrorCode.STALE_BROKER_EPOCH]:
    'this broker was unregistered, or another process has registered with its node id',
  [ErrorCode.REQUEST_TIMED_OUT]:
    'no active controller answers: a majority of the controllers has to run and to be reached from here',
}

/** To try again would change nothing. */
const final: ReadonlySet<number> = new Set([
  ErrorCode.INCONSISTENT_CLUSTER_ID,
  ErrorCode.INVALID_REGISTRATION,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.BROKER_ID_NOT_REGISTERED,
])
