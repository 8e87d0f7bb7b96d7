import type { Doors, Socket } from '@samsa/base'
import {
  type AnyApi,
  apis,
  apiVersionsApi,
  apiVersionsResponse,
  apiVersionsResponseApiKey,
  Reader,
  Writer,
} from '@samsa/protocol'

export interface DecodedRequest {
  readonly api: AnyApi
  readonly version: number
  readonly message: unknown
  /** Whether the request's connection is still open. */
  readonly isAwaited: () => boolean
}

/**
 * A test server's request handler. It resolves with the response, or with undefined to close the connection
 * instead.
 */
export type RequestHandler = (request: DecodedRequest) => Promise<unknown>

export interface ServedVersions {
  readonly api: AnyApi
  readonly versionMax: number
}

const PREFIX_BYTES = 4

/** A minimal Kafka protocol server that handles each connection's requests in order. */
export async function servePlainly(
  { net }: Pick<Doors, 'net'>,
  port: number,
  served: readonly ServedVersions[],
  handle: RequestHandler,
): Promise<void> {
  const keys = [{ api: apiVersionsApi, versionMax: 4 }, ...served]
  const versions = apiVersionsResponse({
    apiKeys: keys.map(({ api, versionMax: maxVersion }) =>
      apiVersionsResponseApiKey({ apiKey: api.key, minVersion: api.versionMin, maxVersion }),
    ),
  })
  const answerAny: RequestHandler = async (request) =>
    request.api.key === apiVersionsApi.key ? versions : handle(request)
  await net.listen(
    { host: '', port, backlog: 16 },
    (socket) => new PlainConnection(socket, answerAny),
  )
}

class PlainConnection {
  readonly #socket: Socket
  readonly #answer: RequestHandler
  #received: Buffer
  #last: Promise<void>
  #isOpen: boolean

  constructor(socket: Socket, handle: RequestHandler) {
    this.#socket = socket
    this.#answer = handle
    this.#received = Buffer.alloc(0)
    this.#last = Promise.resolve()
    this.#isOpen = true
    socket.start({
      onData: (bytes) => this.#onData(bytes),
      onEnd: () => this.#end(),
      onClose: () => this.#end(),
    })
  }

  #end(): void {
    this.#isOpen = false
    this.#socket.destroy()
  }

  #onData(bytes: Uint8Array): void {
    this.#received = Buffer.concat([this.#received, bytes])
    while (this.#received.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + this.#received.readInt32BE(0)
      if (this.#received.length < end) return
      const frame = this.#received.subarray(PREFIX_BYTES, end)
      this.#received = this.#received.subarray(end)
      this.#last = this.#last.then(() => this.#onFrame(frame))
    }
  }

  async #onFrame(frame: Buffer): Promise<void> {
    const reader = new Reader(frame)
    const key = reader.int16()
    const version = reader.int16()
    const correlationId = reader.int32()
    reader.nullableString()
    const api = apis.find((one) => one.key === key)!
    if (api.requestHeaderVersion(version) === 2) reader.unknownTags()
    const message = api.request.decode(reader, version)
    const isAwaited = (): boolean => this.#isOpen
    const response = await this.#answer({ api, version, message, isAwaited })
    if (!this.#isOpen) return
    if (response === undefined) return this.#end()
    const writer = new Writer()
    writer.beginFrame()
    writer.int32(correlationId)
    if (api.responseHeaderVersion(version) === 1) writer.onlyUnknownTags(null)
    api.response.encode(writer, response, version)
    this.#socket.write(writer.finish(), () => {})
  }
}
