import type {
  Address,
  Clock,
  Doors,
  Listener,
  Net,
  NetError,
  Socket,
  SocketHandlers,
  TlsSettings,
} from '@samsa/base'
import { type AnyApi, apis, Reader, Writer } from '@samsa/protocol'

/** What a man in the middle does to a request and its response. */
export type Tampering =
  | 'pass'
  /** The connection closes before the request is sent. */
  | 'loseRequest'
  /** The request reaches the broker, but the connection closes instead of delivering the response. */
  | 'loseResponse'
  /** The request reaches the broker, but its response and all later ones are delayed. */
  | 'delayResponse'
  /** The request reaches the broker, but the client receives nothing more, and the connection stays open. */
  | 'goSilent'

export interface Exchange {
  readonly api: AnyApi
  readonly version: number
  readonly request: unknown
}

export interface TamperingRules {
  /** Decides how to tamper with a request. Called just before the request is sent. */
  onRequest?(exchange: Exchange): Tampering
  /** Called with a copy of each request's bytes, which is sent instead. May modify the bytes in place. */
  rewriteRequest?(exchange: Exchange, frame: Buffer): void
  /** Called with each response before the client gets it. May modify the response in place. */
  onResponse?(exchange: Exchange, response: unknown): void
}

interface InFlight extends Exchange {
  readonly correlationId: number
  readonly tampering: Tampering
}

const PREFIX_BYTES = 4
const DELAY_MS = 600

/** Wraps a client's network with a man in the middle that understands the Kafka protocol. */
export class TamperingNet implements Net {
  readonly #net: Net
  readonly #clock: Clock
  readonly #rules: TamperingRules
  /** The addresses that the client has connected to, in order. */
  readonly connects: Address[]

  constructor({ net, clock }: Pick<Doors, 'net' | 'clock'>, rules: TamperingRules) {
    this.#net = net
    this.#clock = clock
    this.#rules = rules
    this.connects = []
  }

  listen(): Promise<Listener> {
    return Promise.reject(new Error('clients do not listen'))
  }

  connect(to: Address, tls?: TlsSettings): Socket {
    this.connects.push(to)
    return new TamperedSocket(this.#net.connect(to, tls), this.#clock, this.#rules)
  }
}

class TamperedSocket implements Socket {
  readonly #socket: Socket
  readonly #clock: Clock
  readonly #rules: TamperingRules
  readonly #inFlight: InFlight[]
  #received: Buffer
  /** Responses are held back until this time on the monotonic clock. */
  #heldUntilMs: number

  constructor(socket: Socket, clock: Clock, rules: TamperingRules) {
    this.#socket = socket
    this.#clock = clock
    this.#rules = rules
    this.#inFlight = []
    this.#received = Buffer.alloc(0)
    this.#heldUntilMs = 0
  }

  get local(): Address {
    return this.#socket.local
  }

  get remote(): Address {
    return this.#socket.remote
  }

  get unsentBytes(): number {
    return this.#socket.unsentBytes
  }

  start(handlers: SocketHandlers): void {
    this.#socket.start({
      onConnect: () => handlers.onConnect?.(),
      onData: (bytes) => this.#onData(bytes, handlers),
      onEnd: () => handlers.onEnd(),
      onClose: (error) => handlers.onClose(error),
    })
  }

  /** Tampers with outgoing requests. Relies on the client writing only whole requests. */
  write(pieces: readonly Uint8Array[], done: (error: NetError | null) => void): void {
    for (let rest = Buffer.concat(pieces); rest.length > 0;) {
      const frame = rest.subarray(0, PREFIX_BYTES + rest.readInt32BE(0))
      rest = rest.subarray(frame.length)
      const request = parsedRequest(frame)
      const tampering = this.#rules.onRequest?.(request) ?? 'pass'
      if (tampering === 'loseRequest') return this.#socket.destroy()
      this.#inFlight.push({ ...request, tampering })
      this.#rules.rewriteRequest?.(request, frame)
      this.#socket.write([frame], rest.length === 0 ? done : () => {})
    }
  }

  sendFile(): number {
    return 0
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    this.#socket.end()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  #onData(bytes: Uint8Array, handlers: SocketHandlers): void {
    this.#received = Buffer.concat([this.#received, bytes])
    this.#deliver(handlers)
  }

  #deliver(handlers: SocketHandlers): void {
    while (
      this.#received.length >= PREFIX_BYTES &&
      this.#clock.monotonicMs() >= this.#heldUntilMs
    ) {
      const end = PREFIX_BYTES + this.#received.readInt32BE(0)
      if (this.#received.length < end) return
      const exchange = this.#inFlight[0]!
      if (exchange.tampering === 'loseResponse') return this.#socket.destroy()
      if (exchange.tampering !== 'pass') {
        const holdMs = exchange.tampering === 'goSilent' ? Number.POSITIVE_INFINITY : DELAY_MS
        this.#heldUntilMs = this.#clock.monotonicMs() + holdMs
        this.#inFlight[0] = { ...exchange, tampering: 'pass' }
        if (holdMs === DELAY_MS) this.#clock.setTimer(DELAY_MS + 1, () => this.#deliver(handlers))
        return
      }
      this.#inFlight.shift()
      const frame = this.#received.subarray(PREFIX_BYTES, end)
      this.#received = this.#received.subarray(end)
      handlers.onData(this.#rewriteResponse(exchange, frame))
    }
  }

  #rewriteResponse(exchange: InFlight, frame: Buffer): Uint8Array {
    const { api, version, correlationId } = exchange
    const reader = new Reader(frame)
    reader.int32()
    const isFlexible = api.responseHeaderVersion(version) === 1
    if (isFlexible) reader.unknownTags()
    const response = api.response.decode(reader, version)
    this.#rules.onResponse?.(exchange, response)
    const writer = new Writer()
    writer.beginFrame()
    writer.int32(correlationId)
    if (isFlexible) writer.onlyUnknownTags(null)
    api.response.encode(writer, response, version)
    return Buffer.concat(writer.finish())
  }
}

function parsedRequest(bytes: Buffer): Exchange & { readonly correlationId: number } {
  const reader = new Reader(bytes.subarray(PREFIX_BYTES))
  const key = reader.int16()
  const version = reader.int16()
  const correlationId = reader.int32()
  reader.nullableString()
  const api = apis.find((one) => one.key === key)!
  if (api.requestHeaderVersion(version) === 2) reader.unknownTags()
  return { api, version, correlationId, request: api.request.decode(reader, version) }
}
