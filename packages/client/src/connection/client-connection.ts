import {
  type Address,
  type Clock,
  copyBytes,
  type Frame,
  type Lease,
  type MemoryPool,
  type Net,
  type NetError,
  SAMSA_VERSION,
  type Socket,
  type Timer,
} from '@samsa/base'
import {
  type Api,
  apiVersionsApi,
  apiVersionsRequest,
  type ApiVersionsResponse,
  DecodeError,
  ErrorCode,
  fetchApi,
  type FetchRequest,
  type FetchResponse,
  metadataApi,
  produceApi,
  Reader,
  saslAuthenticateApi,
  saslHandshakeApi,
  Writer,
} from '@samsa/protocol'
import type { ClientSecurity, SaslLogin } from '@samsa/security'
import { ClientError, ClosedByBrokerError } from '../errors.ts'
import { logIn } from './log-in.ts'
import { estimateRelease, explainMissingVersion } from './releases.ts'
import { ResponseFrames, type TakeBuffer } from './response-frames.ts'
import { setResponseTimer } from './response-timer.ts'
import { ThrottledWrites } from './throttled-writes.ts'
import type { Traffic } from './traffic.ts'

export interface ClientConnectionOptions {
  readonly net: Net
  readonly clock: Clock
  readonly clientId: string
  /** TLS and SASL settings; absent for PLAINTEXT. */
  readonly security?: ClientSecurity | undefined
  /**
   * The request timeout. A timeout fails the request and closes the connection. Infinity if the caller has its own
   * timeout.
   */
  readonly requestMsMax: number
  readonly responseBytesMax: number
  readonly takeBuffer?: TakeBuffer | undefined
  /** Called when a response has a throttle time. Throttle times do not count toward `requestMsMax`. */
  readonly onThrottle?: (throttleMs: number) => void
  /** Called for each response to `send`, with the time since its request. */
  readonly onResponse?: ((apiName: string, latencyMs: number) => void) | undefined
  readonly traffic?: Traffic | undefined
}

/** The cluster's feature levels, as one broker reported them (KIP-584). */
export interface FinalizedFeatures {
  /** The epoch of the feature levels, which is higher for newer levels; -1 if the broker has reported none. */
  readonly epoch: number
  readonly levels: ReadonlyMap<string, number>
}

/** A Fetch response whose records may be in leased memory. */
export interface InPlaceFetch {
  readonly response: FetchResponse
  /**
   * The frame that the records point into. The caller must release it once the records are no longer used. Undefined
   * if the response was too large for a lease.
   */
  readonly frame: Frame | undefined
}

interface Pending {
  readonly timer: Timer | undefined
  fail(error: ClientError): void
}

/** How `fetchInPlace` receives a response. */
export interface InPlaceOptions {
  /** Holds the responses that no network thread assembles. */
  readonly memory: MemoryPool
  /** Called when a network thread has received part of the response. */
  readonly onProgress: () => void
}

interface InFlight extends Pending {
  readonly correlationId: number
  /** Set only if the response may stay in leased memory. */
  readonly inPlace: InPlaceOptions | undefined
  /** Takes ownership of `frame`, unless it throws. */
  onResponse(reader: Reader, frame: Frame | undefined): void
}

/** A request that gets no response: Produce with acks=0. */
interface OneWay extends Pending {
  written(): void
}

/** A request that is held back until authentication completes. */
interface Held {
  readonly frame: readonly Uint8Array[]
  readonly request: InFlight | OneWay
}

/** The fraction of a SASL session's lifetime after which the next request re-authenticates (KIP-368). */
const SESSION_SHARE = 0.85
/** Larger Fetch responses arrive as a byte stream, so that one response cannot fill a network thread's memory. */
const ASSEMBLED_BYTES_MAX = 16 * 1024 * 1024
/** How far a Fetch response is expected to exceed the request's limit, with its headers and a large first batch. */
const EXCESS_BYTES_MAX = 16 * 1024 * 1024
/** Larger batches go to the socket as they are, because the buffers for copies cause full garbage collections. */
const COPIED_BATCH_BYTES_MAX = 1024
const SOFTWARE_NAME = 'samsa-client'

/**
 * One connection to a broker, for any API and any number of in-flight requests. Responses arrive in order, so one
 * missing response makes the connection unusable and closes it.
 */
export class ClientConnection {
  readonly address: Address
  /**
   * Resolves once the connection is established, has the broker's API versions and is authenticated; do not send
   * before that. On failure the connection is closed, and this rejects with a `ClientError` whose cause is the
   * `NetError`, if there was one.
   */
  readonly ready: Promise<void>
  readonly #options: ClientConnectionOptions
  readonly #socket: Socket
  readonly #writes: ThrottledWrites
  readonly #writer = new Writer({ copyBytesMax: COPIED_BATCH_BYTES_MAX })
  readonly #frames: ResponseFrames
  readonly #inFlight: InFlight[] = []
  readonly #unwritten = new Set<OneWay>()
  readonly #ranges = new Map<number, readonly [min: number, max: number]>()
  #features: FinalizedFeatures = { epoch: -1, levels: new Map() }
  #held: Held[] | undefined = undefined
  /** When to re-authenticate, on the monotonic clock; Infinity if the session does not expire. */
  #renewAtMs: number = Infinity
  #lastCorrelationId = 0
  /** The Fetch version for which the socket assembles responses; −1 until the first `fetchInPlace`. */
  #assembledVersion = -1
  /** A larger response gets no lease, so that a bogus size prefix cannot cause a large allocation. */
  #leasedBytesMax = 0
  #closed: ClientError | undefined = undefined
  #onClosed: (() => void) | undefined = undefined
  /** Rejects the pending connection attempt. Has no effect once the socket is connected. */
  #onUnconnected: (error: ClientError) => void

  private constructor(address: Address, socket: Socket, options: ClientConnectionOptions) {
    this.address = address
    this.#options = options
    this.#socket = socket
    this.#writes = new ThrottledWrites(socket, options.clock)
    this.#frames = new ResponseFrames({
      frameBytesMax: options.responseBytesMax,
      onFrame: (bytes, lease) => this.#onFrame(bytes, lease),
      takeLease: (sizeBytes) => this.#takeLease(sizeBytes),
      takeBuffer: options.takeBuffer,
    })
    this.#onUnconnected = ignore
    this.ready = this.#start()
  }

  /** Starts connecting without waiting. The connection can be closed at any time. */
  static dial(address: Address, options: ClientConnectionOptions): ClientConnection {
    return new ClientConnection(
      address,
      options.net.connect(address, options.security?.tls?.()),
      options,
    )
  }

  /** Connects and fetches the broker's API versions. Rejects with `ClientError`. */
  static async open(address: Address, options: ClientConnectionOptions): Promise<ClientConnection> {
    const connection = ClientConnection.dial(address, options)
    await connection.ready
    return connection
  }

  get isOpen(): boolean {
    return this.#closed === undefined
  }

  /** Whether the login waits for a token, and not for the broker. */
  get isAwaitingToken(): boolean {
    const usesToken = /^(OAUTHBEARER|AWS_MSK_IAM)$/.test(
      this.#options.security?.login?.mechanism ?? '',
    )
    return usesToken && this.#held !== undefined && this.#inFlight.length === 0
  }

  get inFlight(): number {
    return this.#inFlight.length + (this.#held?.length ?? 0)
  }

  /** How long the next request is held back, because the broker has throttled the connection. */
  get throttleLeftMs(): number {
    return this.#writes.time.leftMs()
  }

  /** The feature levels in the last ApiVersions response. */
  get features(): FinalizedFeatures {
    return this.#features
  }

  /** The oldest release of Apache Kafka that has the broker's API versions. */
  get release(): string {
    return estimateRelease(
      [...this.#ranges].map(([apiKey, [, maxVersion]]) => ({ apiKey, maxVersion })),
    )
  }

  /** Called once when the connection closes, for any reason. */
  set onClosed(callback: () => void) {
    this.#onClosed = callback
  }

  serves({ key }: Pick<Api<unknown, unknown>, 'key'>): boolean {
    return this.#ranges.has(key)
  }

  /**
   * The highest API version that both sides support, up to `versionMax`. Throws CLIENT_UNSUPPORTED if there is
   * none.
   */
  versionOf(
    api: Pick<Api<unknown, unknown>, 'key' | 'name' | 'versionMin' | 'versionMaxStable'>,
    versionMax: number = api.versionMaxStable,
  ): number {
    const [min, max] = this.#ranges.get(api.key) ?? [0, -1]
    const version = Math.min(max, versionMax, api.versionMaxStable)
    if (version >= Math.max(min, api.versionMin)) return version
    const served = max < 0 ? 'does not support this API' : `supports only v${min} to v${max}`
    // Every broker listener serves Metadata, and no controller listener does.
    const reason = !this.serves(metadataApi)
      ? '; the address may be a controller listener.'
      : `.${max < api.versionMin ? explainMissingVersion(api.name, api.versionMin) : ''}`
    throw new ClientError('CLIENT_UNSUPPORTED', `${api.name}: ${this.#name} ${served}${reason}`)
  }

  /** Like `send`, in the highest version that both sides support. */
  call<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
    responseMsMax?: number,
  ): Promise<Response> {
    return this.send(api, this.versionOf(api), request, responseMsMax)
  }

  /**
   * Sends a request and resolves with its response. Rejects with `ClientError`. `responseMsMax` sets a timeout
   * shorter than `requestMsMax`.
   */
  send<Request, Response>(
    api: Api<Request, Response>,
    version: number,
    request: Request,
    responseMsMax: number = Infinity,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      if (this.#closed !== undefined) return reject(this.#closed)
      const { clock, onResponse } = this.#options
      const sentAtMs = onResponse === undefined ? 0 : clock.monotonicMs()
      const frame = this.#encode(api, version, request)
      this.#submit(api.key, frame, {
        correlationId: this.#lastCorrelationId,
        timer: this.#deadline(api.name, responseMsMax),
        inPlace: undefined,
        onResponse: (reader) => {
          resolve(this.#decode(api, version, reader))
          onResponse?.(api.name, clock.monotonicMs() - sentAtMs)
        },
        fail: reject,
      })
    })
  }

  /**
   * Sends a follower's Fetch request. The records stay in the memory that received them. If a network thread serves
   * the socket, that thread assembles the response and verifies its CRCs. Rejects with `ClientError`.
   */
  fetchInPlace(
    version: number,
    request: FetchRequest,
    inPlace: InPlaceOptions,
  ): Promise<InPlaceFetch> {
    return new Promise((resolve, reject) => {
      if (this.#closed !== undefined) return reject(this.#closed)
      if (version !== this.#assembledVersion) {
        this.#assembledVersion = version
        const sizeBytesMax = Math.min(ASSEMBLED_BYTES_MAX, this.#options.responseBytesMax)
        this.#socket.assembleFrames?.({ kind: 'fetchResponse', apiVersion: version, sizeBytesMax })
      }
      this.#leasedBytesMax = request.maxBytes + EXCESS_BYTES_MAX
      const encoded = this.#encode(fetchApi, version, request)
      this.#submit(fetchApi.key, encoded, {
        correlationId: this.#lastCorrelationId,
        timer: this.#deadline(fetchApi.name, Infinity),
        inPlace,
        onResponse: (reader, frame) =>
          resolve({ response: this.#decode(fetchApi, version, reader), frame }),
        fail: reject,
      })
    })
  }

  /**
   * Sends a request that has no response: Produce with acks=0. Resolves once the OS has the bytes, because `close`
   * drops anything still waiting for TLS, authentication or socket buffer space. There is no timeout, as a broker
   * throttles such requests without notice. Rejects with `ClientError`.
   */
  sendOnly<Request>(api: Api<Request, unknown>, version: number, request: Request): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#closed !== undefined) return reject(this.#closed)
      const frame = this.#encode(api, version, request)
      this.#submit(api.key, frame, {
        timer: undefined,
        written: resolve,
        fail: reject,
      })
    })
  }

  close(): void {
    this.#end(new ClientError('CLIENT_DISCONNECTED', `${this.#name}: closed by this client.`))
  }

  get #name(): string {
    return `${this.address.host}:${this.address.port}`
  }

  async #start(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#onUnconnected = reject
      this.#socket.start({
        onConnect: resolve,
        onData: (bytes) => this.#guarded(() => this.#frames.push(bytes)),
        nextBuffer: () => this.#frames.nextBuffer(),
        onFrame: (frame) => this.#onAssembledFrame(frame),
        onPartialFrame: () => this.#inFlight[0]?.inPlace?.onProgress(),
        onEnd: () => this.#end(new ClosedByBrokerError(this.#name)),
        onClose: (error) => this.#end(this.#lost(reasonOf(error), error)),
      })
    })
    await this.fetchApiVersions()
    const login = this.#options.security?.login
    if (login !== undefined) await this.#logIn(login)
  }

  /** Authenticates while holding back other requests. If this rejects, the connection is closed. */
  async #logIn(login: SaslLogin): Promise<void> {
    const { clock } = this.#options
    const isReauthentication = this.#renewAtMs !== Infinity
    const held: Held[] = []
    this.#held = held
    this.#renewAtMs = Infinity
    try {
      const lifetimeMs = await logIn(login, {
        name: this.#name,
        host: this.address.host,
        isReauthentication,
        send: (api, request) => this.send(api, this.versionOf(api), request),
      })
      if (this.#closed !== undefined) throw this.#closed
      if (lifetimeMs > 0) this.#renewAtMs = clock.monotonicMs() + lifetimeMs * SESSION_SHARE
    } catch (error) {
      this.#end(error as ClientError)
      throw error
    }
    this.#held = undefined
    for (const { frame, request } of held) this.#write(frame, request)
  }

  /** Reads the broker's API versions and feature levels. A new connection does this before it is ready. */
  async fetchApiVersions(): Promise<void> {
    const request = apiVersionsRequest({
      clientSoftwareName: SOFTWARE_NAME,
      clientSoftwareVersion: SAMSA_VERSION,
    })
    let response: ApiVersionsResponse = await this.send(apiVersionsApi, 3, request)
    if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
      response = await this.send(apiVersionsApi, 0, apiVersionsRequest())
    }
    if (response.errorCode !== ErrorCode.NONE) {
      const what = `${this.#name} rejected ApiVersions with error ${response.errorCode}.`
      const rejection = new ClientError('CLIENT_REFUSED', what, response.errorCode)
      this.#end(rejection)
      throw rejection
    }
    for (const { apiKey, minVersion, maxVersion } of response.apiKeys) {
      this.#ranges.set(apiKey, [minVersion, maxVersion])
    }
    const levels = new Map(response.finalizedFeatures.map((one) => [one.name, one.maxVersionLevel]))
    this.#features = { epoch: response.finalizedFeaturesEpoch, levels }
  }

  #deadline(apiName: string, responseMsMax: number): Timer | undefined {
    const { clock, requestMsMax } = this.#options
    const limitMs = Math.min(responseMsMax, requestMsMax)
    if (limitMs === Infinity) return undefined
    const time = responseMsMax === Infinity ? this.#writes.time : clock
    return setResponseTimer(clock, time, limitMs, () => {
      const what = `${apiName} to ${this.#name}: no response within ${limitMs} ms.`
      this.#end(new ClientError('CLIENT_TIMED_OUT', what))
    })
  }

  #submit(apiKey: number, frame: readonly Uint8Array[], request: InFlight | OneWay): void {
    const login = this.#options.security?.login
    if (
      login === undefined ||
      apiKey === saslHandshakeApi.key ||
      apiKey === saslAuthenticateApi.key
    ) {
      return this.#write(frame, request, apiKey === produceApi.key)
    }
    const sendAtMs = this.#options.clock.monotonicMs() + this.#writes.time.leftMs()
    if (sendAtMs >= this.#renewAtMs) this.#logIn(login).catch(ignore)
    if (this.#held === undefined) this.#write(frame, request, apiKey === produceApi.key)
    else this.#held.push({ frame, request })
  }

  #write(frame: readonly Uint8Array[], request: InFlight | OneWay, mayGather = false): void {
    this.#options.traffic?.countRequest(frame)
    if ('correlationId' in request) {
      this.#inFlight.push(request)
      return mayGather ? this.#writes.gather(frame) : this.#writes.write(frame)
    }
    this.#unwritten.add(request)
    this.#writes.write(frame, (error) => {
      // A write error needs no handling here: the socket then closes, which fails the request.
      if (error !== null) return
      this.#unwritten.delete(request)
      request.written()
    })
  }

  #decode<Response>(api: Api<unknown, Response>, version: number, reader: Reader): Response {
    if (api.responseHeaderVersion(version) === 1) reader.unknownTags()
    // A broker rejects an ApiVersions version with a response in version 0 (KIP-511).
    const isRejection =
      api.key === apiVersionsApi.key && peekInt16(reader) === ErrorCode.UNSUPPORTED_VERSION
    const response = api.response.decode(reader, isRejection ? 0 : version)
    this.#throttle(response)
    return response
  }

  #throttle(response: unknown): void {
    const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number }
    if (throttleTimeMs <= 0) return
    this.#writes.time.pause(throttleTimeMs)
    this.#options.onThrottle?.(throttleTimeMs)
  }

  /** Encodes a request with the next correlation ID. */
  #encode<Request>(
    api: Api<Request, unknown>,
    version: number,
    request: Request,
  ): readonly Uint8Array[] {
    const writer = this.#writer
    const correlationId = (this.#lastCorrelationId + 1) & 0x7fffffff
    this.#lastCorrelationId = correlationId
    writer.beginFrame()
    writer.int16(api.key)
    writer.int16(version)
    writer.int32(correlationId)
    writer.nullableString(this.#options.clientId)
    const isFlexible = api.requestHeaderVersion(version) === 2
    if (isFlexible) writer.onlyUnknownTags(null)
    // Tagged fields are optional, and a broker that is too old for them would not know Samsa's anyway.
    api.request.encode(
      writer,
      isFlexible ? request : { ...request, unknownTaggedFields: null },
      version,
    )
    return writer.finish()
  }

  /** The memory is shared, so that the writer thread can write the records without a copy. */
  #takeLease(sizeBytes: number): Lease | undefined {
    if (sizeBytes > this.#leasedBytesMax) return undefined
    return this.#inFlight[0]?.inPlace?.memory.leaseShared(sizeBytes)
  }

  /**
   * Takes a response that a network thread has assembled. Only `fetchInPlace` passes the frame on. Other responses are
   * copied, because their callers may keep parts of them for any time.
   */
  #onAssembledFrame(frame: Frame): true {
    if (this.#inFlight[0]?.inPlace !== undefined) {
      this.#guarded(() => this.#onFrame(frame.bytes, frame))
    } else {
      const copy = copyOf(frame.bytes)
      frame.release()
      this.#guarded(() => this.#onFrame(copy, undefined))
    }
    return true
  }

  /** Passes `frame` on to the request's caller, or releases it and throws. */
  #onFrame(bytes: Uint8Array, frame: Frame | undefined): void {
    const [first] = this.#inFlight
    try {
      this.#options.traffic?.countResponse(bytes)
      const reader = new Reader(bytes)
      const correlationId = reader.int32()
      if (first === undefined || first.correlationId !== correlationId) {
        throw new ClientError(
          'CLIENT_BAD_RESPONSE',
          `${this.#name} responded with correlation ID ${correlationId}, expected ${first?.correlationId ?? 'no response'}.`,
        )
      }
      first.onResponse(reader, frame)
    } catch (error) {
      frame?.release()
      throw error
    }
    first.timer?.cancel()
    this.#inFlight.shift()
  }

  /** An invalid response closes the connection instead of crashing the process. */
  #guarded(run: () => void): void {
    if (this.#closed !== undefined) return
    try {
      run()
    } catch (error) {
      if (error instanceof ClientError) this.#end(error)
      else if (error instanceof DecodeError) {
        const what = `${this.#name}: ${error.message}`
        this.#end(new ClientError('CLIENT_BAD_RESPONSE', what, 0, { cause: error }))
      } else throw error
    }
  }

  #lost(reason: string, cause: NetError | null): ClientError {
    const options = cause === null ? {} : { cause }
    // A TLS error after the first response is not a failed handshake but a corrupt TLS record, which is worth a
    // retry.
    const isHandshakeFailure = cause?.code === 'NET_TLS' && this.#ranges.size === 0
    const code = isHandshakeFailure ? 'CLIENT_AUTHENTICATION_FAILED' : 'CLIENT_DISCONNECTED'
    return new ClientError(code, `${this.#name}: ${reason}.`, 0, options)
  }

  #end(error: ClientError): void {
    if (this.#closed !== undefined) return
    this.#closed = error
    this.#writes.close()
    this.#socket.destroy()
    this.#frames.close()
    this.#onUnconnected(error)
    if (error.code === 'CLIENT_AUTHENTICATION_FAILED')
      this.#options.security?.onFailure?.(error.message)
    const held = this.#held?.splice(0).map(({ request }) => request) ?? []
    for (const request of [...this.#inFlight.splice(0), ...this.#unwritten, ...held]) {
      request.timer?.cancel()
      request.fail(error)
    }
    this.#onClosed?.()
  }
}

const ignore = (): void => {}

function peekInt16(reader: Reader): number {
  const { position, elementsLeft } = reader
  const value = reader.int16()
  reader.seek(position, elementsLeft)
  return value
}

function copyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  copyBytes(bytes, copy, 0)
  return copy
}

/** Strips the address from a `NetError` message, because the caller adds it. */
function reasonOf(error: NetError | null): string {
  return error?.message.replace(/^connection to \S+: /, '') ?? 'the connection was closed'
}
