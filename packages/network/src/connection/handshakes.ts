import { addressText, LogThrottle } from '@samsa/base'
import type { Address, Clock, HandshakeFailure, Logger, Socket, Timer } from '@samsa/base'
import type { TlsHandshake, TlsServing } from '@samsa/base'
import type { ForeignProtocolLog } from './foreign-protocol.ts'
import { HandshakePace } from './handshake-pace.ts'
import type { ListenerTls } from './listener-definition.ts'
import { ANONYMOUS, type Principal } from './principal.ts'

export const HANDSHAKE_MS_MAX = 10_000
/** Hellos that wait for their answer; further connections are closed. */
export const QUEUED_MAX = 1024
/** Handshakes that wait for their client; the one that has waited longest makes room for the next. */
export const AWAITED_MAX = 2048

/**
 * Behind a longer wait the newest hello is answered first. In order, a lasting storm would have every answer go
 * to a client that is about to give up.
 */
const IN_ORDER_MS_MAX = 4000
const LOG_INTERVAL_MS = 60_000
const tooMany: HandshakeFailure = {
  kind: 'failed',
  reason: 'too many other handshakes wait for their turn (samsa.ssl.handshake.time.percent)',
}
const late: HandshakeFailure = {
  kind: 'failed',
  reason: `it was not complete within ${HANDSHAKE_MS_MAX} ms`,
}
const stalled: HandshakeFailure = {
  kind: 'failed',
  reason: `the peer has been silent for longer than ${AWAITED_MAX} others`,
}
const unmapped: HandshakeFailure = {
  kind: 'failed',
  reason: "no rule of ssl.principal.mapping.rules matches the subject of the peer's certificate",
}

export interface HandshakesOptions {
  readonly door: Pick<TlsServing, 'accept'>
  readonly clock: Clock
  readonly logger: Pick<Logger, 'log'>
  readonly foreignProtocols: ForeignProtocolLog
  readonly listenerName: string
  readonly tls: ListenerTls
  /** Monotonic time of the node's latest request. */
  readonly lastRequestMs: () => number
  /** One of these two follows each `begin`. */
  readonly onSecured: (socket: Socket, principal: Principal) => void
  readonly onClosed: (remote: Address, hasFailed: boolean) => void
}

interface Pending {
  readonly remote: Address
  readonly beganMs: number
  readonly handshake: TlsHandshake
  readonly deadline: Timer
}

/**
 * The TLS handshakes of one listener. Each waits for its client's hello, then in a queue for its turn, then for
 * the client again. Only the queue costs time, so silent clients delay no others. Listeners share neither
 * bounds nor time: a storm on one does not keep brokers out of another.
 */
export class Handshakes {
  readonly #options: HandshakesOptions
  /** Both with the longest wait first. */
  readonly #awaited: Set<Pending>
  readonly #queued: Pending[]
  readonly #pace: HandshakePace
  readonly #throttle: LogThrottle

  constructor(options: HandshakesOptions) {
    const { clock, lastRequestMs, tls } = options
    const answerNext = (): boolean => this.#answerNext()
    this.#options = options
    this.#awaited = new Set()
    this.#queued = []
    this.#pace = new HandshakePace({ clock, share: tls.handshakeShare, lastRequestMs, answerNext })
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  begin(socket: Socket): void {
    const { clock, door, tls } = this.#options
    const { remote } = socket
    // Closing costs least before the hello is read.
    if (this.#queued.length >= Math.min(QUEUED_MAX, this.#pace.capacity())) {
      socket.destroy()
      return this.#report(remote, tooMany)
    }
    const pending: Pending = {
      remote,
      beganMs: clock.monotonicMs(),
      deadline: clock.setTimer(HANDSHAKE_MS_MAX, () => this.#fail(pending, late)),
      handshake: door.accept(socket, tls.settings(), {
        onHello: () => this.#enqueue(pending),
        onSecured: (secured, certificate) => this.#secured(pending, secured, certificate),
        onFailed: (failure) => this.#fail(pending, failure),
      }),
    }
    this.#await(pending)
  }

  close(): void {
    this.#pace.close()
    for (const pending of [...this.#awaited, ...this.#queued])
      this.#fail(pending, { kind: 'silent' })
  }

  #await(pending: Pending): void {
    this.#awaited.add(pending)
    if (this.#awaited.size <= AWAITED_MAX) return
    const [longest] = this.#awaited
    this.#fail(longest!, stalled)
  }

  #enqueue(pending: Pending): void {
    if (this.#queued.length >= QUEUED_MAX) return this.#fail(pending, tooMany)
    this.#awaited.delete(pending)
    this.#queued.push(pending)
    this.#pace.wake()
  }

  #answerNext(): boolean {
    const [first] = this.#queued
    if (first === undefined) return false
    const isBehind = this.#options.clock.monotonicMs() - first.beganMs > IN_ORDER_MS_MAX
    const next = isBehind ? this.#queued.pop()! : this.#queued.shift()!
    this.#await(next)
    next.handshake.answer()
    return true
  }

  #secured(pending: Pending, socket: Socket, certificate: Uint8Array | undefined): void {
    const { onSecured, tls } = this.#options
    this.#forget(pending)
    const principal = certificate === undefined ? ANONYMOUS : tls.principalOf(certificate)
    if (principal !== undefined) return onSecured(socket, principal)
    socket.destroy()
    this.#report(pending.remote, unmapped)
  }

  #fail(pending: Pending, failure: HandshakeFailure): void {
    this.#forget(pending)
    pending.handshake.abort()
    this.#report(pending.remote, failure)
  }

  #forget(pending: Pending): void {
    pending.deadline.cancel()
    this.#awaited.delete(pending)
    const index = this.#queued.indexOf(pending)
    if (index >= 0) this.#queued.splice(index, 1)
  }

  #report(remote: Address, failure: HandshakeFailure): void {
    const { foreignProtocols, listenerName: listener, logger, onClosed } = this.#options
    const client = addressText(remote)
    if (failure.kind === 'plainText') foreignProtocols.met('PLAINTEXT', listener, client)
    else if (failure.kind === 'http') foreignProtocols.met('HTTP', listener, client)
    else if (failure.kind === 'failed' && this.#throttle.take(failure.reason)) {
      logger.log('info', 'TLS handshake failed', { listener, client, reason: failure.reason })
    }
    onClosed(remote, failure.kind !== 'silent')
  }
}
