import type {
  Address,
  Listener,
  ListenOptions,
  Net,
  NetError,
  Socket,
  SocketHandlers,
} from '@samsa/base'

/** An in-memory connection that delivers each client write immediately and in one piece. */
export class LoopbackSocket implements Socket {
  readonly local: Address
  readonly remote: Address = { host: '127.0.0.1', port: 50_000 }
  unsentBytes = 0
  /** Number of writes by the node. With one request in flight at a time, each write is one response. */
  responseCount = 0
  /** The buffers of the node's most recent responses. */
  responsePieces: readonly Uint8Array[] = []
  hasEnded = false
  #handlers: SocketHandlers | undefined
  #done: ((error: NetError | null) => void)[] = []

  constructor(local: Address) {
    this.local = local
  }

  start(handlers: SocketHandlers): void {
    this.#handlers = handlers
  }

  write(pieces: readonly Uint8Array[], done: (error: NetError | null) => void): void {
    this.responseCount++
    this.responsePieces = pieces
    this.#done.push(done)
  }

  sendFile(): number {
    return 0
  }

  pause(): void {}

  resume(): void {}

  end(): void {
    this.hasEnded = true
  }

  destroy(): void {
    this.hasEnded = true
  }

  /** Delivers a request to the node, then completes any socket writes that the node made synchronously. */
  send(frame: Uint8Array): void {
    this.#handlers?.onData(frame)
    this.drain()
  }

  /** Calls the completion callbacks of the node's pending socket writes. */
  drain(): void {
    const { length } = this.#done
    for (let index = 0; index < length; index++) this.#done[index]!(null)
    this.#done.splice(0, length)
  }
}

/** An in-memory `Net` implementation whose listeners are reachable only from this process. */
export class LoopbackNet implements Net {
  readonly #listening: Map<number, (socket: Socket) => void> = new Map()

  listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<Listener> {
    this.#listening.set(options.port, onConnection)
    const { host, port } = options
    return Promise.resolve({ address: { host, port }, close: () => Promise.resolve() })
  }

  connect(): Socket {
    throw new Error('outgoing connections are not supported in this benchmark')
  }

  /** Opens a client connection to the listener on `port`. */
  connectClient(port: number): LoopbackSocket {
    const socket = new LoopbackSocket({ host: '127.0.0.1', port })
    const accept = this.#listening.get(port)
    if (accept === undefined) throw new Error(`no listener on port ${port}`)
    accept(socket)
    return socket
  }
}
