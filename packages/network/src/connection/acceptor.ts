import type { Clock, Logger, Socket, Timer } from '@samsa/base'
import { RejectedSockets } from '../throttling/rejected-sockets.ts'
import type { ConnectionQuotas } from './connection-quotas.ts'

export interface AcceptorOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly quotas: ConnectionQuotas
  readonly listenerName: string
  /** So many may wait here; `socket.listen.backlog.size`. */
  readonly waitingMax: number
  /** It is counted from here until it `leave`s the quotas. */
  readonly serve: (socket: Socket) => void
}

/**
 * The door of one listener. A connection that finds no place, or comes too soon after others, waits
 * here unread and in order, as it would in the system's backlog (which Node empties whatever we do); one
 * whose address has too many is closed. Beyond `waitingMax` new ones are closed too.
 */
export class Acceptor {
  readonly #options: AcceptorOptions
  readonly #waiting: Socket[]
  readonly #rejected: RejectedSockets
  /** Until when the first of them waits for the rate's sake; −1: it has not been asked about. */
  #firstUntilMs: number
  #timer: Timer | undefined
  #isFull: boolean

  constructor(options: AcceptorOptions) {
    this.#options = options
    this.#waiting = []
    this.#rejected = new RejectedSockets(options.clock)
    this.#firstUntilMs = -1
    this.#timer = undefined
    this.#isFull = false
  }

  get waitingCount(): number {
    return this.#waiting.length
  }

  accept(socket: Socket): void {
    const { clock, quotas } = this.#options
    // First, so that an address over its rate takes neither places nor rate from the others.
    const closeAfterMs = quotas.admitAddress(socket.remote.host, clock.monotonicMs())
    if (closeAfterMs > 0) return this.#rejected.closeAfter(socket, closeAfterMs)
    if (this.#waiting.length >= this.#options.waitingMax) {
      this.#tellFull()
      socket.destroy()
      return
    }
    this.#waiting.push(socket)
    if (this.#waiting.length === 1) this.letIn()
  }

  /** Lets in who may come: there may be a place, or limits have changed. */
  letIn(): void {
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      if (!this.#isTurnOfFirst()) return
      this.#waiting.shift()
      this.#firstUntilMs = -1
      this.#isFull = false
      this.#let(first)
    }
  }

  close(): void {
    this.#rejected.closeAll()
    this.#timer?.cancel()
    this.#timer = undefined
    for (const socket of this.#waiting.splice(0)) socket.destroy()
  }

  #isTurnOfFirst(): boolean {
    const { clock, quotas, listenerName } = this.#options
    const nowMs = clock.monotonicMs()
    if (this.#firstUntilMs < 0) this.#firstUntilMs = nowMs + quotas.delayMs(listenerName, nowMs)
    const delayMs = this.#firstUntilMs - nowMs
    if (delayMs <= 0) return quotas.hasPlace(listenerName)
    this.#timer ??= clock.setTimer(delayMs, () => {
      this.#timer = undefined
      this.letIn()
    })
    return false
  }

  #let(socket: Socket): void {
    const { logger, quotas, listenerName, serve } = this.#options
    const { host } = socket.remote
    if (quotas.enter(listenerName, host)) return serve(socket)
    socket.destroy()
    logger.log('info', 'connection refused: its address has as many as it may', { address: host })
  }

  /** Once, until one was let in again. */
  #tellFull(): void {
    if (this.#isFull) return
    this.#isFull = true
    const { logger, listenerName: listener, waitingMax } = this.#options
    logger.log(
      'warn',
      'connections are refused: as many are open as max.connections allows, or they come faster than ' +
        'max.connection.creation.rate, and as many wait as socket.listen.backlog.size allows',
      { listener, waitingMax },
    )
  }
}
