import { queueMicrotask } from '@samsa/base'
import type { Address, Clock, Lease, Logger, NetError, Piece, Socket, TurnJob } from '@samsa/base'
import { type Authenticator, LOGIN_ORDER } from './authenticator.ts'
import { ANONYMOUS, type Principal } from './principal.ts'
import type { ConnectionInfo } from './connection-info.ts'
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
import type { RequestTurns } from './request-turns.ts'
import { ResponseOrder, type ResponseSlot } from './response-order.ts'

/** What a connection asks of the node it belongs to. */
export interface ConnectionHost {
  readonly clock: Clock
  readonly logger: Logger
  readonly memory: FrameMemory
  readonly limits: NetLimits
  readonly chunks: ChunkBuffers
  readonly turns: RequestTurns
  readonly foreignProtocols: ForeignProtocolLog
  readonly rejectedRequests: RejectedRequestLog
  /** Absent on a listener without SASL. */
  readonly authenticatorOf?:
    | ((connection: Connection, host: ConnectionHost) => Authenticator)
    | undefined
  /** How requests of this API follow one another; undefined: the API is not served here. */
  orderRule(apiKey: number): OrderRule | undefined
  /** Decodes and admits one frame; the slot is the place of its response. Owns the frame from here. */
  admit(connection: Connection, frame: Lease, slot: ResponseSlot): void
  closed(connection: Connection): void
}

/** About a full TLS record; plain reads bring up to 64 KiB. As a rule more has come behind such a read. */
const FULL_READ_BYTES = 16_000
/** Of a large request in one turn of the loop: 0.05 ms. */
const TURN_READ_BYTES_MAX = 131_072
/** More than producers send by default: what they send is dearest when it comes in small pieces. */
const LARGE_REQUEST_BYTES = 2_097_152

/**
 * One client connection: frames in, responses out in request order. It is read only while it has
 * fewer than `connectionInFlightMax` requests in flight, owes less than `connectionUnsentBytesMax`, and
 * none of its requests holds it back (`holdReading`), so a peer that does not read, or sends faster
 * than the disk writes, costs a bounded amount.
 *
 * | state   | means                                        | leaves by                           |
 * | ------- | -------------------------------------------- | ----------------------------------- |
 * | open    | frames are admitted                          | FIN → ending, reset → gone,         |
 * |         |                                              | what cannot be read → closing       |
 * | closing | nothing is read; what was asked before that  | all sent → gone                     |
 * |         | is answered                                  |                                     |
 * | ending  | no more frames; owed responses still go out  | all sent → gone                     |
 * | gone    | socket ended, memory given back              | –                                   |
 */
export class Connection implements ConnectionInfo, TurnJob {
  readonly id: number
  readonly listenerName: string
  principal: Principal
  softwareName: string
  softwareVersion: string
  readonly #host: ConnectionHost
  readonly #socket: Socket
  readonly #sender: PieceSender
  readonly #reader: FrameReader
  readonly #order: ResponseOrder
  readonly #gate: EffectGate
  #authenticator: Authenticator | undefined
  #state: 'open' | 'closing' | 'ending' | 'gone'
  /** A whole frame that may not start yet. */
  #heldFrame: Lease | undefined
  #heldSinceMs: number
  /** Of the request that was admitted last. */
  #arrivedMs: number
  #wasHeld: boolean
  /** What is read now came a while ago. */
  #isBehind: boolean
  /** Bytes that arrived after the connection stopped being read. */
  #stash: Uint8Array[]
  #holdsCount: number
  #awaitsHangUp: boolean
  #isThrottled: boolean
  /** The held frame, or what has not been read, waits for its turn among the connections. */
  #awaitsTurn: boolean
  #isPaused: boolean
  /** A request has come: it is a client of Kafka. */
  #hasAsked: boolean
  /** Of full reads in a row. */
  #fullReadBytes: number
  #isReading: boolean
  #isFlushDue: boolean
  #lastActiveMs: number
  #partialSinceMs: number
  readonly #closeCallbacks: Set<() => void>
  readonly #flushSoon: () => void

  constructor(id: number, listenerName: string, socket: Socket, host: ConnectionHost) {
    this.id = id
    this.listenerName = listenerName
    this.principal = ANONYMOUS
    this.softwareName = 'unknown'
    this.softwareVersion = 'unknown'
    this.#host = host
    this.#socket = socket
    this.#sender = new PieceSender(socket, host.chunks, {
      onSpanLost: (reason) => this.close(`records of an answer: ${reason}`),
      standsBack: (job) => this.#sendOn(job),
    })
    this.#reader = new FrameReader(host.memory, host.limits.frameBytesMax)
    this.#order = new ResponseOrder()
    this.#gate = new EffectGate()
    this.#authenticator = undefined
    this.#state = 'open'
    this.#heldFrame = undefined
    this.#heldSinceMs = -1
    this.#arrivedMs = -1
    this.#wasHeld = false
    this.#isBehind = false
    this.#stash = []
    this.#holdsCount = 0
    this.#awaitsHangUp = false
    this.#isThrottled = false
    this.#awaitsTurn = false
    this.#isPaused = false
    this.#hasAsked = false
    this.#fullReadBytes = 0
    this.#isReading = false
    this.#isFlushDue = false
    this.#lastActiveMs = host.clock.monotonicMs()
    this.#partialSinceMs = -1
    this.#closeCallbacks = new Set()
    this.#flushSoon = () => {
      this.#flush()
      this.#pump()
    }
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

  /** Monotonic time of the last byte read or written. */
  get lastActiveMs(): number {
    return this.#lastActiveMs
  }

  /** Monotonic time at which the request that is being admitted had come. */
  get arrivedMs(): number {
    return this.#arrivedMs
  }

  /** It could not be admitted when it came. */
  get wasHeld(): boolean {
    return this.#wasHeld
  }

  /** Monotonic time at which a frame began that is still incomplete; −1 without one. */
  get partialSinceMs(): number {
    return this.#partialSinceMs
  }

  onClose(callback: () => void): () => void {
    if (this.#state === 'ending' || this.#state === 'gone') callback()
    else this.#closeCallbacks.add(callback)
    return () => this.#closeCallbacks.delete(callback)
  }

  /** Between two frames, for those to come; `socket.request.max.bytes` holds in any case. */
  limitFrames(frameBytesMax: number, memory: FrameMemory = this.#host.memory): void {
    this.#reader.memory = memory
    this.#reader.frameBytesMax = Math.min(frameBytesMax, this.#host.limits.frameBytesMax)
  }

  start(): void {
    this.#authenticator = this.#host.authenticatorOf?.(this, this.#host)
    this.#socket.start({
      onData: (bytes) => this.#onData(bytes),
      onEnd: () => this.#onEnd(),
      onClose: (error) => this.#onClose(error),
    })
  }

  /** Ends the connection at once. */
  close(reason: string): void {
    if (this.#state === 'gone') return
    this.#logClosing(reason)
    this.#socket.destroy()
    this.#gone()
  }

  /**
   * Ends the connection without an answer to one request: Kafka's reply to what it cannot read. What was
   * asked before that is answered first. `slot` is that request's place, where it has got one.
   */
  closeInOrder(reason: string, slot: ResponseSlot | undefined): void {
    if (this.#state === 'gone') return
    if (slot !== undefined) this.#order.endBefore(slot)
    if (this.#isAllSent()) return this.close(reason)
    this.#logClosing(reason)
    if (this.#state === 'open') this.#state = 'closing'
    this.#stopReading()
    this.#flushLater()
  }

  /** Logs why a request ends the connection. `frame` is absent if the request was not read. */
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
    this.#pump()
  }

  /** What it has sent ahead may go on. */
  runTurn(): void {
    this.#awaitsTurn = false
    this.#pump(true)
  }

  /** No further request is taken, until `releaseReading` was called as often. */
  holdReading(): void {
    this.#holdsCount++
  }

  releaseReading(): void {
    this.#holdsCount--
    if (this.#holdsCount === 0) this.#pump()
  }

  /** While reading is held: the socket is read until bytes come, so that a peer that hangs up is noticed. */
  awaitHangUp(): void {
    this.#awaitsHangUp = true
    if (this.#state !== 'open' || !this.#isPaused || this.#stash.length > 0) return
    this.#isPaused = false
    this.#socket.resume()
  }

  get isThrottled(): boolean {
    return this.#isThrottled
  }

  /** No request is taken. The socket is read until bytes come, so that a peer that hangs up is noticed. */
  beginThrottle(): void {
    this.#isThrottled = true
  }

  /** The wait was not the peer's doing: its deadlines begin anew. */
  endThrottle(): void {
    this.#isThrottled = false
    this.#lastActiveMs = this.#host.clock.monotonicMs()
    this.#partialSinceMs = -1
    this.#pump()
  }

  /** The answer of a slot is known: `pieces` belong to the socket until `onDone`. */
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

  /** The slot's request gets no response. */
  skip(slot: ResponseSlot, apiKey: number, rule: OrderRule): void {
    if (this.#state === 'gone' || slot.state === 'dropped') return
    this.#order.silent(slot)
    this.#settled(apiKey, rule)
  }

  #settled(apiKey: number, rule: OrderRule): void {
    this.#gate.answered(apiKey, rule)
    this.#flushLater()
  }

  #flushLater(): void {
    // Inside a read all answers that are known by its end leave in one write, else by the end of what
    // is running now: one group of appends answers several requests.
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    if (!this.#isReading) queueMicrotask(this.#flushSoon)
  }

  #onData(bytes: Uint8Array): void {
    if (this.#state !== 'open') {
      // What comes behind something that could not be read is not looked at, nor does it keep this alive.
      if (this.#state === 'closing') this.#socket.pause()
      return
    }
    this.#lastActiveMs = this.#host.clock.monotonicMs()
    if (this.#stash.length > 0) {
      this.#stash.push(bytes.slice())
      return
    }
    const rest = this.#consume(bytes, true)
    if (rest < bytes.length && this.#state === 'open') this.#stash.push(bytes.slice(rest))
    this.#afterRead()
    // The system would go on reading for megabytes while more has come.
    const isFull = bytes.length >= FULL_READ_BYTES && this.#isReadingLarge
    this.#fullReadBytes = isFull ? this.#fullReadBytes + bytes.length : 0
    if (!isFull) return
    if (this.#fullReadBytes >= TURN_READ_BYTES_MAX || !this.#host.turns.hasTime()) this.#standBack()
  }

  get #isReadingLarge(): boolean {
    return this.#reader.hasPartialFrame && this.#reader.sizeBytes >= LARGE_REQUEST_BYTES
  }

  /** The next piece of a file leaves with the next turn, or where many are sent, with a later one. */
  #sendOn(job: TurnJob): void {
    const { clock, turns } = this.#host
    if (turns.hasTime()) clock.endOfTurn(() => job.runTurn())
    else turns.add(job)
  }

  /** It is read again once others have had their turn. */
  #standBack(): void {
    this.#fullReadBytes = 0
    if (this.#state !== 'open' || this.#isPaused || this.#awaitsTurn) return
    this.#awaitsTurn = true
    this.#host.turns.add(this)
    this.#pause()
  }

  /** Admits frames from `bytes` while the connection may go on; answers how far it came. */
  #consume(bytes: Uint8Array, isTurn: boolean): number {
    let at = 0
    let isFirst = isTurn
    this.#isReading = true
    while (at < bytes.length && this.#mayRead()) {
      const before = at
      at = this.#reader.read(bytes, at)
      if (this.#reader.fault !== undefined) {
        this.#refuseFrame()
        break
      }
      if (this.#reader.isComplete) {
        this.#offer(this.#reader.take(), isFirst)
        isFirst = false
      } else if (at < bytes.length && at === before) break
    }
    this.#isReading = false
    return at
  }

  #refuseFrame(): void {
    const fault = this.#reader.fault
    const foreign = this.#hasAsked ? undefined : this.#reader.foreignProtocol()
    if (foreign !== undefined) this.#tellForeign(foreign)
    const reason =
      fault?.kind === 'tooLarge'
        ? `frame of ${fault.sizeBytes} bytes, allowed are ${fault.sizeBytesMax}`
        : `frame size ${fault?.sizeBytes ?? 0}`
    if (foreign === undefined) this.warnRejected(reason)
    this.closeInOrder(reason, undefined)
  }

  #tellForeign(protocol: ForeignProtocol): void {
    const { host, port } = this.remote
    this.#host.foreignProtocols.met(protocol, this.listenerName, `${host}:${port}`)
  }

  #mayRead(): boolean {
    return !this.#isThrottled && this.#hasRoom()
  }

  #hasRoom(): boolean {
    return (
      this.#state === 'open' &&
      this.#heldFrame === undefined &&
      this.#holdsCount === 0 &&
      this.#order.length < this.#host.limits.connectionInFlightMax &&
      this.#unsentBytes() < this.#host.limits.connectionUnsentBytesMax
    )
  }

  #unsentBytes(): number {
    return this.#socket.unsentBytes + this.#sender.unsentBytes + this.#order.readyBytes
  }

  /** `isTurn`: it need not stand back for other connections. */
  #offer(frame: Lease, isTurn: boolean): void {
    const bytes = frame.bytes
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
    if (!this.#gate.mayStart(apiKey, rule)) {
      this.#hold(frame)
      return
    }
    if (!isTurn && !this.#host.turns.hasTime()) {
      this.#hold(frame)
      this.#awaitsTurn = true
      this.#host.turns.add(this)
      return
    }
    this.#hasAsked = true
    if (apiKey === SASL_HANDSHAKE_KEY && authenticator === undefined) this.#tellForeign('SASL')
    this.#gate.asked(apiKey, rule)
    this.#wasHeld = this.#isBehind || this.#heldSinceMs >= 0
    this.#arrivedMs = this.#heldSinceMs < 0 ? this.#lastActiveMs : this.#heldSinceMs
    this.#heldSinceMs = -1
    if (isLogin) authenticator.take(frame, this.#order.push())
    else this.#host.admit(this, frame, this.#order.push())
  }

  #hold(frame: Lease): void {
    this.#heldFrame = frame
    if (this.#heldSinceMs < 0) this.#heldSinceMs = this.#lastActiveMs
  }

  #afterRead(): void {
    if (this.#isFlushDue) this.#flush()
    if (this.#state !== 'open') return
    const isPartial = this.#reader.hasPartialFrame
    if (!isPartial) this.#partialSinceMs = -1
    else if (this.#partialSinceMs < 0) this.#partialSinceMs = this.#lastActiveMs
    if (this.#stash.length > 0 || !(this.#hasRoom() || this.#awaitsHangUp)) this.#pause()
  }

  #pause(): void {
    if (!this.#isPaused) {
      this.#isPaused = true
      this.#socket.pause()
    }
    // Stopped although it may read: only memory is lacking.
    if (this.#stash.length > 0 && this.#mayRead()) {
      this.#reader.memory.whenAvailable(this.#reader.sizeBytes, () => this.#pump())
    }
  }

  /** Goes on where it had to stop: the held frame, then what was stashed, then the socket. */
  #pump(isTurn: boolean = false): void {
    if (this.#state !== 'open' || this.#isReading || this.#awaitsTurn) return
    const held = this.#heldFrame
    if (held !== undefined && !this.#isThrottled) {
      this.#heldFrame = undefined
      this.#isReading = true
      this.#offer(held, isTurn)
      this.#isReading = false
    }
    while (this.#stash.length > 0 && this.#mayRead()) {
      this.#isBehind = true
      const bytes = this.#stash[0] as Uint8Array
      const at = this.#consume(bytes, false)
      if (at === bytes.length) this.#stash.shift()
      else {
        this.#stash[0] = bytes.subarray(at)
        break
      }
    }
    this.#isBehind = false
    this.#afterRead()
    if (this.#isPaused && this.#state === 'open' && this.#stash.length === 0 && this.#hasRoom()) {
      this.#isPaused = false
      this.#socket.resume()
    }
  }

  /** Sends every leading response that is known, as one vectored write. */
  #flush(isAfterOthers: boolean = false): void {
    this.#isFlushDue = false
    if (this.#state === 'gone' || this.#sender.isBusy) return
    const slots = this.#order.takeReady()
    if (slots.length === 0) return
    if (isAfterOthers || slots.length > 1) {
      const nowMs = isAfterOthers ? this.#lastActiveMs : this.#host.clock.monotonicMs()
      for (const slot of slots) slot.sentFromMs = nowMs
    }
    const first = slots[0] as ResponseSlot
    const pieces = slots.length === 1 ? first.pieces : slots.flatMap((slot) => slot.pieces)
    if (pieces.length > 0) this.#sender.send(pieces, () => this.#written(slots))
    else this.#written(slots)
  }

  #written(slots: readonly ResponseSlot[]): void {
    this.#lastActiveMs = this.#host.clock.monotonicMs()
    for (const slot of slots) {
      const onDone = slot.onDone
      slot.onDone = undefined
      if (onDone !== undefined) onDone()
    }
    this.#flush(true)
    if (this.#state === 'open') this.#pump()
    else if (this.#isAllSent()) this.#end()
  }

  #onEnd(): void {
    if (this.#state === 'ending' || this.#state === 'gone') return
    this.#state = 'ending'
    this.#runCloseCallbacks()
    this.#flush()
    if (this.#state === 'ending' && this.#socket.unsentBytes === 0 && this.#isAllSent()) this.#end()
  }

  #isAllSent(): boolean {
    return this.#order.length === 0 && !this.#sender.isBusy
  }

  #end(): void {
    if (this.#state === 'gone') return
    // A peer that has not said its last word might never do so.
    if (this.#state === 'closing') this.#socket.destroy()
    else this.#socket.end()
    this.#gone()
  }

  #onClose(_error: NetError | null): void {
    this.#gone()
  }

  #gone(): void {
    if (this.#state === 'gone') return
    this.#state = 'gone'
    this.#stopReading()
    this.#order.discard()
    this.#authenticator?.close()
    this.#runCloseCallbacks()
    this.#host.closed(this)
  }

  #stopReading(): void {
    this.#reader.discard()
    this.#partialSinceMs = -1
    this.#heldFrame?.release()
    this.#heldFrame = undefined
    this.#stash = []
  }

  #runCloseCallbacks(): void {
    const callbacks = [...this.#closeCallbacks]
    this.#closeCallbacks.clear()
    for (const callback of callbacks) callback()
  }
}
