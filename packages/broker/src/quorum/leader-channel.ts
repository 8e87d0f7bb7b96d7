import { type Address, type Clock, Completion, type Net, type NodeId } from '@samsa/base'
import { ClientConnection, ClientError } from '@samsa/client/connection'
import type { ControllerChannel } from '@samsa/metadata'
import { type Api, ErrorCode } from '@samsa/protocol'
import type { RaftClient } from '@samsa/raft'
import type { ClientSecurity } from '@samsa/security'
import type { LeaderWatch } from './leader-watch.ts'

/** Handles controller requests in-process while this node is the active controller. */
export interface LocalController {
  send<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
  ): Completion<Response | undefined>
}

export interface LeaderChannelOptions {
  readonly net: Net
  readonly security?: ClientSecurity | undefined
  readonly clock: Clock
  readonly nodeId: NodeId
  readonly quorum: Pick<RaftClient, 'leaderAddress' | 'leaderAndEpoch'>
  readonly leaders: LeaderWatch
  readonly local: LocalController
  /** Total time to find the active controller and get a response. After that the request resolves with undefined. */
  readonly responseMsMax: number
  /** Timeout for one attempt, after which the request is retried on a new connection. Defaults to `responseMsMax`. */
  readonly attemptMsMax?: number | undefined
}

/** Response size limit, large enough for a response that describes many topics. */
const RESPONSE_BYTES_MAX = 100 * 1024 * 1024
/** Retry delay while no active controller responds. */
const RETRY_MS = 50

/**
 * Sends requests to the active controller: in-process if that is this node, otherwise over a dedicated connection.
 * Pending requests are retried on the new leader after a leader change.
 */
export class LeaderChannel implements ControllerChannel {
  readonly #options: LeaderChannelOptions
  readonly #stopWatching: () => void
  /** Wake-up callbacks for requests that are waiting to retry. They are called early when the KRaft leader changes. */
  readonly #pauses = new Set<() => void>()
  #connection: ClientConnection | undefined = undefined
  #isClosed = false
  /** Called when the connection to the active controller closes, unless this channel closed it. */
  onDisconnected: () => void
  /** Called when the active controller cannot read the principal of an Envelope. */
  onPrincipalRejected: () => void = () => {}

  constructor(options: LeaderChannelOptions) {
    this.#options = options
    this.onDisconnected = () => {}
    this.#stopWatching = options.leaders.onChange(() => this.#leaderChanged())
  }

  send<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
  ): Completion<Response | undefined> {
    const completion = new Completion<Response | undefined>()
    this.#sendWithRetry(api, request).then(
      (response) => completion.resolve(response),
      (error: unknown) => completion.reject(error as Error),
    )
    return completion
  }

  /** Closes the channel. Pending requests resolve with undefined. */
  close(): void {
    this.#isClosed = true
    this.#stopWatching()
    this.#disconnect()
    this.#wakeAll()
  }

  async #sendWithRetry<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
  ): Promise<Response | undefined> {
    const { responseMsMax, clock, local, nodeId, quorum } = this.#options
    const untilMs = clock.monotonicMs() + responseMsMax
    while (!this.#isClosed) {
      const isLocal = quorum.leaderAndEpoch().leaderId === nodeId
      const response = isLocal
        ? await local.send(api, request).toPromise()
        : await this.#sendToLeader(api, request, untilMs)
      const errorCode = (response as { readonly errorCode?: number } | undefined)?.errorCode
      if (errorCode === ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE) this.onPrincipalRejected()
      if (response !== undefined && errorCode !== ErrorCode.NOT_CONTROLLER) return response
      const leftMs = untilMs - clock.monotonicMs()
      if (leftMs <= 0) return undefined
      await this.#pause(Math.min(RETRY_MS, leftMs))
    }
    return undefined
  }

  async #sendToLeader<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
    untilMs: number,
  ): Promise<Response | undefined> {
    const address = this.#options.quorum.leaderAddress()
    if (address === undefined) return undefined
    const connection = this.#connectionTo(address)
    try {
      if (!(await this.#isReadyBy(connection, untilMs))) return undefined
      const leftMs = Math.max(1, untilMs - this.#options.clock.monotonicMs())
      return await connection.send(api, connection.versionOf(api), request, leftMs)
    } catch (error) {
      // After a connection error, let the caller retry the request, because another controller may have become
      // active.
      if (error instanceof ClientError) return undefined
      throw error
    }
  }

  /**
   * Waits for the connection to be ready, up to the request's deadline. A frozen controller accepts connections but
   * never responds, and the connection's own timeout may be later.
   */
  async #isReadyBy({ ready }: ClientConnection, untilMs: number): Promise<boolean> {
    const { clock } = this.#options
    const late = Promise.withResolvers<boolean>()
    const leftMs = Math.max(1, untilMs - clock.monotonicMs())
    const timer = clock.setTimer(leftMs, () => late.resolve(false))
    try {
      return await Promise.race([ready.then(() => true), late.promise])
    } finally {
      timer.cancel()
    }
  }

  #connectionTo(address: Address): ClientConnection {
    const current = this.#connection
    if (current?.isOpen === true && isSame(current.address, address)) return current
    this.#disconnect()
    const { responseMsMax, attemptMsMax = responseMsMax, clock, net, nodeId } = this.#options
    const connection = ClientConnection.dial(address, {
      net,
      security: this.#options.security,
      clock,
      clientId: `broker-${nodeId}-to-controller`,
      requestMsMax: attemptMsMax,
      responseBytesMax: RESPONSE_BYTES_MAX,
    })
    connection.onClosed = () => {
      if (this.#connection === connection) this.onDisconnected()
    }
    this.#connection = connection
    return connection
  }

  #leaderChanged(): void {
    const address = this.#options.quorum.leaderAddress()
    const current = this.#connection
    // Disconnect from the previous KRaft leader: if it is frozen, pending requests would wait until they time out.
    if (current !== undefined && (address === undefined || !isSame(current.address, address))) {
      this.#disconnect()
    }
    this.#wakeAll()
  }

  #disconnect(): void {
    const connection = this.#connection
    this.#connection = undefined
    connection?.close()
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel()
        this.#pauses.delete(wake)
        resolve()
      }
      const timer = this.#options.clock.setTimer(ms, wake)
      this.#pauses.add(wake)
    })
  }

  #wakeAll(): void {
    for (const wake of [...this.#pauses]) wake()
  }
}

const isSame = (one: Address, other: Address): boolean =>
  one.host === other.host && one.port === other.port
