import {
  type Admission,
  type RequestOutcome,
  assert,
  type Clock,
  CLOSE_CONNECTION,
  Completion,
  type Frame,
  type Logger,
  type NamedLoggers,
  NO_RESPONSE,
  type Piece,
  toBuffer,
} from '@samsa/base'
import {
  BatchChecks,
  DecodeError,
  ErrorCode,
  negotiate,
  type Reader,
  type RequestHeader,
  type ServedVersions,
  STEP_ELEMENTS,
  Writer,
  WriterChunks,
} from '@samsa/protocol'
import type { Connection } from '../connection/connection.ts'
import type { OrderRule } from '../connection/effect-gate.ts'
import type { ResponseSlot } from '../connection/response-order.ts'
import type { ClientLoads } from '../metrics/client-loads.ts'
import type { RequestMetrics } from '../metrics/request-metrics.ts'
import type { RequestQuotas } from '../throttling/request-quotas.ts'
import { ActiveRequest } from './active-request.ts'
import { RequestContext } from './context.ts'
import { forwardedAdmission, type Forwarder } from './forwarder.ts'
import type { HandlerTable, ServedApi } from './handler-table.ts'
import type { Interceptor } from './interceptor.ts'
import { LARGE_REQUEST_BYTES, LargeMessages } from './large-messages.ts'
import { readResponse, writeResponse } from './response-codec.ts'

const SIZE_PREFIX_BYTES = 4

interface DispatcherServices {
  readonly clock: Clock
  readonly logger: Logger
  readonly loggers: NamedLoggers
}

export interface DispatcherOptions<Services = unknown> {
  /** Request metrics. If absent, requests are not timed. */
  readonly metrics?: RequestMetrics | undefined
  readonly clients?: ClientLoads | undefined
  readonly intercept?: Interceptor | undefined
  /** Forwards requests to the active controller. If absent, all requests are handled locally. */
  readonly forwarder?: Forwarder | undefined
  readonly quotas?: RequestQuotas<Services> | undefined
}

/**
 * Dispatches request frames to handlers: reads the header, finds the handler, decodes and starts the request, and puts
 * the response into the connection's response queue. As in Kafka, an invalid request closes the connection, except that
 * ApiVersions with an unknown version gets UNSUPPORTED_VERSION in v0 format.
 */
export class Dispatcher<Services extends DispatcherServices> {
  readonly #table: HandlerTable<Services>
  readonly #services: Services
  readonly #intercept: Interceptor | undefined
  readonly #logger: Logger
  readonly #requestLogger: Logger
  readonly #chunks = new WriterChunks()
  readonly #writer = new Writer({ chunks: this.#chunks })
  readonly #large: LargeMessages
  readonly #versionsOf: (apiKey: number) => ServedVersions | undefined
  readonly #metrics: RequestMetrics | undefined
  readonly #clients: ClientLoads | undefined
  readonly #forwarder: Forwarder | undefined
  readonly #quotas: RequestQuotas<Services> | undefined

  constructor(
    table: HandlerTable<Services>,
    services: NoInfer<Services>,
    options: DispatcherOptions<NoInfer<Services>> = {},
  ) {
    this.#metrics = options.metrics
    this.#clients = options.clients
    this.#table = table
    this.#large = new LargeMessages(services.clock)
    this.#services = services
    this.#intercept = options.intercept
    this.#forwarder = options.forwarder
    this.#quotas = options.quotas
    this.#logger = services.logger
    this.#requestLogger = services.loggers.get('kafka.request.logger')
    this.#versionsOf = (apiKey) => table.get(apiKey)?.versions
  }

  orderRule(apiKey: number): OrderRule | undefined {
    return this.#table.get(apiKey)?.order
  }

  /**
   * Decodes and dispatches a request, taking ownership of `frame`. The frame is released after decoding or, if the
   * request points into it, once the request has taken effect and its response is ready.
   */
  admit(connection: Connection, frame: Frame, slot: ResponseSlot): void {
    const negotiated = negotiate(frame.bytes, this.#versionsOf)
    if (negotiated.kind === 'close') {
      connection.warnRejected(negotiated.reason, frame.bytes)
      frame.release()
      return connection.closeInOrder(negotiated.reason, slot)
    }
    const { header } = negotiated
    const served = this.#table.get(header.requestApiKey)
    assert(served !== undefined, 'an API that the listener supports must have a request handler')
    if (negotiated.kind === 'answer') {
      // Respond in v0 format, which every client can parse.
      const oldest = { ...header, requestApiVersion: 0 }
      const active = this.#begin(connection, frame, slot, served, oldest)
      return this.#rejectUndecoded(active, negotiated.response, this.#quotas?.nowMs() ?? 0)
    }
    this.#serve(this.#begin(connection, frame, slot, served, header), negotiated.reader)
  }

  #begin(
    connection: Connection,
    frame: Frame,
    slot: ResponseSlot,
    served: ServedApi<Services>,
    header: RequestHeader,
  ): ActiveRequest<Services> {
    const { bytes, batchChecks } = frame
    const checks = batchChecks && new BatchChecks(bytes, batchChecks)
    this.#clients?.countRequest(
      connection,
      header.clientId,
      bytes.length,
      connection.intake.lastActiveMs,
    )
    const context = new RequestContext(this.#services, connection, header, bytes.length, checks)
    return new ActiveRequest(connection, slot, served, context, frame, this.#metrics)
  }

  #serve(active: ActiveRequest<Services>, reader: Reader): void {
    if (reader.bytesLeft >= LARGE_REQUEST_BYTES) return this.#serveLarge(active, reader)
    const startedMs = this.#quotas?.isActive === true ? this.#quotas.nowMs() : 0
    let request: unknown
    try {
      request = active.served.handler.api.request.decode(reader, active.context.version)
    } catch (error) {
      return this.#rejectMalformed(active, error as Error, startedMs)
    }
    this.#chargeAndRoute(active, request, startedMs)
  }

  #serveLarge(active: ActiveRequest<Services>, reader: Reader): void {
    const { connection, context, served } = active
    const startedMs = this.#quotas?.nowMs() ?? 0
    const decoded = this.#large.decode(served.handler.api, reader, context.version)
    const isPaused = !decoded.isSettled
    // No later request may overtake this one, even of an API that keeps its own order once it has started.
    if (isPaused) connection.effectBegins(context.apiKey, { ...served.order, keepsOwnOrder: false })
    decoded.whenSettled(
      ({ value, pausedMs }) => {
        if (connection.isOpen) this.#chargeAndRoute(active, value, startedMs + pausedMs)
        else active.close('the connection closed while its request was decoded')
        if (isPaused) connection.effectSettled()
      },
      (error) => {
        this.#rejectMalformed(active, error, startedMs)
        if (isPaused) connection.effectSettled()
      },
    )
  }

  #rejectMalformed(active: ActiveRequest<Services>, error: Error, startedMs: number): void {
    if (!(error instanceof DecodeError)) return this.#failed(active, error)
    const { handler } = active.served
    if (error.code !== 'PROTOCOL_TOO_MANY_ELEMENTS' || handler.mayExpectNoResponse === true) {
      active.connection.warnRejected(error.message, active.frameBytes)
      return active.close(error.message)
    }
    const response = handler.api.errorResponse(ErrorCode.INVALID_REQUEST, active.context.version)
    this.#rejectUndecoded(active, response, startedMs)
  }

  #chargeAndRoute(active: ActiveRequest<Services>, request: unknown, startedMs: number): void {
    active.times?.decoded(request)
    const quotas = this.#quotas
    if (quotas?.isActive !== true) return this.#route(active, request)
    const { connection, context } = active
    context.charge = quotas.charge(context, request, startedMs, connection)
    this.#route(active, request)
    context.charge?.admitted()
  }

  /**
   * Sends an error response to a request that could not be fully decoded. The time spent is still charged to the
   * client's quota, because the connection stays open and the attempt to decode may have been expensive.
   */
  #rejectUndecoded(
    active: ActiveRequest<Services>,
    errorResponse: unknown,
    startedMs: number,
  ): void {
    const { connection, context } = active
    if (this.#quotas?.isActive === true) {
      context.charge = this.#quotas.charge(context, undefined, startedMs, connection)
    }
    this.#respond(active, errorResponse)
  }

  #route(active: ActiveRequest<Services>, request: unknown): void {
    const { handler } = active.served
    if (handler.isForController?.(request, active.context) === true) {
      // If a test has installed a request interceptor, let it see the request before the request is forwarded to
      // the controller.
      if (this.#intercept !== undefined) return this.#run(active, request)
      if (this.#forward(active, request)) return
    }
    if (!handler.api.requestHasViews) active.releaseFrame()
    this.#run(active, request)
  }

  /** Forwards a request to the active controller. Returns false if this node must handle it. */
  #forward(active: ActiveRequest<Services>, request: unknown): boolean {
    const { connection } = active.context
    const forwarded = this.#forwarder?.forward(active.frameBytes, connection)
    if (forwarded === undefined) return false
    active.releaseFrame()
    // The connection's next request must wait until the forwarded request has taken effect, as it would for a
    // locally handled one.
    active.effectBegins()
    active.respondLater()
    forwarded.whenSettled(
      (result) => {
        if (result !== undefined) this.#relay(active, result)
        active.effectSettled()
        if (result === undefined) this.#run(active, request)
      },
      (error) => {
        active.effectSettled()
        this.#failed(active, error)
      },
    )
    return true
  }

  #relay(active: ActiveRequest<Services>, result: Uint8Array): void {
    if (active.context.charge !== undefined) return this.#relayCharged(active, result)
    const writer = this.#writer
    writer.beginFrame()
    writer.encoded(result)
    const { sizeBytes } = writer
    this.#send(active, writer.finishPieces(), sizeBytes, 0)
  }

  /** Decodes and re-encodes a forwarded response, to combine the controller's throttle time with this node's. */
  #relayCharged(active: ActiveRequest<Services>, result: Uint8Array): void {
    try {
      this.#respond(active, readResponse(active.served.handler.api, active.context.version, result))
    } catch (error) {
      this.#failed(active, error as Error)
    }
  }

  #run(active: ActiveRequest<Services>, request: unknown): void {
    try {
      const { effect, response, readAfter } = this.#admit(active, request)
      // An interceptor may delay the handler beyond the effect that it reports.
      if (active.served.handler.releasesFrameOnEffect === true && this.#intercept === undefined)
        active.releaseFrameOn(effect)
      if (effect !== undefined && !effect.isSettled) {
        active.effectBegins()
        effect.whenSettled(
          () => active.effectSettled(),
          (error) => {
            active.effectSettled()
            this.#failed(active, error)
          },
        )
      }
      if (readAfter !== undefined) active.holdReading(readAfter)
      if (response instanceof Completion) {
        active.respondLater()
        response.whenSettled(
          (result) => this.#respond(active, result),
          (error) => this.#failed(active, error),
        )
      } else this.#respond(active, response)
    } catch (error) {
      this.#failed(active, error as Error)
    }
  }

  #admit(active: ActiveRequest<Services>, body: unknown): Admission<unknown> {
    const { context, served } = active
    const { handler } = served
    if (this.#intercept === undefined) return handler.admit(body, context)
    const { version, clientId, connection } = context
    const request = { api: handler.api, version, clientId, connection, body }
    return this.#intercept(request, () => {
      const decideHere = (): Admission<unknown> => handler.admit(body, context)
      if (handler.isForController?.(body, context) !== true) return decideHere()
      const forwarded = this.#forwarder?.forward(active.frameBytes, connection)
      return forwarded === undefined
        ? decideHere()
        : forwardedAdmission(forwarded, request, decideHere)
    })
  }

  #respond(active: ActiveRequest<Services>, result: RequestOutcome<unknown>): void {
    if (result === NO_RESPONSE) return active.skip()
    if (result === CLOSE_CONNECTION)
      return active.close('the request handler closed the connection instead of responding')
    const writer = this.#writer
    const { api } = active.served.handler
    const { charge, version, correlationId } = active.context
    try {
      writer.beginFrame()
      writer.allowance = STEP_ELEMENTS
      writeResponse(writer, api, version, correlationId, charge?.withThrottleTime(result) ?? result)
    } catch (error) {
      return this.#failed(active, error as Error)
    }
    if (writer.gaps !== null) return this.#respondInSlices(active, result)
    active.times?.countErrors(result)
    const { sizeBytes } = writer
    this.#send(active, writer.finishPieces(), sizeBytes, 0)
  }

  #respondInSlices(active: ActiveRequest<Services>, response: unknown): void {
    const endEncoding = active.connection.memory?.beginEncoding(active.context.apiKey)
    const counting = active.times?.countErrorsInSteps(response)
    this.#large.finishResponse(this.#writer, counting).whenSettled(
      ({ value: pieces, pausedMs }) => {
        endEncoding?.()
        const sizeBytes = pieces.reduce((sum, { byteLength }) => sum + byteLength, 0)
        if (sizeBytes >= 2 ** 31)
          return this.#failed(active, new Error('the response exceeds 2 GiB'))
        toBuffer(pieces[0] as Uint8Array).writeInt32BE(sizeBytes - SIZE_PREFIX_BYTES)
        this.#send(active, pieces, sizeBytes, pausedMs)
      },
      (error) => {
        endEncoding?.()
        this.#failed(active, error)
      },
    )
  }

  #send(
    active: ActiveRequest<Services>,
    pieces: readonly Piece[],
    sizeBytes: number,
    pausedMs: number,
  ): void {
    active.context.charge?.encoded(sizeBytes, pausedMs)
    if (this.#requestLogger.isEnabled('debug')) this.#logRequest(active, sizeBytes)
    active.respond(pieces, sizeBytes, this.#chunks)
  }

  #logRequest({ context, served }: ActiveRequest<Services>, responseBytes: number): void {
    const { connection, correlationId, clientId, version, requestBytes } = context
    const { host, port } = connection.remote
    this.#requestLogger.log('debug', `completed ${served.handler.api.name}`, {
      version,
      correlationId,
      clientId,
      connection: `${host}:${port}`,
      requestBytes,
      responseBytes,
    })
  }

  /** Handles a bug: an exception in a handler, or a response that cannot be encoded in its version. */
  #failed(active: ActiveRequest<Services>, error: Error): void {
    const { context, served } = active
    this.#logger.log('error', `${served.handler.api.name} request failed; closing the connection`, {
      version: context.version,
      client: context.clientId,
      error: error.stack ?? error.message,
    })
    active.close('internal error')
  }
}
