import type { Api } from '@samsa/protocol'
import type { Peer, RaftRequest, RaftResponse } from '../core/index.ts'

/** Values that Kafka's wire format needs but that the Raft core's messages omit. */
export interface WireContext {
  readonly clusterId: string
  /**
   * The name of the listener whose endpoints are sent to other Raft replicas. Endpoints in responses have only a
   * host and port, so they are stored under this name too.
   */
  readonly listenerName: string
  /**
   * This replica's address as the requester sees it. Used as the leader's address in responses if this replica is
   * the KRaft leader and has no endpoint for the request's listener.
   */
  readonly self?: Peer
}

/** The client side of a Raft API. `In` is Kafka's request type and `Out` its response type. */
export interface OutboundApi<Request extends RaftRequest, Response extends RaftResponse, In, Out> {
  readonly api: Api<In, Out>
  /** Returns the oldest API version that can express the whole request. */
  versionMin(request: Request): number
  writeRequest(request: Request, context: WireContext, version: number): In
  /** A malformed response is decoded as UNKNOWN_SERVER_ERROR with epoch −1, which the Raft state machine ignores. */
  readResponse(message: Out, context: WireContext, request: Request): Response
}

/** The client and server sides of a Raft API. */
export interface WireApi<
  Request extends RaftRequest,
  Response extends RaftResponse,
  In,
  Out,
> extends OutboundApi<Request, Response, In, Out> {
  readRequest(message: In, context: WireContext): DecodedRequest<Request, Out>
  writeResponse(response: Response, context: WireContext, version: number): Out
}

/** A decoded Raft request, or an error response if the request is for another cluster or another log. */
export type DecodedRequest<Request, Out> =
  | { readonly request: Request; readonly errorResponse?: never }
  | { readonly errorResponse: Out; readonly request?: never }
