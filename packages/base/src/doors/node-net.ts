import net from 'node:net'
import { hostname } from 'node:os'

import { assert } from '../errors.ts'
import type { Address, ListenOptions, Listener, Net, Socket } from './net.ts'
import { AcceptedSocket, type AcceptedSocketHost, type TcpHandle } from './node-accepted-socket.ts'
import { FileSending, LazySystemCalls, type SystemCalls } from './node-file-sending.ts'
import { listenEverywhere, systemResolver, type HostResolver } from './node-listener.ts'
import { canMoveSockets, type MovedSocket, NodeNetThreads } from './node-net-threads.ts'
import { connectSocket, ReadBuffer, wrapStream } from './node-socket.ts'
import { NodeTls } from './node-tls.ts'
import type { TlsSettings } from './tls.ts'

export interface NodeNetOptions {
  /** Size of the read buffer, which all sockets of this `NodeNet` share. */
  readonly readBufferBytes?: number
  /**
   * Whether sockets read directly into a reused buffer. Only benchmarks set this to false, which reads through
   * Node.js streams.
   */
  readonly readsIntoOwnBuffer?: boolean
  /** Loads the native system calls on first use; returns undefined if they are unavailable. */
  readonly loadSystemCalls?: (() => SystemCalls | undefined) | undefined
  /**
   * Maximum number of open accepted connections; further ones are closed immediately. Without a limit, connections
   * could use up the file descriptors that log files need.
   */
  readonly acceptedMax?: number
  /** Called when a connection is closed because `acceptedMax` is reached. */
  readonly onRejected?: () => void
  /** Resolves host names for listening and connecting. Defaults to the system resolver. */
  readonly lookUp?: HostResolver
  /** Whether listeners and connections keep the process alive. Default true. */
  readonly holdsProcess?: boolean
  /** The entry module of network threads, which calls `runNetThread`. If absent, there are no network threads. */
  readonly threadUrl?: URL | undefined
}

const READ_BUFFER_BYTES = 64 * 1024

/** The internal handle of a listening `net.Server`. Node installs its accept callback as `onconnection`. */
interface ServerHandle {
  onconnection?: (status: number, handle: TcpHandle | undefined) => void
}

/**
 * The real `Net`. Accepted connections are taken as raw handles (`AcceptedSocket`), because the socket from Node's
 * `connection` event allocates a buffer for every read. Falls back to that event if Node's internal handle has an
 * unexpected shape.
 */
export class NodeNet implements Net {
  readonly #buffer: ReadBuffer | undefined
  readonly #calls: LazySystemCalls
  readonly #lookUp: HostResolver
  readonly #holdsProcess: boolean
  readonly #threads: NodeNetThreads | undefined
  readonly #acceptedMax: number
  readonly #onRejected: () => void
  #acceptedCount = 0
  #tls: NodeTls | undefined

  constructor(options: NodeNetOptions = {}) {
    this.#acceptedMax = options.acceptedMax ?? Infinity
    this.#lookUp = options.lookUp ?? systemResolver
    this.#holdsProcess = options.holdsProcess ?? true
    const { threadUrl } = options
    this.#threads = threadUrl && canMoveSockets() ? new NodeNetThreads(threadUrl) : undefined
    this.#onRejected = options.onRejected ?? (() => {})
    this.#calls = new LazySystemCalls(options.loadSystemCalls)
    this.#buffer =
      options.readsIntoOwnBuffer === false
        ? undefined
        : new ReadBuffer(options.readBufferBytes ?? READ_BUFFER_BYTES)
  }

  hostName(): string {
    return hostname()
  }

  async listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener> {
    const files = new FileSending(this.#calls, options)
    return listenEverywhere(options, this.#lookUp, () => {
      const server = net.createServer({
        allowHalfOpen: true,
        pauseOnConnect: true,
        noDelay: true,
        keepAlive: true,
      })
      server.on('listening', () =>
        this.#serve(server, files, options.hasOwnLimit !== true, onConnection),
      )
      return server
    })
  }

  tls(): NodeTls {
    this.#tls ??= new NodeTls()
    return this.#tls
  }

  threads(): NodeNetThreads | undefined {
    return this.#threads
  }

  /** Takes over a connection that another thread has accepted. */
  adopt({ handle, limits }: MovedSocket): Socket {
    const buffer = this.#buffer
    assert(buffer !== undefined, 'a network thread must read into its own buffer')
    const files = new FileSending(this.#calls, limits)
    return this.#accept(handle, { buffer, files, onClosed: () => {} })
  }

  connect(to: Address, tls?: TlsSettings): Socket {
    if (tls !== undefined) return this.tls().connect(to, tls, this.#lookUp, this.#holdsProcess)
    const socket = connectSocket(to, this.#buffer, new FileSending(this.#calls), this.#lookUp)
    if (!this.#holdsProcess) socket.unref()
    return socket
  }

  #serve(
    server: net.Server,
    files: FileSending,
    isCounted: boolean,
    onConnection: (socket: Socket) => void,
  ): void {
    // Ignore a failed accept (too many open files): no caller has seen that connection, and the listener keeps
    // working.
    server.on('error', () => {})
    if (!this.#holdsProcess) server.unref()
    const admit = (): boolean => !isCounted || this.#countAccepted()
    const onClosed = (): void => {
      if (isCounted) this.#acceptedCount--
    }
    const buffer = this.#buffer
    const handle = handleOf(server)
    if (buffer !== undefined && handle?.onconnection !== undefined) {
      const host = { buffer, files, onClosed }
      handle.onconnection = (status, accepted) => {
        if (status !== 0 || accepted === undefined) return
        if (admit()) onConnection(this.#accept(accepted, host))
        else accepted.close()
      }
      return
    }
    server.on('connection', (stream) => {
      if (!admit()) return void stream.destroy()
      const socket = wrapStream(stream, files)
      socket.whenClosed(onClosed)
      if (!this.#holdsProcess) socket.unref()
      onConnection(socket)
    })
  }

  /** Counts a new connection, or returns false if there is no room for it. */
  #countAccepted(): boolean {
    const hasRoom = this.#acceptedCount < this.#acceptedMax
    if (hasRoom) this.#acceptedCount++
    else this.#onRejected()
    return hasRoom
  }

  #accept(handle: TcpHandle, host: AcceptedSocketHost): AcceptedSocket {
    if (!this.#holdsProcess) handle.unref()
    return new AcceptedSocket(handle, host)
  }
}

function handleOf(server: net.Server): ServerHandle | undefined {
  const { _handle: handle } = server as unknown as { _handle?: ServerHandle | null }
  return handle ?? undefined
}
