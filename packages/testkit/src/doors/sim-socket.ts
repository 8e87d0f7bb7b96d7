import {
  type Address,
  assert,
  NetError,
  type NetFailure,
  type Socket,
  type SocketHandlers,
} from '@samsa/base'

import { Phase } from './event-queue.ts'
import type { Pipe, PipeEnd, TcpSegment } from './sim-pipe.ts'
import type { SimProcess } from './sim-process.ts'
import { checksumOf, checksumOfPieces } from './trace.ts'

type WriteDone = (error: NetError | null) => void

/**
 * One end of a simulated connection.
 *
 * | state | `isConnected` | ends with |
 * | --- | --- | --- |
 * | connecting | no | accept, refusal, timeout or destroy |
 * | open | yes | FIN in both directions, reset, timeout or destroy |
 * | destroyed | – | `onClose`, in a separate event |
 */
export class SimSocket implements Socket, PipeEnd {
  /** The simulated process or network thread that serves the socket. */
  process: SimProcess
  readonly local: Address
  readonly remote: Address
  isConnected = false
  isDestroyed = false
  /** The connection's two one-way pipes. The simulated network sets them once both sockets exist. */
  outbound: Pipe | undefined = undefined
  inbound: Pipe | undefined = undefined
  #scratch: Uint8Array
  readonly #onGone: () => void
  readonly #early: { pieces: readonly Uint8Array[]; sizeBytes: number; done: WriteDone }[] = []
  #handlers: SocketHandlers | undefined = undefined
  #unsentBytes = 0
  #isPaused = false
  #isDeliveryScheduled = false
  #isEndSeen = false
  #isEndWanted = false
  #received: TcpSegment[] = []
  /** Set if the socket closed before it was started. A real socket notices that only once it reads. */
  #missedClose: { readonly error: NetError | null } | undefined = undefined

  /**
   * All sockets of a simulated process share one read buffer (`scratch`). The cleanup callback (`onGone`) runs just
   * before the socket's close handler.
   */
  constructor(
    process: SimProcess,
    local: Address,
    remote: Address,
    scratch: Uint8Array,
    onGone: () => void,
  ) {
    this.process = process
    this.local = local
    this.remote = remote
    this.#scratch = scratch
    this.#onGone = onGone
  }

  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** Whether received data is waiting for the reader. */
  get hasUnread(): boolean {
    return this.#received.some((segment) => segment !== 'fin')
  }

  start(handlers: SocketHandlers): void {
    assert(this.#handlers === undefined, 'a socket must be started only once')
    this.#handlers = handlers
    this.#scheduleDelivery()
    const missed = this.#missedClose
    if (missed === undefined) return
    this.process.simulation.schedule(0, Phase.io, this.process, () =>
      handlers.onClose(missed.error),
    )
  }

  /** Lets a network thread serve the socket, with that thread's read buffer. */
  moveTo(thread: SimProcess, scratch: Uint8Array): void {
    assert(this.#handlers === undefined, 'a started socket cannot move to another thread')
    this.process = thread
    this.#scratch = scratch
  }

  write(pieces: readonly Uint8Array[], done: WriteDone): void {
    let sizeBytes = 0
    for (const piece of pieces) sizeBytes += piece.length
    this.#unsentBytes += sizeBytes
    this.process.record('net.write', checksumOfPieces(pieces))
    if (this.isDestroyed || this.#isEndWanted) this.#failWriteLater(sizeBytes, done, 'NET_CLOSED')
    else if (!this.isConnected) this.#early.push({ pieces, sizeBytes, done })
    else this.outbound?.write(pieces, sizeBytes, done)
  }

  /** The simulation has no sendfile: always returns 0, so the caller falls back to ordinary writes. */
  sendFile(): number {
    return 0
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#scheduleDelivery()
  }

  end(): void {
    if (this.#isEndWanted || this.isDestroyed) return
    this.#isEndWanted = true
    this.process.record('net.end', this.local.port)
    if (this.isConnected) this.outbound?.end()
  }

  destroy(): void {
    if (this.isDestroyed) return
    this.process.record('net.destroy', this.local.port)
    this.#notifyPeerOfClose()
    this.#close('NET_CLOSED', null)
  }

  /**
   * Marks the socket as connected and sends the writes queued so far. Both directions of the simulated connection
   * (`outbound` and `inbound`) must already be set.
   */
  onConnected(): void {
    this.isConnected = true
    for (const { pieces, sizeBytes, done } of this.#early.splice(0)) {
      this.outbound?.write(pieces, sizeBytes, done)
    }
    if (this.#isEndWanted) this.outbound?.end()
    this.process.record('net.connected', this.local.port)
    this.#handlers?.onConnect?.()
  }

  onSegment(segment: TcpSegment): void {
    this.#received.push(segment)
    if (!this.#isReady()) return
    if (this.process.frozenUntilUs > this.process.simulation.nowUs) this.#scheduleDelivery()
    else this.#deliver()
  }

  onWritten(sizeBytes: number, done: WriteDone): void {
    this.#unsentBytes -= sizeBytes
    done(null)
  }

  onEndSent(): void {
    this.#closeIfBothEnded()
  }

  /** Fails the connection after a reset or timeout. Queued writes are lost. */
  onFailed(code: NetFailure, detail: string): void {
    if (this.isDestroyed || !this.process.isAlive) return
    this.isDestroyed = true
    const { host, port } = this.remote
    this.#close(code, new NetError(code, `connection with ${host}:${port}: ${detail}`))
  }

  /** Closes the socket as the OS does when its process dies. After a power failure the peer is not notified. */
  abandon(isPowerCut: boolean): void {
    if (this.isDestroyed) return
    if (isPowerCut) this.isDestroyed = true
    else this.#notifyPeerOfClose()
  }

  /**
   * Notifies the peer that the socket closed: with a reset if unread data remains, otherwise with a FIN after the
   * data in flight.
   */
  #notifyPeerOfClose(): void {
    this.isDestroyed = true
    if (!this.isConnected || this.outbound === undefined) return
    if (this.hasUnread) this.outbound.reset()
    else this.outbound.closeAfterWindow()
  }

  #isReady(): boolean {
    return this.#handlers !== undefined && !this.#isPaused && !this.isDestroyed
  }

  #scheduleDelivery(): void {
    if (this.#isDeliveryScheduled || this.#received.length === 0 || !this.#isReady()) return
    this.#isDeliveryScheduled = true
    this.process.simulation.schedule(0, Phase.io, this.process, () => {
      this.#isDeliveryScheduled = false
      if (this.#isReady()) this.#deliver()
    })
  }

  /** Passes as much received data as fits in the read buffer to a single `onData` call. */
  #deliver(): void {
    let count = 0
    for (
      let next = this.#received[0];
      next !== undefined && next !== 'fin';
      next = this.#received[0]
    ) {
      if (count + next.length > this.#scratch.length) break
      this.#scratch.set(next, count)
      count += next.length
      this.#received.shift()
    }
    if (count > 0) this.#deliverData(count)
    else if (this.#received[0] === 'fin') this.#deliverEnd()
    this.#scheduleDelivery()
  }

  #deliverData(count: number): void {
    const bytes = this.#scratch.subarray(0, count)
    this.process.record('net.data', checksumOf(bytes))
    this.inbound?.acknowledge(count)
    try {
      this.#handlers?.onData(bytes)
    } finally {
      // The received bytes are valid only during `onData`. Overwrite them to expose handlers that keep a reference.
      bytes.fill(0xdb)
    }
  }

  #deliverEnd(): void {
    this.#received.shift()
    this.#isEndSeen = true
    this.process.record('net.onEnd', this.local.port)
    this.#handlers?.onEnd()
    this.#closeIfBothEnded()
  }

  #closeIfBothEnded(): void {
    if (this.isDestroyed || !this.#isEndSeen || this.outbound?.isFinSent !== true) return
    this.isDestroyed = true
    this.#close('NET_CLOSED', null)
  }

  /** Fails the socket's queued writes and then calls its close handler, in a separate simulation event. */
  #close(code: NetFailure, error: NetError | null): void {
    this.#received = []
    const queued = [...this.#early.splice(0), ...(this.outbound?.takeQueued() ?? [])]
    this.process.simulation.schedule(0, Phase.io, this.process, () => {
      for (const { sizeBytes, done } of queued) this.#failWrite(sizeBytes, done, code)
      this.process.record('net.onClose', this.local.port)
      this.#onGone()
      if (this.#handlers === undefined) this.#missedClose = { error }
      else this.#handlers.onClose(error)
    })
  }

  #failWriteLater(sizeBytes: number, done: WriteDone, code: NetFailure): void {
    this.process.simulation.schedule(0, Phase.io, this.process, () => {
      this.#failWrite(sizeBytes, done, code)
    })
  }

  #failWrite(sizeBytes: number, done: WriteDone, code: NetFailure): void {
    this.#unsentBytes -= sizeBytes
    done(
      new NetError(
        code,
        `connection with ${this.remote.host}:${this.remote.port}: the socket is closed`,
      ),
    )
  }
}
