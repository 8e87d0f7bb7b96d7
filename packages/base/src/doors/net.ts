import { BrokerError } from '../errors.ts'
import type { Lease } from '../memory.ts'
import type { FileDescriptor } from './disk.ts'
import type { TlsSettings } from './tls.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

/** Formats an address as `host:port`, with brackets around an IPv6 host. */
export function addressText({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

/** Whether a listener with this host accepts connections on all interfaces. */
export function isWildcardHost(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::'
}

export function isLoopbackHost(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/i.test(host)
}

export interface ListenOptions extends Address {
  /** Length of the kernel's queue of connections not yet accepted (`socket.listen.backlog.size`). */
  readonly backlog: number
  /**
   * Socket send buffer size (`socket.send.buffer.bytes`), applied on a connection's first `sendFile`. Absent or −1
   * keeps the operating system's default.
   */
  readonly sendBufferBytes?: number
  /** Limit on the bytes that the kernel holds for a connection without having sent them, from its first large send. */
  readonly kernelUnsentBytesMax?: number
  /** Limit on the memory that the TLS connections of one thread keep for writes of more than one record. */
  readonly tlsWriteBytesMax?: number
  /** Whether the caller limits the listener's connections, which then do not count against a limit of the `Net`. */
  readonly hasOwnLimit?: boolean
}

/**
 * A TCP connection. It is a byte stream, so incoming data may be split at any point. A handler is never called
 * synchronously from a method of the same socket.
 */
export interface Socket {
  readonly local: Address
  readonly remote: Address
  /** Number of bytes in writes that have not completed yet. */
  readonly unsentBytes: number
  /** Sets the handlers and starts reading. Must be called exactly once, right after accept or connect. */
  start(handlers: SocketHandlers): void
  /**
   * Queues the buffers after earlier writes, as one vectored write if possible. The caller must not modify or reuse
   * them until `done` is called. `done` receives an error if the connection closed first.
   */
  write(pieces: readonly Uint8Array[], done: (error: NetError | null) => void): void
  /**
   * Sends bytes of an open file with zero copy, and returns how many the kernel accepted. Returns 0 if writes are
   * queued, the send buffer is full, the connection is closed, or the platform lacks sendfile. The caller must then
   * read the bytes and `write` them, and may retry zero copy once that write completes.
   */
  sendFile(file: FileDescriptor, position: number, sizeBytes: number): number
  /**
   * Tries to let the socket encrypt `LARGE_TLS_WRITE_BYTES` at once, until it closes. That costs less CPU and more
   * memory, so it succeeds only for a few sockets whose peers have read megabytes. Only sockets that encrypt in this
   * thread have this method, and their `sendFile` never sends anything.
   */
  reserveLargeWrites?(): boolean
  /**
   * Queues a byte range of an open file after earlier writes. Only sockets that a network thread serves have this
   * method. The file must stay open until `done` is called. `unreadableAt` is the position in the range at which a
   * read failed, which also closes the connection; otherwise it is −1, even if the connection closed first.
   */
  writeFile?(range: FileRange, done: (unreadableAt: number) => void): void
  /**
   * Lets the socket deliver frames that match the rule through `onFrame` instead of `onData`; undefined turns that
   * off. Only sockets that a network thread serves have this method. Any frame may still arrive through `onData`,
   * and frames that the thread has already read follow the previous rule.
   */
  assembleFrames?(rule: FrameRule | undefined): void
  /** Stops reading until `resume`, so TCP backpressure reaches the peer. Both calls are idempotent. */
  pause(): void
  resume(): void
  /** Sends the queued writes, then FIN. */
  end(): void
  /** Closes immediately and drops queued writes; the peer may see RST. `onClose` follows asynchronously. */
  destroy(): void
}

/** Encrypting this much takes 0.1 to 0.5 ms. See `Socket.reserveLargeWrites`. */
export const LARGE_TLS_WRITE_BYTES = 524_288

export interface FileRange {
  readonly file: FileDescriptor
  readonly position: number
  readonly sizeBytes: number
}

/** Selects the Kafka frames that a network thread receives whole, and whose record batches it checks. */
export interface FrameRule {
  /** `produceRequest` selects Produce requests. `fetchResponse` selects all frames, and checks them as Fetch responses. */
  readonly kind: 'produceRequest' | 'fetchResponse'
  readonly sizeBytesMax: number
  /** The API version of the responses. Unused for requests, which state their own. */
  readonly apiVersion: number
}

/** A frame without its size prefix. If a network thread assembled it, its bytes are in shared memory. */
export interface Frame extends Lease {
  /** What the network thread found out about the frame's record batches. Valid until the frame is released. */
  readonly batchChecks?: Float64Array | undefined
}

export interface SocketHandlers {
  /** Called when an outgoing connection is established. Never called for accepted sockets. */
  onConnect?(): void
  /** Delivers received bytes. They are valid only during the call, because the read buffer is reused. */
  onData(bytes: Uint8Array): void
  /**
   * May be called after `onData`, and returns memory for the next read. If the socket uses it, the next `onData` gets
   * its start. The socket may write to it until that call, `destroy` or `onClose`.
   */
  nextBuffer?(): Uint8Array | undefined
  /**
   * Delivers a frame selected with `Socket.assembleFrames`. The bytes delivered before it end at a frame boundary.
   * Returns true to take ownership of the frame. Returns false, after only pausing the socket, to get it again later.
   */
  onFrame?(frame: Frame): boolean
  /** More bytes have arrived of a frame that `onFrame` will deliver. Reported a few milliseconds late. */
  onPartialFrame?(): void
  /** The peer sent FIN. */
  onEnd(): void
  /** Called last, when the socket has closed. `error` is null for an orderly close. */
  onClose(error: NetError | null): void
}

export interface Listener {
  /** The bound address, with the actual port if port 0 was requested. */
  readonly address: Address
  /** Stops accepting connections; existing connections stay open. */
  close(): Promise<void>
}

/** Why the TLS handshake of an accepted connection failed. */
export type HandshakeFailure =
  /** The peer disconnected before sending a ClientHello, as health checks do. */
  | { readonly kind: 'silent' }
  /** The peer sent plaintext or HTTP instead of TLS. */
  | { readonly kind: 'plainText' | 'http' }
  /** Any other TLS handshake failure. `reason` contains no text controlled by the peer. */
  | { readonly kind: 'failed'; readonly reason: string }

/**
 * Callbacks of a server-side TLS handshake. The last call is `onSecured` or `onFailed`. None is made synchronously
 * from `accept`, or after `abort`.
 */
export interface HandshakeHandlers {
  /**
   * The ClientHello has arrived. The handshake pauses until `TlsHandshake.proceed`, which must not be called from
   * this callback.
   */
  onHello(): void
  /**
   * Called when the TLS handshake has succeeded. The callback must start the socket immediately. It also receives
   * the verified client certificate in DER.
   */
  onSecured(socket: Socket, certificate: Uint8Array | undefined): void
  /** Called when the TLS handshake has failed. The connection is already closed. */
  onFailed(failure: HandshakeFailure): void
}

/** The server side of a TLS handshake in progress. The caller must enforce a timeout. */
export interface TlsHandshake {
  /**
   * Continues the handshake, running the expensive part (key exchange and signature) synchronously. Call once,
   * after `onHello`.
   */
  proceed(): void
  /** Closes the connection, unless the handshake has finished. */
  abort(): void
}

/** Server-side TLS operations. */
export interface TlsServing {
  /** Starts a TLS handshake on an accepted socket that has not been started. The settings must have passed `check`. */
  accept(socket: Socket, settings: TlsSettings, handlers: HandshakeHandlers): TlsHandshake
  /**
   * Validates TLS settings. Rejects with `NET_TLS` if they are unusable, or if an in-memory handshake between
   * `client` and a server with these settings fails. Host names are not verified.
   */
  check(settings: TlsSettings, client?: TlsSettings): Promise<void>
}

/**
 * Starts network threads: event loops that serve sockets for a node's main thread. This interface only moves sockets
 * and values to a thread and wakes either side. All other communication goes through shared memory.
 */
export interface NetThreads {
  /**
   * Starts a thread, which receives a structured clone of `setup`. The thread can be used immediately. A failure to
   * start is reported through `onExit`.
   */
  start(setup: unknown, handlers: NetThreadHandlers): NetThread
}

/** Callbacks on the main thread. None is called synchronously from a method of the network thread. */
export interface NetThreadHandlers {
  /** The network thread has called `wake`. */
  onWake(): void
  /**
   * Called last, when the thread has ended. Its sockets are closed, and it no longer uses any file or shared memory.
   * `failure` is undefined only if `stop` ended the thread.
   */
  onExit(failure: Error | undefined): void
}

/** The main thread's handle on a network thread. Sent values and sockets share one queue, and arrive in order. */
export interface NetThread {
  /** Total time that the thread has spent working instead of waiting for events. */
  readonly busyMs: number
  /** Calls the network thread's `onWake`, asynchronously. */
  wake(): void
  /** Queues a structured clone of the value for `NetThreadPort.receive`. Does not wake the thread. */
  send(value: unknown): void
  /**
   * Queues an accepted socket that has not been started for `NetThreadPort.receiveSocket`. Does not wake the thread.
   * The socket must not be used afterwards. It counts against the limit on accepted connections until the returned
   * function is called. Returns undefined, and leaves the socket usable, if it cannot be moved.
   */
  sendSocket(socket: Socket): (() => void) | undefined
  /** Ends the thread without waiting for its sockets, which are closed. */
  stop(): void
}

export interface Net {
  /** Starts listening for connections. Rejects with a `NetError` such as `NET_ADDRESS_IN_USE`. */
  listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener>
  /**
   * Starts connecting and returns immediately. `onConnect` or `onClose` reports the result; with `tls`, after the
   * handshake.
   */
  connect(to: Address, tls?: TlsSettings): Socket
  /** Returns the operations for accepting TLS connections. The method is absent if this `Net` does not support them. */
  tls?(): TlsServing
  /** Returns the means to start network threads. The method is absent, or returns undefined, if there are none. */
  threads?(): NetThreads | undefined
  /** Returns this machine's host name. The method is absent if this `Net` has no host name. */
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
  /** The address as it was requested, if listening on it failed. */
  readonly listenAddress: Address | undefined

  constructor(
    code: NetFailure,
    message: string,
    options?: ErrorOptions & { readonly listenAddress?: Address | undefined },
  ) {
    super(message, options)
    this.code = code
    this.listenAddress = options?.listenAddress
  }
}
