import { queueMicrotask } from '@samsa/base'
import type { Address, Clock, Frame, Logger, Piece, Socket, TurnJob } from '@samsa/base'
import { type Authenticator, LOGIN_ORDER } from './authenticator.ts'
import { ANONYMOUS, type Principal } from './principal.ts'
import type { ClientCounts, ConnectionInfo } from './connection-info.ts'
import { EffectGate, type OrderRule } from './effect-gate.ts'
import type { FrameMemory } from './frame-memory.ts'
import {
  type ForeignProtocol,
  type ForeignProtocolLog,
  SASL_HANDSHAKE_KEY,
} from './foreign-protocol.ts'
import { FrameReader } from './frame-reader.ts'
import type { NetLimits } from './net-limits.ts'
import { type ChunkBuffers, PieceSender } from './piece-sender.ts'
import type { RejectedRequestLog } from './rejected-requests.ts'
import { RequestIntake } from './request-intake.ts'
import type { RequestTurns } from './request-turns.ts'
import { ClientMemory, type ResponseMemory } from './response-memory.ts'
import { ResponseOrder, type ResponseSlot } from './response-order.ts'

/** The services that a connection needs from its server. */
export interface ConnectionHost {
  readonly clock: Clock
  readonly logger: Logger
  readonly memory: FrameMemory
  /** Absent on a controller listener, whose peers must never wait for clients. */
  readonly responses?: ResponseMemory | undefined
  readonly limits: NetLimits
  readonly chunks: ChunkBuffers
  readonly turns: RequestTurns
  /** Requests that come in bursts have their own queue, so that pipelined requests do not wait behind a whole burst. */
  readonly burstTurns: RequestTurns
  readonly foreignProtocols: ForeignProtocolLog
  readonly rejectedRequests: RejectedRequestLog
  /** Creates a connection's SASL authenticator; absent on a listener without SASL. */
  readonly authenticatorOf?:
    | ((connection: Connection, host: ConnectionHost) => Authenticator)
    | undefined
  /** Returns how an API's requests are ordered on a connection; undefined if this listener does not serve the API. */
  orderRule(apiKey: number): OrderRule | undefined
  /**
   * Takes ownership of a request frame, decodes it and passes it to its handler. The response goes into `slot`, the
   * request's place in the response queue.
   */
  admit(connection: Connection, frame: Frame, slot: ResponseSlot): void
  closed(connection: Connection): void
  /** Reports that a connection has begun to wait for request memory. */
  onMemoryShort?(): void
}

/** Larger Produce requests are not assembled by a network thread, because a few of them would use up its memory. */
const ASSEMBLED_BYTES_MAX = 4_194_304

/**
 * One client connection. It reads request frames and sends the responses in request order. It is read only while it
 * has fewer than `connectionInFlightMax` requests in flight, has less than `connectionUnsentBytesMax` unsent, and
 * no request has called `intake.holdReading`. This bounds the cost of a peer that does not read, or that sends faster than
 * the disk writes.
 *
 * | state   | meaning                                        | transitions                 |
 * | ------- | ---------------------------------------------- | --------------------------- |
 * | open    | frames are admitted                            | FIN → ending, reset → gone, |
 * |         |                                                | invalid request → closing   |
 * | closing | reading stopped; earlier requests still finish | all sent → gone             |
 * | ending  | peer sent FIN; pending responses are sent      | all sent → gone             |
 * | gone    | socket closed, memory released                 | –                           |
 */
export class Connection implements ConnectionInfo {
  readonly id: number
  readonly listenerName: string
  principal: Principal = ANONYMOUS
  softwareName = 'unknown'
  softwareVersion = 'unknown'
  clientCounts: ClientCounts | undefined = undefined
  /** Decides whether a request may start, while the connection has a reserved slot; see `ConnectionSlots`. */
  mayServe: ((frame: Uint8Array) => boolean) | undefined = undefined
  readonly intake: RequestIntake
  readonly memory: ClientMemory | undefined
  readonly #host: ConnectionHost
  readonly #socket: Socket
  readonly #sender: PieceSender
  readonly #reader: FrameReader
  readonly #order = new ResponseOrder()
  readonly #gate = new EffectGate()
  #authenticator: Authenticator | undefined = undefined
  #state: 'open' | 'closing' | 'ending' | 'gone' = 'open'
  /**
   * Whether a Kafka request has arrived on the connection, which rules out a client that speaks another protocol,
   * such as HTTP.
   */
  #hasKafkaRequest = false
  #isFlushDue = false
  readonly #closeCallbacks = new Set<() => void>()
  // This function is a field initializer on purpose. If the constructor assigned it, V8 would allocate it in the
  // old generation. It would then keep a closed connection alive until the next major garbage collection, and slow
  // down every minor one.
  readonly #flushSoon = (): void => {
    this.#flush()
    this.intake.pump()
  }

  constructor(id: number, listenerName: string, socket: Socket, host: ConnectionHost) {
    this.id = id
    this.listenerName = listenerName
    this.#host = host
    this.#socket = socket
    this.memory = host.responses && new ClientMemory(host.responses, this)
    this.#sender = new PieceSender(socket, host.chunks, {
      onSpanLost: (reason) => this.close(`failed to read records for a response: ${reason}`),
      yieldTurn: (job) => this.#scheduleSend(job),
    })
    this.#reader = new FrameReader(host.memory, host.limits.frameBytesMax)
    this.intake = new RequestIntake(socket, this.#reader, host.clock, host.turns, {
      hasRoom: () => this.#hasRoom(),
      offer: (frame, isTurn) => this.#offer(frame, isTurn),
      rejectFrame: () => this.#rejectFrame(),
      onMemoryShort: () => host.onMemoryShort?.(),
      afterRead: () => {
        if (this.#isFlushDue) this.#flush()
      },
    })
  }

  get awaitsLogin(): boolean {
    return this.#authenticator !== undefined && this.principal === ANONYMOUS
  }

  get local(): Address {
    return this.#socket.local
  }

  get remote(): Address {
    return this.#socket.remote
  }

  get isOpen(): boolean {
    return this.#state !== 'gone'
  }

  get inFlight(): number {
    return this.#order.length
  }

  onClose(callback: () => void): () => void {
    if (this.#state === 'ending' || this.#state === 'gone') callback()
    else this.#closeCallbacks.add(callback)
    return () => this.#closeCallbacks.delete(callback)
  }

  /**
   * Sets the size limit and the memory allocator for the connection's later request frames. Call it between frames.
   * The limit is capped at `socket.request.max.bytes`. While the limit is finite, as during a login, a network thread
   * neither assembles frames nor checks their batches.
   */
  limitFrames(frameBytesMax: number, memory: FrameMemory = this.#host.memory): void {
    this.#reader.memory = memory
    this.#reader.frameBytesMax = Math.min(frameBytesMax, this.#host.limits.frameBytesMax)
    const sizeBytesMax = Math.min(this.#reader.frameBytesMax, ASSEMBLED_BYTES_MAX)
    const rule = { kind: 'produceRequest', sizeBytesMax, apiVersion: 0 } as const
    this.#socket.assembleFrames?.(frameBytesMax === Infinity ? rule : undefined)
  }

  start(): void {
    this.#authenticator = this.#host.authenticatorOf?.(this, this.#host)
    if (this.#authenticator === undefined) this.limitFrames(Infinity)
    this.#socket.start({
      onData: (bytes) => this.#onData(bytes),
      onFrame: (frame) => this.intake.onFrame(frame),
      onPartialFrame: () => this.intake.onPartialFrame(),
      onEnd: () => this.#onEnd(),
      onClose: () => this.#gone(),
    })
  }

  closeIfRevoked(): void {
    this.#authenticator?.closeIfRevoked()
  }

  /** Closes the connection immediately. */
  close(reason: string): void {
    if (this.#state === 'gone') return
    this.#logClosing(reason)
    this.#socket.destroy()
    this.#gone()
  }

  /**
   * Closes the connection after the responses to earlier requests are sent, as Kafka does for an invalid request.
   * `slot` is the invalid request's place in the response queue, if it has one.
   */
  closeInOrder(reason: string, slot: ResponseSlot | undefined): void {
    if (this.#state === 'gone') return
    if (slot !== undefined) this.#order.endBefore(slot)
    if (this.#isAllSent()) return this.close(reason)
    this.#logClosing(reason)
    if (this.#state === 'open') this.#state = 'closing'
    this.intake.discard()
    this.#flushLater()
  }

  /** Logs why a request causes the connection to close. `frame` is absent if the request was not read. */
  warnRejected(reason: string, frame?: Uint8Array): void {
    this.#host.rejectedRequests.warn(reason, this, frame)
  }

  #logClosing(reason: string): void {
    if (!this.#host.logger.isEnabled('debug')) return
    this.#host.logger.log('debug', 'connection closed', { connection: this.id, reason })
  }

  effectBegins(apiKey: number, rule: OrderRule): void {
    this.#gate.effectBegins(apiKey, rule)
  }

  effectSettled(): void {
    this.#gate.effectSettled()
    // A pending flush resumes reading by itself. Resuming now would send each response in a socket write of its own.
    if (!this.#isFlushDue) this.intake.pump()
  }

  /**
   * Puts a response into its place in the response queue. The socket owns the response's buffers until the callback
   * runs.
   */
  respond(
    slot: ResponseSlot,
    apiKey: number,
    rule: OrderRule,
    pieces: readonly Piece[],
    sizeBytes: number,
    onDone: () => void,
  ): void {
    if (this.#state === 'gone' || slot.state === 'dropped') return onDone()
    this.#order.ready(slot, pieces, sizeBytes, onDone)
    this.#settled(apiKey, rule)
  }

  /** Marks a request that gets no response as complete in the response queue. */
  skip(slot: ResponseSlot, apiKey: number, rule: OrderRule): void {
    if (this.#state === 'gone' || slot.state === 'dropped') return
    this.#order.silent(slot)
    this.#settled(apiKey, rule)
  }

  beginThrottle(): void {
    this.intake.beginThrottle()
  }

  endThrottle(): void {
    this.intake.endThrottle()
  }

  #settled(apiKey: number, rule: OrderRule): void {
    this.#gate.responded(apiKey, rule)
    this.#flushLater()
  }

  #flushLater(): void {
    // Combine responses into one socket write, because one log write can complete several requests. Flush at the
    // end of the current socket read or, if there is none, in a microtask.
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    if (!this.intake.isReading) queueMicrotask(this.#flushSoon)
  }

  /**
   * Schedules sending the next part of a response's file data: at the end of this event loop turn if its time budget
   * allows, otherwise in a later turn.
   */
  #scheduleSend(job: TurnJob): void {
    const { clock, turns } = this.#host
    if (turns.hasTime()) clock.endOfTurn(() => job.runTurn())
    else turns.add(job)
  }

  #onData(bytes: Uint8Array): void {
    // Data after an invalid request is ignored, and does not count as activity.
    if (this.#state === 'closing') this.#socket.pause()
    else this.intake.onData(bytes)
  }

  #rejectFrame(): void {
    const fault = this.#reader.fault
    const foreign = this.#hasKafkaRequest ? undefined : this.#reader.foreignProtocol()
    if (foreign !== undefined) this.#logForeign(foreign)
    const reason =
      fault?.kind === 'tooLarge'
        ? `request of ${fault.sizeBytes} bytes exceeds the limit of ${fault.sizeBytesMax}`
        : `invalid request size ${fault?.sizeBytes ?? 0}`
    if (foreign === undefined) this.warnRejected(reason)
    this.closeInOrder(reason, undefined)
  }

  #logForeign(protocol: ForeignProtocol): void {
    const { host, port } = this.remote
    this.#host.foreignProtocols.report(protocol, this.listenerName, `${host}:${port}`)
  }

  #hasRoom(): boolean {
    return (
      this.#order.length < this.#host.limits.connectionInFlightMax &&
      this.unsentBytes < this.#host.limits.connectionUnsentBytesMax
    )
  }

  get unsentBytes(): number {
    return this.#socket.unsentBytes + this.#sender.unsentBytes + this.#order.readyBytes
  }

  /**
   * Starts processing a request frame, or keeps it for later if it must wait. If `isTurn` is true, other
   * connections have just been served, so the request need not wait for them again.
   */
  #offer(frame: Frame, isTurn: boolean): void {
    const bytes = frame.bytes
    if (this.mayServe?.(bytes) === false)
      return this.isOpen ? this.intake.hold(frame) : frame.release()
    const apiKey =
      bytes.length < 2 ? -1 : (((bytes[0] as number) << 24) >> 16) | (bytes[1] as number)
    const authenticator = this.#authenticator
    const isLogin = authenticator !== undefined && authenticator.claims(apiKey)
    const rule = isLogin ? LOGIN_ORDER : this.#host.orderRule(apiKey)
    if (rule === undefined) {
      const reason = `API ${apiKey} is not served on listener ${this.listenerName}`
      this.warnRejected(reason, bytes)
      frame.release()
      this.closeInOrder(reason, undefined)
      return
    }
    if (!this.#gate.mayStart(apiKey, rule) || this.memory?.admit() === false) {
      this.intake.hold(frame)
      return
    }
    const turns = rule.comesInBursts ? this.#host.burstTurns : this.#host.turns
    if ((rule.comesInBursts || !isTurn) && !turns.hasTime()) {
      this.intake.hold(frame)
      this.intake.awaitTurn(turns)
      return
    }
    this.#hasKafkaRequest = true
    if (apiKey === SASL_HANDSHAKE_KEY && authenticator === undefined) this.#logForeign('SASL')
    this.#gate.requestStarted(apiKey, rule)
    this.intake.recordStart()
    if (isLogin) authenticator.take(frame, this.#order.push())
    else this.#host.admit(this, frame, this.#order.push())
  }

  /** Sends all ready responses at the head of the queue in one vectored write. */
  #flush(isAfterOthers: boolean = false): void {
    this.#isFlushDue = false
    if (this.#state === 'gone' || this.#sender.isBusy) return
    const slots = this.#order.takeReady()
    if (slots.length === 0) return
    if (isAfterOthers || slots.length > 1) {
      const nowMs = isAfterOthers ? this.intake.lastActiveMs : this.#host.clock.monotonicMs()
      for (const slot of slots) slot.sentFromMs = nowMs
    }
    const first = slots[0] as ResponseSlot
    const pieces = slots.length === 1 ? first.pieces : joinPieces(slots)
    if (pieces.length === 0) return this.#written(slots)
    this.#sender.send(pieces, () => this.#written(slots), this.memory?.sendsInSlices)
  }

  #written(slots: readonly ResponseSlot[]): void {
    this.intake.recordActivity()
    for (const slot of slots) {
      const onDone = slot.onDone
      slot.onDone = undefined
      if (onDone !== undefined) onDone()
    }
    this.#flush(true)
    if (this.#state === 'open') this.intake.pump()
    // No timeout applies after `#end`, so a peer that has stopped reading could keep the socket open forever.
    else if (this.#socket.unsentBytes === 0 && this.#isAllSent()) this.#end()
  }

  #onEnd(): void {
    if (this.#state === 'ending' || this.#state === 'gone') return
    this.#state = 'ending'
    this.intake.stop()
    this.#runCloseCallbacks()
    this.#flush()
    if (this.#state === 'ending' && this.#socket.unsentBytes === 0 && this.#isAllSent()) this.#end()
  }

  #isAllSent(): boolean {
    return this.#order.length === 0 && !this.#sender.isBusy
  }

  #end(): void {
    if (this.#state === 'gone') return
    // A connection in the `closing` state has received no FIN from the peer and might never get one, so destroy the
    // socket.
    if (this.#state === 'closing') this.#socket.destroy()
    else this.#socket.end()
    this.#gone()
  }

  #gone(): void {
    if (this.#state === 'gone') return
    this.#state = 'gone'
    this.intake.discard()
    this.#order.discard()
    this.#authenticator?.close()
    this.#runCloseCallbacks()
    this.#host.closed(this)
  }

  #runCloseCallbacks(): void {
    const callbacks = [...this.#closeCallbacks]
    this.#closeCallbacks.clear()
    for (const callback of callbacks) callback()
  }
}

/** `flatMap` takes ten times as long. */
function joinPieces(slots: readonly ResponseSlot[]): Piece[] {
  const pieces: Piece[] = []
  for (const slot of slots) for (const piece of slot.pieces) pieces.push(piece)
  return pieces
}
