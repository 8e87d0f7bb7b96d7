import type { NodeId } from '@samsa/base'
import { type Peer, RETRY_BACKOFF_MS_MAX } from './config.ts'
import type { OutboundId } from './events.ts'
import type { RaftRequest } from './messages.ts'
import type { PeerLink } from './state.ts'
import type { StepContext } from './step-context.ts'

/** Limits outbound Raft requests: at most one is in flight to each other replica, with a backoff after a failure. */

/** Sends a request. Returns false if one is already in flight to that replica or it is in backoff. */
export function trySend(context: StepContext, to: Peer, request: RaftRequest): boolean {
  const { links, nextRequestId } = context.state
  const link = links.find(({ peerId }) => peerId === to.id)
  if (link !== undefined && !isFree(link, context.nowMs)) return false
  const used = { peerId: to.id, requestId: nextRequestId, failures: 0, retryMs: 0, ...link }
  context.update({
    links: replaced(links, { ...used, requestId: nextRequestId }),
    nextRequestId: nextRequestId + 1,
  })
  context.emit({ kind: 'send', id: nextRequestId, to, request })
  return true
}

export function isFree(link: PeerLink, nowMs: number): boolean {
  return link.requestId === 0 && link.retryMs <= nowMs
}

/**
 * Finds the request and backoff state for the replica that a request was sent to; undefined if the request was
 * abandoned.
 */
export function linkOf(context: StepContext, requestId: OutboundId): PeerLink | undefined {
  return context.state.links.find((link) => link.requestId === requestId)
}

/**
 * Clears a replica's in-flight request and backoff after a successful response, so that the next request can be
 * sent immediately.
 */
export function onResponded(context: StepContext, { peerId }: PeerLink): void {
  dropLink(context, peerId)
}

/** Forgets a replica's failures and abandons its request in flight. */
export function dropLink(context: StepContext, peerId: NodeId): void {
  context.update({ links: context.state.links.filter((link) => link.peerId !== peerId) })
}

/** How long a replica's failed requests keep counting toward its retry backoff. */
const FAILURES_MS_MAX = 60_000

/** Starts a backoff for a replica. It grows with each consecutive failure and lasts at least `waitMsMin`. */
export function backOff(context: StepContext, peerId: NodeId, waitMsMin = 0): void {
  const { links } = context.state
  const link = links.find((known) => known.peerId === peerId)
  const failures = (link?.failures ?? 0) + 1
  const growingMs = context.config.retryBackoffMs * 2 ** Math.min(failures - 1, 10)
  const waitMs = Math.max(Math.min(growingMs, RETRY_BACKOFF_MS_MAX), waitMsMin)
  const held = { peerId, requestId: 0, failures, retryMs: context.nowMs + waitMs }
  // Forget old backoff entries, because AddRaftVoter requests can name any number of replicas.
  const recent = links.filter(
    ({ requestId, retryMs }) => requestId !== 0 || context.nowMs - retryMs < FAILURES_MS_MAX,
  )
  context.update({ links: replaced(recent, held) })
}

/**
 * Abandons the requests in flight when this replica changes its Raft role, because their responses no longer
 * matter. Also clears any retry backoff for the new KRaft leader, such as one left by a rejected vote request, so
 * that fetching can start at once.
 */
export function abandonRequests(
  links: readonly PeerLink[],
  newLeaderId?: NodeId,
): readonly PeerLink[] {
  return links.flatMap((link) => {
    if (link.peerId === newLeaderId) return []
    return link.requestId === 0 ? link : { ...link, requestId: 0 }
  })
}

function replaced(links: readonly PeerLink[], link: PeerLink): readonly PeerLink[] {
  const at = links.findIndex(({ peerId }) => peerId === link.peerId)
  return at < 0 ? [...links, link] : links.with(at, link)
}
