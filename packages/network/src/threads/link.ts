import { assert, type Clock, cloneBytes, copyBytes, queueMicrotask } from '@samsa/base'
import { type Message, NO_PAYLOAD, PAYLOAD_BYTES_MAX, RingReader, RingWriter } from './ring.ts'

export interface LinkOptions {
  readonly clock: Pick<Clock, 'endOfTurn' | 'monotonicMs'>
  readonly outbound: SharedArrayBuffer
  readonly inbound: SharedArrayBuffer
  /** Calls the other thread's `Link.onWake`. */
  readonly wakePeer: () => void
  readonly handler: LinkHandler
  /**
   * How long a sleeping peer may be left asleep while this thread handles more events of its event loop turn. By default
   * it is woken after the current event.
   */
  readonly gatherMsMax?: number
}

export interface LinkHandler {
  onMessage(message: Message): void
  /** The outbound ring may have room again after `Link.reserve` failed. */
  onRoom?(): void
}

/**
 * One end of the message channel between the main thread and a network thread. Messages arrive in order. Waking a
 * thread costs far more than a message, so a reader that has just read checks again at the end of its event loop
 * turn, and is woken only if it then found nothing.
 */
export class Link {
  readonly #options: LinkOptions
  readonly #writer: RingWriter
  readonly #reader: RingReader
  /** Messages that did not fit into the ring, oldest first. The sockets' flow control bounds their size. */
  #backlog: Message[] = []
  #isWakeDue = false
  /** Until when messages are gathered for the wake at the end of this turn; −1 if there are none. */
  #gatherUntilMs = -1
  #isCheckDue = false
  #isClosed = false

  readonly #wakePeer = (): void => {
    this.#isWakeDue = false
    if (!this.#isClosed && this.#writer.takeReaderSleeps()) this.#options.wakePeer()
  }

  readonly #endGathering = (): void => {
    this.#gatherUntilMs = -1
    this.#wakePeer()
  }

  readonly #checkAgain = (): void => {
    this.#isCheckDue = false
    if (!this.#isClosed && !this.#reader.trySleep()) this.onWake()
  }

  /** Starts reading at the end of the current event loop turn. */
  constructor(options: LinkOptions) {
    this.#options = options
    this.#writer = new RingWriter(options.outbound)
    this.#reader = new RingReader(options.inbound)
    this.#scheduleCheck()
  }

  send(kind: number, socketId: number, first = 0, second = 0, third = 0): void {
    if (this.#isClosed) return
    if (this.reserve(0) !== undefined) this.commit(kind, socketId, first, second, third)
    else this.#backlog.push({ kind, socketId, first, second, third, payload: NO_PAYLOAD })
  }

  /** Sends a message with a copy of the payload. */
  sendBytes(kind: number, socketId: number, payload: Uint8Array): void {
    const into = this.reserve(payload.length)
    if (into === undefined) {
      const copy = cloneBytes(payload)
      this.#backlog.push({ kind, socketId, first: 0, second: 0, third: 0, payload: copy })
      return
    }
    copyBytes(payload, into, 0)
    this.commit(kind, socketId)
  }

  /**
   * Returns the memory for the next message's payload, which the caller must fill before it calls `commit`. Returns
   * undefined if the ring is full; `LinkHandler.onRoom` then follows.
   */
  reserve(payloadBytes: number): Uint8Array | undefined {
    assert(payloadBytes <= PAYLOAD_BYTES_MAX, 'a message between threads must fit into the ring')
    return this.#backlog.length > 0 ? undefined : this.#writer.reserve(payloadBytes)
  }

  commit(kind: number, socketId: number, first = 0, second = 0, third = 0): void {
    this.#writer.commit(kind, socketId, first, second, third)
    if (this.#isWakeDue || this.#gathers()) return
    this.#isWakeDue = true
    queueMicrotask(this.#wakePeer)
  }

  /** Handles the messages that have arrived, and sends those that had to wait for room. */
  onWake(): void {
    if (this.#isClosed) return
    const { handler, wakePeer } = this.#options
    this.#scheduleCheck()
    this.#sendBacklog()
    this.#reader.read(handler)
    if (this.#reader.takeWriterWaits()) wakePeer()
    handler.onRoom?.()
  }

  /** Stops reading. Call it when the other thread has ended. */
  close(): void {
    this.#isClosed = true
    this.#backlog = []
  }

  /** Returns true if the wake can wait for the end of this turn. */
  #gathers(): boolean {
    const { clock, gatherMsMax } = this.#options
    if (gatherMsMax === undefined) return false
    const nowMs = clock.monotonicMs()
    if (nowMs < this.#gatherUntilMs) return true
    const isFirst = this.#gatherUntilMs < 0
    this.#gatherUntilMs = nowMs + gatherMsMax
    if (isFirst) clock.endOfTurn(this.#endGathering)
    return isFirst
  }

  #scheduleCheck(): void {
    if (this.#isCheckDue) return
    this.#isCheckDue = true
    this.#options.clock.endOfTurn(this.#checkAgain)
  }

  #sendBacklog(): void {
    let sentCount = 0
    for (const { kind, socketId, first, second, third, payload } of this.#backlog) {
      const into = this.#writer.reserve(payload.length)
      if (into === undefined) break
      copyBytes(payload, into, 0)
      this.commit(kind, socketId, first, second, third)
      sentCount++
    }
    if (sentCount > 0) this.#backlog = this.#backlog.slice(sentCount)
  }
}
