import net from 'node:net'
import { hostname } from 'node:os'

import type { Address, ListenOptions, Listener, Net, Socket } from './net.ts'
import { FileSending, LateSystemCalls, type SystemCalls } from './node-file-sending.ts'
import { listenEverywhere, systemLookUp, type LookUp } from './node-listener.ts'
import { connectSocket, NodeSocket, ReadBuffer, wrapHandle } from './node-socket.ts'
import { NodeTls } from './node-tls.ts'
import type { TlsSettings } from './tls.ts'

export interface NodeNetOptions {
  /** Bytes of the buffer that the system reads into; every socket of this door shares it. */
  readonly readBufferBytes?: number
  /** Off only to measure what it brings: sockets then read through Node's streams. */
  readonly readsIntoOwnBuffer?: boolean
  /** Calls past Node; undefined where they cannot be made. Asked for when first needed. */
  readonly loadSystemCalls?: (() => SystemCalls | undefined) | undefined
  /**
   * Accepted connections that may be open; further ones are closed at once. Without it they take the
   * last descriptors of the process, and files cannot be opened any more.
   */
  readonly acceptedMax?: number
  /** One was closed because of `acceptedMax`. */
  readonly onRefused?: () => void
  /** The addresses of a name, to listen on and to connect to; the system's answer by default. */
  readonly lookUp?: LookUp
  /** Whether the process goes on for its listeners and connections alone. Default true. */
  readonly holdsProcess?: boolean
}

const READ_BUFFER_BYTES = 64 * 1024

/** The handle of a listening `net.Server`; `onconnection` is what Node itself installs there. */
interface ServerHandle {
  onconnection?: (status: number, handle: AcceptedHandle | undefined) => void
}

interface AcceptedHandle {
  close(): void
}

/**
 * TCP of this machine. Accepted connections are taken as the raw handle and given a `net.Socket` that
 * reads into our own buffer: Node's own `connection` event comes with a socket that allocates a buffer
 * for every read. Where the handle does not look as expected, that event is the way.
 */
export class NodeNet implements Net {
  readonly #buffer: ReadBuffer | undefined
  readonly #calls: LateSystemCalls
  readonly #lookUp: LookUp
  readonly #holdsProcess: boolean
  readonly #acceptedMax: number
  readonly #onRefused: () => void
  readonly #onAcceptedClose: () => void
  #acceptedCount: number
  #tls: NodeTls | undefined

  constructor(options: NodeNetOptions = {}) {
    this.#acceptedMax = options.acceptedMax ?? Infinity
    this.#lookUp = options.lookUp ?? systemLookUp
    this.#holdsProcess = options.holdsProcess ?? true
    this.#onRefused = options.onRefused ?? (() => {})
    this.#onAcceptedClose = () => void this.#acceptedCount--
    this.#acceptedCount = 0
    this.#tls = undefined
    this.#calls = new LateSystemCalls(options.loadSystemCalls)
    this.#buffer =
      options.readsIntoOwnBuffer === false
        ? undefined
        : new ReadBuffer(options.readBufferBytes ?? READ_BUFFER_BYTES)
  }

  hostName(): string {
    return hostname()
  }

  async listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener> {
    const files = new FileSending(this.#calls, options.sendBufferBytes)
    return listenEverywhere(options, this.#lookUp, () => {
      const server = net.createServer({
        allowHalfOpen: true,
        pauseOnConnect: true,
        noDelay: true,
        keepAlive: true,
      })
      server.on('listening', () => this.#serve(server, files, onConnection))
      return server
    })
  }

  tls(): NodeTls {
    this.#tls ??= new NodeTls()
    return this.#tls
  }

  connect(to: Address, tls?: TlsSettings): Socket {
    if (tls !== undefined) return this.tls().connect(to, tls, this.#lookUp, this.#holdsProcess)
    const socket = connectSocket(to, this.#buffer, new FileSending(this.#calls), this.#lookUp)
    if (!this.#holdsProcess) socket.unref()
    return socket
  }

  #serve(server: net.Server, files: FileSending, onConnection: (socket: Socket) => void): void {
    // A failed accept (too many files) concerns a connection that nobody has seen yet; the listener goes on.
    server.on('error', () => {})
    if (!this.#holdsProcess) server.unref()
    if (this.#acceptHandles(server, files, onConnection)) return
    server.on('connection', (socket) => {
      if (!this.#hasRoom()) return void socket.destroy()
      onConnection(this.#counted(new NodeSocket(socket, false, files)))
    })
  }

  #acceptHandles(
    server: net.Server,
    files: FileSending,
    onConnection: (socket: Socket) => void,
  ): boolean {
    const buffer = this.#buffer
    const handle = handleOf(server)
    if (buffer === undefined || handle?.onconnection === undefined) return false
    handle.onconnection = (status, accepted) => {
      if (status !== 0 || accepted === undefined) return
      if (this.#hasRoom()) onConnection(this.#counted(wrapHandle(accepted, buffer, files)))
      else accepted.close()
    }
    return true
  }

  #hasRoom(): boolean {
    const hasRoom = this.#acceptedCount < this.#acceptedMax
    if (!hasRoom) this.#onRefused()
    return hasRoom
  }

  #counted(socket: NodeSocket): NodeSocket {
    this.#acceptedCount++
    socket.whenClosed(this.#onAcceptedClose)
    if (!this.#holdsProcess) socket.unref()
    return socket
  }
}

function handleOf(server: net.Server): ServerHandle | undefined {
  const { _handle: handle } = server as unknown as { _handle?: ServerHandle | null }
  return handle ?? undefined
}
