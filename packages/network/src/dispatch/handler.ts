import type { Admission, Answer } from '@samsa/base'
import type { Api } from '@samsa/protocol'
import type { RequestContext } from './context.ts'

/**
 * Meaning of one API, and nothing else: framing, order, versions and errors are the dispatcher's. It
 * names the services that it needs where it is to serve without a whole node.
 */
export interface Handler<Request, Response, in Services> {
  readonly api: Api<Request, Response>
  /** Served versions, both ends included: a subset of the schema's. */
  readonly versions: readonly [min: number, max: number]
  /**
   * True where a later request of the same API may start before this one has taken effect, because
   * the state's own queue keeps their order (Produce: the partition's).
   */
  readonly keepsOwnOrder?: boolean
  /**
   * True where a request waits until an earlier one of the same API on its connection is answered, so
   * that what one connection is owed stays bounded (Fetch).
   */
  readonly isOneAtATime?: boolean
  /** Advertised versions where they differ from the served ones (Produce: min 0, KAFKA-18659). */
  readonly advertised?: readonly [min: number, max: number]
  /**
   * True where a client may not expect an answer (Produce with acks=0). Then a request that is refused
   * before it was understood closes its connection; others are told INVALID_REQUEST.
   */
  readonly mayWantNoAnswer?: boolean
  /**
   * Whether the active controller decides the request: where that is another node, it is passed on to it.
   * `admit` is called all the same where no controller answers in time, and says so in the API's words.
   */
  isForController?(request: Request, context: RequestContext<Services>): boolean
  /**
   * Called synchronously, in arrival order of the connection. The frame behind `view` fields lives
   * until effect and response have both settled.
   * An exception is a bug of ours: UNKNOWN_SERVER_ERROR cannot be told in general, so the connection
   * closes and the error is logged.
   */
  admit(request: Request, context: RequestContext<Services>): Admission<Answer<Response>>
}

/** A handler whose types the table does not know. */
export type AnyHandler<Services> = Handler<unknown, unknown, Services>
