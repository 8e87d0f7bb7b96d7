import type { IncomingMessage, ServerResponse } from 'node:http'
import { setImmediate } from 'node:timers'
import { RequestGuard } from '@samsa/monitor'
import { BodyReader } from './body-reader.ts'
import { applyCors } from './cors.ts'
import { HttpError } from './http-error.ts'
import { decodeBody, parseBody } from './json-body.ts'
import { FORM_TYPE, mediaTypeOf } from './media-types.ts'
import type { HttpServerOptions } from './options.ts'
import type { HttpRequest, HttpResponse, ResponseSink, Route } from './route.ts'
import { Validator } from './validation.ts'

type Texts = Readonly<Record<string, unknown>>

/** The state of one HTTP request, from routing until its response is written. */
class Call implements HttpRequest {
  readonly message: IncomingMessage
  readonly response: ServerResponse
  readonly route: Route | undefined
  readonly isSecure: boolean
  parameters: Texts = {}
  mediaType = ''
  body: unknown = undefined
  bodyText = ''
  bodyBytes = 0
  caller: unknown = undefined

  constructor(response: ServerResponse, route: Route | undefined, isSecure: boolean) {
    this.message = response.req
    this.response = response
    this.route = route
    this.isSecure = isSecure
  }

  get headers(): HttpRequest['headers'] {
    return this.message.headers
  }

  get path(): string {
    const url = this.message.url ?? ''
    const end = url.indexOf('?')
    return end < 0 ? url : url.slice(0, end)
  }

  get query(): string {
    return (this.message.url ?? '').slice(this.path.length + 1)
  }

  isAborted(): boolean {
    return !this.message.socket.writable
  }

  onAbort(listener: () => void): () => void {
    const { socket } = this.message
    socket.once('close', listener)
    return () => socket.off('close', listener)
  }

  get remoteAddress(): string {
    return this.message.socket.remoteAddress ?? ''
  }
}

/** Applies Host and Origin checks, CORS, limits and validation to a request, runs its handler, and responds. */
export class Dispatcher {
  /** The number of requests that have no response yet. */
  activeRequests = 0
  /** Set during shutdown, so that every HTTP response closes its connection. */
  isStopping = false
  readonly #options: HttpServerOptions
  readonly #guard: RequestGuard
  readonly #reader: BodyReader
  readonly #validator = new Validator()
  #ready: (readonly [Call, HttpResponse])[] = []

  constructor(options: HttpServerOptions) {
    this.#options = options
    this.#guard = new RequestGuard({ ...options, host: options.address.host })
    this.#reader = new BodyReader(options.limits.bodyBytesMax, options.limits.bodiesBytesMax)
  }

  dispatch(response: ServerResponse, route: Route, inPath: Texts, inQuery: Texts): void {
    if (this.activeRequests >= this.#options.limits.requestsMax) this.respondToReady()
    const call = this.#begin(response, route)
    if (call === undefined) return
    try {
      if (this.activeRequests > this.#options.limits.requestsMax) {
        throw new HttpError('overloaded', 'Too many requests are in flight. Retry later.')
      }
      call.parameters = this.#validator.readParameters(route, inPath, inQuery, call.headers)
      if (route.isPublic !== true) call.caller = this.#options.authenticate?.(call, route)
    } catch (error) {
      return this.#fail(call, error)
    }
    if (!(call.caller instanceof Promise)) return this.#receive(call, route)
    call.caller.then(
      (caller) => {
        call.caller = caller
        this.#receive(call, route)
      },
      (error: unknown) => this.#fail(call, error),
    )
  }

  /** Sends the error for an HTTP request that matches no route. A CORS preflight gets its normal response instead. */
  reject(response: ServerResponse, error: unknown): void {
    const call = this.#begin(response, undefined)
    if (call !== undefined) this.#fail(call, error)
  }

  /** Runs a request's Host, Origin and CORS checks. Returns undefined if one of them has already responded. */
  #begin(response: ServerResponse, route: Route | undefined): Call | undefined {
    const { cors, tls } = this.#options
    const call = new Call(response, route, tls !== undefined)
    this.activeRequests++
    const { headers } = call.message
    // OPTIONS skips the Origin check, so that with CORS off a preflight gets status 405, as from Strimzi's bridge.
    const isForCors =
      call.message.method === 'OPTIONS' || (cors !== undefined && headers.origin !== undefined)
    const isLink = route?.isLinkable === true && route.isPublic === true && route.method === 'GET'
    const reason =
      this.#guard.checkHost(headers.host) ??
      (isForCors || isLink ? undefined : this.#guard.checkOrigin(headers))
    const early =
      reason === undefined
        ? cors && applyCors(cors, call.message, response)
        : this.#options.formatError(new HttpError('forbidden', reason))
    if (early === undefined) return call
    this.#respond(call, early)
    return undefined
  }

  #receive(call: Call, route: Route): void {
    if (route.body === undefined) return this.#handle(call, route, undefined)
    const done = (result: Buffer | HttpError): void =>
      result instanceof HttpError ? this.#fail(call, result) : this.#handle(call, route, result)
    this.#reader.read(call.message, done, route.body.bytesMax)
  }

  #handle(call: Call, route: Route, bytes: Buffer | undefined): void {
    let result: HttpResponse | Promise<HttpResponse>
    try {
      if (bytes !== undefined) this.#readBody(call, route.body!, bytes)
      result = route.handle(call)
    } catch (error) {
      return this.#fail(call, error)
    } finally {
      // A parsed body can be many times the size of its text, so it is not kept while the handler waits.
      call.body = undefined
      call.bodyText = ''
    }
    if (!(result instanceof Promise)) return this.#respondSoon(call, result)
    result.then(
      (response) => this.#respond(call, response),
      (error: unknown) => this.#fail(call, error),
    )
  }

  #readBody(call: Call, expected: NonNullable<Route['body']>, bytes: Buffer): void {
    call.bodyBytes = bytes.length
    if (bytes.length === 0) {
      if (expected.isRequired) throw new HttpError('badBody', 'the request needs a JSON body.')
      return
    }
    const { mediaTypes, schema } = expected
    const { 'content-type': contentType = '', 'content-encoding': encoding } = call.message.headers
    // A missing or form Content-Type is never taken for JSON: any web page can send those without a CORS preflight.
    call.mediaType = mediaTypeOf(contentType)
    if (!mediaTypes.includes(call.mediaType)) {
      throw new HttpError('mediaType', `set Content-Type to one of ${mediaTypes.join(', ')}.`)
    }
    if (encoding !== undefined && encoding.toLowerCase() !== 'identity') {
      throw new HttpError('mediaType', 'send the body uncompressed, without Content-Encoding.')
    }
    call.bodyText = decodeBody(bytes, contentType)
    if (call.mediaType === FORM_TYPE) return
    call.body = parseBody(call.bodyText, this.#options.limits)
    this.#validator.validateBody(schema, call.body)
  }

  #fail(call: Call, error: unknown): void {
    this.#respond(call, this.#options.formatError(error))
  }

  /**
   * Writes the responses of one turn of the event loop together. Otherwise a client or proxy with many connections
   * falls asleep between two of them, and waking it costs more than a simple request.
   */
  #respondSoon(call: Call, response: HttpResponse): void {
    if (this.#ready.push([call, response]) === 1) setImmediate(() => this.respondToReady())
  }

  /** Writes the responses that are waiting for the end of this turn. */
  respondToReady(): void {
    const ready = this.#ready
    this.#ready = []
    for (const [call, response] of ready) {
      try {
        this.#respond(call, response)
      } catch {
        // A response that cannot be written, such as one with an invalid header, must not end the process.
        if (!call.response.writableEnded) call.response.destroy()
      }
    }
  }

  #respond(
    call: Call,
    { status, contentType, bytes, body: text = '', headers, stream, onSent }: HttpResponse,
  ): void {
    const { message, response, route } = call
    const body = bytes ?? text
    const responseBytes = Buffer.byteLength(body)
    const head: Record<string, string> = headers === undefined ? {} : { ...headers }
    if (contentType !== undefined) head['content-type'] = contentType
    if (status !== 204 && stream === undefined) head['content-length'] = String(responseBytes)
    if (this.isStopping || stream !== undefined) head['connection'] = 'close'
    this.activeRequests--
    if (onSent !== undefined) watchDelivery(call, onSent)
    response.writeHead(status, head)
    if (stream === undefined) response.end(body)
    else stream(sinkOf(call))
    if (stream !== undefined || message.socket.writableLength > 0) {
      response.setTimeout(this.#options.limits.transferMsMax)
    }
    this.#options.onExchange?.({
      method: message.method ?? '',
      path: call.path,
      route,
      status,
      requestBytes: call.bodyBytes,
      responseBytes,
    })
  }
}

function sinkOf(call: Call): ResponseSink {
  const { response } = call
  const { socket } = call.message
  return {
    write: (text, onWritten) => void response.write(text, onWritten),
    end: () => void response.end(),
    destroy: () => void socket.destroy(),
    onClose: (listener) => (socket.destroyed ? listener() : void socket.once('close', listener)),
  }
}

/**
 * Calls `onSent` with whether an HTTP response was written completely. It also listens for the socket's `close`,
 * because Node.js emits no event on a response that is still queued behind another one (HTTP pipelining).
 */
function watchDelivery(call: Call, onSent: (isSent: boolean) => void): void {
  if (call.isAborted()) return onSent(false)
  const { message, response } = call
  const { socket } = message
  const settle = (): void => {
    socket.off('close', settle)
    response.off('finish', onFinish)
    message.off('end', settle)
    onSent(!socket.destroyed && socket.errored === null)
  }
  const onFinish = (): void => (message.complete ? settle() : void message.on('end', settle))
  socket.on('close', settle)
  response.prependListener('finish', onFinish)
}
