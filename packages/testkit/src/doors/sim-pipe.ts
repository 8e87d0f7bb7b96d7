import type { NetError, NetFailure } from '@samsa/base'

import { Phase } from './event-queue.ts'
import type { Prng } from './prng.ts'
import type { SimMachine, SimProcess } from './sim-process.ts'
import type { SimWorld } from './sim-world.ts'

/** A TCP segment: data, or the FIN that ends the stream. */
export type TcpSegment = Uint8Array | 'fin'

/** The socket at one end of a simulated connection. */
export interface PipeEnd {
  readonly process: SimProcess
  readonly isConnected: boolean
  readonly isDestroyed: boolean
  /** Receives a TCP segment from the peer. */
  onSegment(segment: TcpSegment): void
  /** Completes a write once all its bytes have entered the TCP send window. */
  onWritten(sizeBytes: number, done: QueuedWrite['done']): void
  onEndSent(): void
  /** Fails the socket for an external reason, such as a connection reset or timeout. */
  onFailed(code: NetFailure, detail: string): void
}

/** The simulated network between the two hosts of a connection. */
export interface Wire {
  readonly random: Prng
  reaches(from: SimMachine, to: SimMachine): boolean
  latencyUs(from: SimMachine, to: SimMachine): number
  /** Sends a TCP reset from a host to the other end of the connection. */
  sendReset(from: SimMachine, to: PipeEnd): void
}

interface QueuedWrite {
  readonly pieces: readonly Uint8Array[]
  readonly sizeBytes: number
  readonly done: (error: NetError | null) => void
  piece: number
  offset: number
}

const RETRY_US = 1_000_000

/**
 * One direction of a simulated connection. Bytes are copied once the window has room for them, and only then does
 * the write complete. Window space is freed when the reader has consumed the bytes and its acknowledgement has
 * arrived. Data may be split at any point, but is never reordered.
 *
 * While the path is blocked or the reader's host is down, segments are held and retransmitted until the path works
 * again or the sender times out.
 */
export class Pipe {
  readonly sender: PipeEnd
  readonly receiver: PipeEnd
  /** Whether all traffic on this connection is silently dropped. */
  isSilent = false
  readonly #wire: Wire
  readonly #simulation: SimWorld
  readonly #random: Prng
  readonly #windowBytes: number
  readonly #tinyChance: number
  readonly #queue: QueuedWrite[] = []
  /** Number of bytes in flight or not yet consumed by the receiver. */
  #windowUsedBytes = 0
  #lastArrivalUs = 0
  #isPumpScheduled = false
  #isFinWanted = false
  #isFinSent = false
  /** Undelivered segments that wait for retransmission, in order. */
  #held: TcpSegment[] = []
  #heldAckBytes = 0
  #stallsSinceUs = Infinity
  #isRetryScheduled = false

  constructor(wire: Wire, simulation: SimWorld, sender: PipeEnd, receiver: PipeEnd) {
    this.sender = sender
    this.receiver = receiver
    this.#wire = wire
    this.#simulation = simulation
    this.#random = wire.random
    const { low, high } = simulation.settings.windowBytes
    this.#windowBytes = this.#random.between(low, high)
    this.#tinyChance = simulation.settings.tinyDeliveryChance * 2 * this.#random.fraction()
  }

  get isFinSent(): boolean {
    return this.#isFinSent
  }

  get isEnding(): boolean {
    return this.#isFinWanted
  }

  write(pieces: readonly Uint8Array[], sizeBytes: number, done: QueuedWrite['done']): void {
    this.#queue.push({ pieces, sizeBytes, done, piece: 0, offset: 0 })
    this.schedulePump()
  }

  end(): void {
    this.#isFinWanted = true
    this.schedulePump()
  }

  schedulePump(): void {
    if (this.#isPumpScheduled || !this.sender.isConnected) return
    this.#isPumpScheduled = true
    this.#simulation.schedule(this.#random.integer(20), Phase.io, this.sender.process, () => {
      this.#isPumpScheduled = false
      this.#pump()
    })
  }

  /** Removes and returns the socket writes that have not completed. The caller must invoke their callbacks. */
  takeQueued(): readonly Pick<QueuedWrite, 'sizeBytes' | 'done'>[] {
    return this.#queue.splice(0)
  }

  /** Closes the sending side. Data already in the send window is still delivered, followed by a FIN. */
  closeAfterWindow(): void {
    if (this.#isFinSent) return
    this.#isFinSent = true
    this.#transmit('fin')
  }

  /** Resets the connection, because the sender closed its socket with unread data. */
  reset(): void {
    this.#wire.sendReset(this.sender.process.host, this.receiver)
  }

  /** Sends the acknowledgement for bytes that the reader has consumed. */
  acknowledge(bytes: number): void {
    const latencyUs = this.#wire.latencyUs(this.receiver.process.host, this.sender.process.host)
    this.#simulation.schedule(latencyUs, Phase.io, undefined, () => this.#onAcknowledged(bytes))
  }

  /** Retransmits undelivered TCP segments. Runs every second, and whenever network reachability changes. */
  retry(): void {
    const sinceUs = this.#stallsSinceUs
    const held = this.#held
    const ackBytes = this.#heldAckBytes
    this.#stallsSinceUs = Infinity
    this.#held = []
    this.#heldAckBytes = 0
    for (const segment of held) this.#arrive(segment)
    if (ackBytes > 0) this.#onAcknowledged(ackBytes)
    if (this.#stallsSinceUs < Infinity) this.#stallsSinceUs = sinceUs
    if (held.length === 0) this.#probeWindow()
  }

  /**
   * A sender with a full window sends no new data that could trigger a reset. TCP keeps probing, so the sender still
   * learns that the receiving socket is gone, even if the first reset was lost.
   */
  #probeWindow(): void {
    const { receiver, sender } = this
    if (this.#windowUsedBytes < this.#windowBytes || !receiver.isDestroyed) return
    if (this.isSilent || !this.#wire.reaches(sender.process.host, receiver.process.host)) return
    this.#wire.sendReset(receiver.process.host, sender)
  }

  #pump(): void {
    const finished: QueuedWrite[] = []
    for (let write = this.#queue[0]; write !== undefined; write = this.#queue[0]) {
      this.#copy(write)
      if (write.piece < write.pieces.length) break
      this.#queue.shift()
      finished.push(write)
    }
    const isDrained = this.#queue.length === 0
    for (const { sizeBytes, done } of finished) this.sender.onWritten(sizeBytes, done)
    if (this.#isFinWanted && isDrained && !this.#isFinSent && !this.sender.isDestroyed) {
      this.#isFinSent = true
      this.#transmit('fin')
      this.sender.onEndSent()
    }
  }

  #copy(write: QueuedWrite): void {
    for (;;) {
      const piece = write.pieces[write.piece]
      if (piece === undefined) return
      const room = this.#windowBytes - this.#windowUsedBytes
      const count = Math.min(room, piece.length - write.offset)
      if (count === 0 && piece.length > 0) return
      if (count > 0) this.#send(new Uint8Array(piece.subarray(write.offset, write.offset + count)))
      write.offset += count
      if (write.offset < piece.length) return
      write.piece++
      write.offset = 0
    }
  }

  #send(bytes: Uint8Array): void {
    this.#windowUsedBytes += bytes.length
    const { deliveryBytesMax } = this.#simulation.settings
    let start = 0
    while (start < bytes.length) {
      const left = bytes.length - start
      const isTiny = this.#random.chance(this.#tinyChance)
      const isCut = !isTiny && left > 1 && this.#random.chance(0.25)
      let count = Math.min(left, deliveryBytesMax)
      if (isTiny) count = Math.min(count, this.#random.between(1, this.#random.between(1, 16)))
      else if (isCut) count = this.#random.between(1, count)
      this.#transmit(bytes.subarray(start, start + count))
      start += count
    }
  }

  #transmit(segment: TcpSegment): void {
    const latencyUs = this.#wire.latencyUs(this.sender.process.host, this.receiver.process.host)
    const atUs = Math.max(this.#lastArrivalUs, this.#simulation.nowUs + latencyUs)
    this.#lastArrivalUs = atUs
    const delayUs = atUs - this.#simulation.nowUs
    this.#simulation.schedule(delayUs, Phase.io, undefined, () => this.#arrive(segment))
  }

  #arrive(segment: TcpSegment): void {
    const { receiver, sender } = this
    if (
      this.#held.length > 0 ||
      this.isSilent ||
      !this.#wire.reaches(sender.process.host, receiver.process.host)
    ) {
      this.#held.push(segment)
      this.#stall()
      return
    }
    if (receiver.isDestroyed || !receiver.process.isAlive) {
      // The receiving socket no longer exists, so its host responds with a reset.
      if (segment !== 'fin') this.#wire.sendReset(receiver.process.host, sender)
      return
    }
    receiver.onSegment(segment)
  }

  #onAcknowledged(bytes: number): void {
    const { receiver, sender } = this
    if (this.isSilent || !this.#wire.reaches(receiver.process.host, sender.process.host)) {
      this.#heldAckBytes += bytes
      this.#stall()
      return
    }
    this.#windowUsedBytes -= bytes
    if (this.#queue.length > 0 || this.#isFinWanted) this.schedulePump()
  }

  /** Starts retransmitting once per simulated second. The connection fails if the retransmit timeout passes. */
  #stall(): void {
    this.#stallsSinceUs = Math.min(this.#stallsSinceUs, this.#simulation.nowUs)
    if (this.#isRetryScheduled) return
    this.#isRetryScheduled = true
    this.#simulation.schedule(RETRY_US, Phase.io, undefined, () => {
      this.#isRetryScheduled = false
      this.#retryOrGiveUp()
    })
  }

  #retryOrGiveUp(): void {
    if (this.#stallsSinceUs === Infinity) return
    const stalledMs = (this.#simulation.nowUs - this.#stallsSinceUs) / 1000
    if (stalledMs <= this.#simulation.settings.retransmitTimeoutMs) {
      this.retry()
      return
    }
    this.#held = []
    this.#heldAckBytes = 0
    this.#stallsSinceUs = Infinity
    this.sender.onFailed('NET_TIMED_OUT', 'retransmission timed out')
  }
}
