import { BrokerError } from '../errors.ts'
import type { FileDescriptor } from './disk.ts'
import type { TlsSettings } from './tls.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

/** `host:port`, with brackets around what has colons of its own. */
export function addressText({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

export interface ListenOptions extends Address {
  /** Connections that the system completes before they are accepted (`socket.listen.backlog.size`). */
  readonly backlog: number
  /**
   * What the system holds of a connection that is not sent yet, once it sends files there
   * (`socket.send.buffer.bytes`). Absent or −1 leaves it to the system.
   */
  readonly sendBufferBytes?: number
}

/**
 * One TCP connection, byte stream semantics: what arrives is cut anywhere. No handler is ever called
 * from inside a method of the same socket.
 */
export interface Socket {
  readonly local: Address
  readonly remote: Address
  /** Bytes handed to `write` whose `done` has not been called yet. */
  readonly unsentBytes: number
  /** Hands over the handlers; data flows from then on. Called exactly once, right after accept/connect. */
  start(handlers: SocketHandlers): void
  /**
   * Queues the pieces behind earlier writes, as one vectored write where possible. The pieces belong
   * to the socket until `done`: nobody may change or reuse them before. `done` gets the error when
   * the connection ended first.
   */
  write(pieces: readonly Uint8Array[], done: (error: NetError | null) => void): void
  /**
   * Has the system send bytes of an open file, with no copy of them in this process; how many it took
   * at once. 0 when it took none: something is queued, the connection is full or over, or the system
   * does not do this. Then they are to be read and written; `done` says when it is worth another try.
   */
  sendFile(file: FileDescriptor, position: number, sizeBytes: number): number
  /** Stops reading (TCP back pressure reaches the peer); `resume` goes on. Both idempotent. */
  pause(): void
  resume(): void
  /** Sends what is queued, then FIN. */
  end(): void
  /** Drops everything at once; the peer may see RST. `onClose` follows, asynchronously. */
  destroy(): void
}

export interface SocketHandlers {
  /** For `connect`: the connection stands. Never called for accepted sockets. */
  onConnect?(): void
  /** Bytes are valid only during the call: the door reuses its buffer. */
  onData(bytes: Uint8Array): void
  /** The peer sent FIN. */
  onEnd(): void
  /** Last call for this socket; `error` is null for an orderly end. */
  onClose(error: NetError | null): void
}

export interface Listener {
  /** With the real port where 0 was asked for. */
  readonly address: Address
  /** Stops accepting; open connections live on. */
  close(): Promise<void>
}

/** Why an accepted connection was not secured. */
export type HandshakeFailure =
  /** The peer hung up before a hello, as health checks do. */
  | { readonly kind: 'silent' }
  /** It speaks something else. */
  | { readonly kind: 'plainText' | 'http' }
  /** `reason` holds nothing that the peer has chosen. */
  | { readonly kind: 'failed'; readonly reason: string }

/** The last call is `onSecured` or `onFailed`. None comes from inside `accept`, or after `abort`. */
export interface HandshakeHandlers {
  /** The client's hello has come. The handshake waits for `answer`, which must not be called from here. */
  onHello(): void
  /** The socket has to be started at once. `certificate` is the client's, verified, as DER. */
  onSecured(socket: Socket, certificate: Uint8Array | undefined): void
  /** The connection is closed. */
  onFailed(failure: HandshakeFailure): void
}

/** A server's side of a handshake under way. It has no deadline of its own. */
export interface TlsHandshake {
  /** Does the costly part before it returns: key exchange and signature. Once, after `onHello`. */
  answer(): void
  /** Closes the connection, unless the handshake is over. */
  abort(): void
}

/** What a server needs for TLS. */
export interface TlsServing {
  /** Takes over an accepted socket that was not started. The settings have passed `check`. */
  accept(socket: Socket, settings: TlsSettings, handlers: HandshakeHandlers): TlsHandshake
  /**
   * Rejects with `NET_TLS` where the settings cannot be used, or where `client` fails a handshake in memory
   * with a server that has them. Host names are not checked.
   */
  check(settings: TlsSettings, client?: TlsSettings): Promise<void>
}

export interface Net {
  /** Rejects with `NetError` (`NET_ADDRESS_IN_USE`, …). */
  listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener>
  /** Returns at once; `onConnect` or `onClose` tells how it went, with `tls` after the handshake. */
  connect(to: Address, tls?: TlsSettings): Socket
  /** Absent where the door serves no TLS. */
  tls?(): TlsServing
  /** The name of this machine; absent where the door has none. */
  hostName?(): string
}

export type NetFailure =
  | 'NET_ADDRESS_IN_USE'
  | 'NET_ADDRESS_NOT_AVAILABLE'
  | 'NET_REFUSED'
  | 'NET_RESET'
  | 'NET_TIMED_OUT'
  | 'NET_CLOSED'
  | 'NET_UNREACHABLE'
  | 'NET_PERMISSION'
  | 'NET_TLS'
  | 'NET_IO'

export class NetError extends BrokerError {
  override readonly name = 'NetError'
  readonly code: NetFailure

  constructor(code: NetFailure, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
