import {
  type RequestOutcome,
  CLOSE_CONNECTION,
  Completion,
  NO_RESPONSE,
  type Result,
  failure,
  success,
} from '@samsa/base'
import {
  type Api,
  DecodeError,
  describeQuorumApi,
  EncodeError,
  ErrorCode,
  negotiate,
  type RequestHeader,
  type ServedVersions,
  Writer,
} from '@samsa/protocol'
import type { ConnectionInfo } from '../connection/connection-info.ts'
import { tellsError } from '../metrics/error-counts.ts'
import type { RequestQuotas } from '../throttling/request-quotas.ts'
import { RequestContext } from './context.ts'
import type { HandlerTable } from './handler-table.ts'
import { writeResponse } from './write-response.ts'

/** The encoded response to a forwarded request, or the error code for its Envelope. */
export type PassedOn = Result<Uint8Array, number>

/**
 * Runs requests that have no connection of their own: a node's requests to itself, and client requests forwarded by
 * a broker.
 */
export class InnerRequests<Services> {
  readonly #table: HandlerTable<Services>
  readonly #services: Services
  readonly #quotas: RequestQuotas<Services> | undefined
  readonly #versionsOf: (apiKey: number) => ServedVersions | undefined

  constructor(table: HandlerTable<Services>, services: Services, quotas?: RequestQuotas<Services>) {
    this.#quotas = quotas
    this.#table = table
    this.#services = services
    this.#versionsOf = (apiKey) => table.get(apiKey)?.versions
  }

  /** Runs a request in its newest version. Resolves with undefined if the API is not served or gives no response. */
  ask<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
    from: ConnectionInfo,
  ): Completion<Response | undefined> {
    const served = this.#table.get(api.key)
    if (served === undefined) return Completion.of<Response | undefined>(undefined)
    const header: RequestHeader = {
      requestApiKey: api.key,
      requestApiVersion: served.versions.max,
      correlationId: 0,
      clientId: null,
      unknownTaggedFields: null,
    }
    const context = new RequestContext(this.#services, from, header, 0)
    const { response } = served.handler.admit(request, context)
    return later(response).map((answer) => {
      context.sent()
      return isAnswer(answer) ? (answer as Response) : undefined
    })
  }

  /**
   * Runs a forwarded request frame (header and body). A NOT_CONTROLLER response becomes an Envelope error, so that
   * the broker retries with the new controller.
   */
  pass(frame: Uint8Array, from: ConnectionInfo): Completion<PassedOn> {
    const negotiated = negotiate(frame, this.#versionsOf)
    if (negotiated.kind !== 'serve') return refused(ErrorCode.UNSUPPORTED_VERSION)
    const { api, header, reader } = negotiated
    const { correlationId, requestApiVersion: version } = header
    const served = this.#table.get(api.key)!
    // Only client APIs can be forwarded. Votes, heartbeats and Envelopes are tied to their own connection.
    if (served.handler.isForController === undefined) return refused(ErrorCode.INVALID_REQUEST)
    let request: unknown
    try {
      request = api.request.decode(reader, version)
    } catch (error) {
      if (error instanceof DecodeError) return refused(ErrorCode.INVALID_REQUEST)
      throw error
    }
    const context = new RequestContext(this.#services, from, header, frame.length)
    const quotas = this.#quotas
    if (quotas?.isActive === true) context.charge = quotas.charge(context, request, quotas.nowMs())
    const { response } = served.handler.admit(request, context)
    context.charge?.admitted()
    return later(response).map((answer): PassedOn => {
      if (!isAnswer(answer)) return failure(ErrorCode.UNKNOWN_SERVER_ERROR)
      if (tellsError(api.name, answer, version, standbyErrorOf(api.key))) {
        return failure(ErrorCode.NOT_CONTROLLER)
      }
      const writer = new Writer()
      const { charge } = context
      try {
        writeResponse(
          writer,
          api,
          version,
          correlationId,
          charge?.withThrottleTime(answer) ?? answer,
        )
      } catch (error) {
        if (!(error instanceof EncodeError)) throw error
        // Throwing would close the broker's connection, which also carries the requests of its other clients.
        context.sent()
        return failure(ErrorCode.UNKNOWN_SERVER_ERROR)
      }
      charge?.encoded(writer.sizeBytes)
      const bytes = writer.finishBytes()
      context.sent()
      return success(bytes)
    })
  }
}

const isAnswer = (answer: RequestOutcome<unknown>): boolean =>
  answer !== NO_RESPONSE && answer !== CLOSE_CONNECTION

const refused = (errorCode: number): Completion<PassedOn> =>
  Completion.of<PassedOn>(failure(errorCode))

const later = <Value>(value: Value | Completion<Value>): Completion<Value> =>
  value instanceof Completion ? value : Completion.of(value)

/**
 * The error that a standby controller returns for an API. Apache Kafka's brokers switch controllers only if the
 * Envelope itself fails.
 */
function standbyErrorOf(apiKey: number): number {
  return apiKey === describeQuorumApi.key
    ? ErrorCode.NOT_LEADER_OR_FOLLOWER
    : ErrorCode.NOT_CONTROLLER
}
