import {
  type Address,
  addressText,
  type Clock,
  type Logger,
  type Net,
  type NodeId,
  type Wheel,
} from '@samsa/base'
import {
  ClientConnection,
  type ClientConnectionOptions,
  ClientError,
} from '@samsa/client/connection'
import type { ClientSecurity } from '@samsa/security'
import { ATTEMPT_MS_MIN, dialTerms } from './core/back-off.ts'
import type { FetchSettings } from './settings.ts'

export interface LeaderLineOptions {
  readonly net: Net
  readonly security?: ClientSecurity | undefined
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly nodeId: NodeId
  readonly settings: FetchSettings
  /** Where a node is reached by other brokers; undefined while that is not known. */
  addressOf(nodeId: NodeId): Address | undefined
}

/** A batch may be as large as the leader took it: one that is refused could never be got past. */
const RESPONSE_BYTES_MAX = 0x7fffffff

/** A fail-over is shorter, and so is a restart. */
const TELL_AFTER_MS = 5000

/**
 * The connection to a leader, one at a time: dialled when it is asked for, again and again until the leader
 * answers. What goes wrong once is tried again at once; people are told of what lasts, and when it is over.
 */
export class LeaderLine {
  readonly #leader: NodeId
  readonly #options: LeaderLineOptions
  readonly #connecting: ClientConnectionOptions
  #connection: ClientConnection | undefined
  /** Monotonic; since when it does not answer as it should; −1 while it does. */
  #awaySinceMs: number
  #isToldAway: boolean
  #isClosed: boolean
  #endPause: (() => void) | undefined
  #giveUpDial: (() => void) | undefined
  #dialledAtMs: number

  constructor(leader: NodeId, options: LeaderLineOptions) {
    const { clock, net, nodeId, settings } = options
    this.#leader = leader
    this.#options = options
    this.#connecting = {
      net,
      security: options.security,
      clock,
      clientId: `broker-${nodeId}-fetcher`,
      requestMsMax: settings.answerMsMax,
      responseBytesMax: RESPONSE_BYTES_MAX,
    }
    this.#connection = undefined
    this.#awaySinceMs = -1
    this.#isToldAway = false
    this.#isClosed = false
    this.#endPause = undefined
    this.#giveUpDial = undefined
    this.#dialledAtMs = 0
  }

  /** Resolves with the connection once it stands; undefined when `isWanted` no longer holds, or it is closed. */
  async connect(isWanted: () => boolean): Promise<ClientConnection | undefined> {
    while (!this.#isClosed && isWanted()) {
      const { attemptMsMax, pauseMs } = dialTerms(this.#awayMs(), this.#options.settings.backOffMs)
      if (pauseMs > 0) await this.pause(pauseMs)
      if (this.#isClosed || !isWanted()) break
      if (this.#connection?.isOpen === true) return this.#connection
      const connection = await this.#dial(attemptMsMax)
      if (connection !== undefined) return connection
    }
    return undefined
  }

  /** It has answered as it should. */
  noteAnswer(): void {
    if (this.#awaySinceMs < 0) return
    this.#awaySinceMs = -1
    if (!this.#isToldAway) return
    this.#isToldAway = false
    this.#options.logger.log('info', 'a leader can be fetched from again', { leader: this.#leader })
  }

  /** It cannot be reached, or answers with nonsense. */
  noteFailure(reason: string): void {
    if (this.#isClosed) return
    if (this.#awaySinceMs < 0) {
      this.#awaySinceMs = this.#options.clock.monotonicMs()
      return
    }
    if (this.#isToldAway || this.#awayMs() < TELL_AFTER_MS) return
    this.#isToldAway = true
    const fields = { leader: this.#leader, reason }
    this.#options.logger.log('warn', 'a leader cannot be fetched from', fields)
  }

  /** There is reason to believe that the leader is back: where it is dialled, that begins anew. */
  hurry(): void {
    if (this.#awaySinceMs < 0) return
    this.#awaySinceMs = this.#options.clock.monotonicMs()
    this.#endPause?.()
    const { clock } = this.#options
    if (clock.monotonicMs() - this.#dialledAtMs > ATTEMPT_MS_MIN) this.#giveUpDial?.()
  }

  /** Resolves after so long, or when the line is closed. */
  pause(ms: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    const { clock, wheel } = this.#options
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        this.#endPause = undefined
        resolve()
      }
      const timer = wheel.schedule(clock.monotonicMs() + ms, end)
      this.#endPause = end
    })
  }

  close(): void {
    this.#isClosed = true
    this.#connection?.close()
    this.#endPause?.()
  }

  #awayMs(): number {
    return this.#awaySinceMs < 0 ? 0 : this.#options.clock.monotonicMs() - this.#awaySinceMs
  }

  async #dial(msMax: number): Promise<ClientConnection | undefined> {
    const { clock, wheel } = this.#options
    const address = this.#options.addressOf(this.#leader)
    if (address === undefined) {
      this.noteFailure('its address is not known')
      return undefined
    }
    const connection = ClientConnection.dial(address, this.#connecting)
    this.#connection = connection
    let isLate = false
    const giveUp = (): void => {
      isLate = true
      connection.close()
    }
    this.#giveUpDial = giveUp
    this.#dialledAtMs = clock.monotonicMs()
    const timer = wheel.scheduleLiveness(this.#dialledAtMs + msMax, giveUp)
    try {
      await connection.ready
      return connection
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      const passedMs = Math.round(clock.monotonicMs() - this.#dialledAtMs)
      const late = `${addressText(address)}: no answer within ${passedMs} ms.`
      this.noteFailure(isLate ? late : error.message)
      return undefined
    } finally {
      this.#giveUpDial = undefined
      timer.cancel()
    }
  }
}
