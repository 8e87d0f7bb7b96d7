import type { Clock } from '@samsa/base'
import type { Peer, RaftRequest, RaftResponse, SendFailure } from './core/index.ts'

export type RaftOutcome =
  | { readonly response: RaftResponse; readonly failure?: never }
  | { readonly failure: SendFailure; readonly response?: never }

/**
 * Sends requests to other replicas of the metadata log. Requests to one replica may be reordered. Each request's
 * callback is called once, never synchronously, and no later than the request timeout. The failure `unsupported`
 * means that the peer has no API version that can express the request.
 */
export interface RaftTransport {
  send(to: Peer, request: RaftRequest, done: (outcome: RaftOutcome) => void): void
  /** Closes the connections. Requests in flight fail. */
  close(): void
}

/**
 * Handles requests from other replicas of the metadata log. The response callback is called at most once, possibly
 * much later.
 */
export interface RaftService {
  handle(request: RaftRequest, respond: (response: RaftResponse) => void): void
}

/** A transport for a single-node quorum. Every request fails as unreachable. */
export function unconnectedTransport(clock: Clock): RaftTransport {
  return {
    send: (_to, _request, done) => clock.afterIo(() => done({ failure: 'unreachable' })),
    close: () => {},
  }
}
