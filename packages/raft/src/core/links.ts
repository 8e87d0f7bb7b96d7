import type { NodeId } from '@samsa/base'
import { type Peer, RETRY_BACKOFF_MS_MAX } from './config.ts'
import type { OutboundId } from './events.ts'
import type { RaftRequest } from './messages.ts'
import type { Link } from './state.ts'
import type { Turn } from './turn.ts'

/** One request at a time goes to a replica, and none for a while after it could not be reached. */

/** False when it is not the time: a request is under way there, or it failed a moment ago. */
export function send(turn: Turn, to: Peer, request: RaftRequest): boolean {
  const { links, nextRequestId } = turn.state
  const link = links.find(({ peerId }) => peerId === to.id)
  if (link !== undefined && !isFree(link, turn.nowMs)) return false
  const used = { peerId: to.id, requestId: nextRequestId, failures: 0, retryMs: 0, ...link }
  turn.update({
    links: replaced(links, { ...used, requestId: nextRequestId }),
    nextRequestId: nextRequestId + 1,
  })
  turn.emit({ kind: 'send', id: nextRequestId, to, request })
  return true
}

export function isFree(link: Link, nowMs: number): boolean {
  return link.requestId === 0 && link.retryMs <= nowMs
}

/** Whose answer or failure this is; undefined when nobody waits for it any more. */
export function linkOf(turn: Turn, requestId: OutboundId): Link | undefined {
  return turn.state.links.find((link) => link.requestId === requestId)
}

/** The replica has answered: it may be asked again at once. */
export function answered(turn: Turn, { peerId }: Link): void {
  dropLink(turn, peerId)
}

/** Neither its failures nor the answer that it still owes count any more. */
export function dropLink(turn: Turn, peerId: NodeId): void {
  turn.update({ links: turn.state.links.filter((link) => link.peerId !== peerId) })
}

/** Failures that were so long ago say nothing any more. */
const FAILURES_MS_MAX = 60_000

/** It is not asked again for a while, longer with every failure in a row, and at least for `waitMsMin`. */
export function holdBack(turn: Turn, peerId: NodeId, waitMsMin = 0): void {
  const { links } = turn.state
  const link = links.find((known) => known.peerId === peerId)
  const failures = (link?.failures ?? 0) + 1
  const growingMs = turn.config.retryBackoffMs * 2 ** Math.min(failures - 1, 10)
  const waitMs = Math.max(Math.min(growingMs, RETRY_BACKOFF_MS_MAX), waitMsMin)
  const held = { peerId, requestId: 0, failures, retryMs: turn.nowMs + waitMs }
  // Whoever wants a voter added names a replica, any number of them one after the other.
  const recent = links.filter(
    ({ requestId, retryMs }) => requestId !== 0 || turn.nowMs - retryMs < FAILURES_MS_MAX,
  )
  turn.update({ links: replaced(recent, held) })
}

/**
 * Answers to what was asked in an earlier role mean nothing to the next one. `newLeaderId` is asked at
 * once: that it refused a vote a moment ago says nothing against it.
 */
export function forgotten(links: readonly Link[], newLeaderId?: NodeId): readonly Link[] {
  return links.flatMap((link) => {
    if (link.peerId === newLeaderId) return []
    return link.requestId === 0 ? link : { ...link, requestId: 0 }
  })
}

function replaced(links: readonly Link[], link: Link): readonly Link[] {
  const at = links.findIndex(({ peerId }) => peerId === link.peerId)
  return at < 0 ? [...links, link] : links.with(at, link)
}
