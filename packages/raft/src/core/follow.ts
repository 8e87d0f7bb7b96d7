import { type NodeId, type Offset, offset } from '@samsa/base'
import { FETCH_BYTES_MAX, FETCH_WAIT_MS_MAX, type Peer } from './config.ts'
import { handleLeaderInfo } from './leader-discovery.ts'
import { abandonRequests, backOff, trySend } from './links.ts'
import {
  endOf,
  isAtLeast,
  lastEpochOf,
  type OffsetAndEpoch,
  truncatedLog,
  truncationOffset,
} from './log-view.ts'
import type { FetchResponse, FetchSnapshotResponse } from './messages.ts'
import type { Follower } from './state.ts'
import { peerAt } from './peers.ts'
import { toFollower } from './transitions.ts'
import type { StepContext } from './step-context.ts'
import { truncatedVoters } from './voter-history.ts'

/**
 * The follower side of Raft replication. A follower pulls records, and each fetch offset acknowledges the records
 * before it.
 */

/** Fetches the next records or snapshot chunk. Waits while earlier records are still being written to disk. */
export function fetchFrom(context: StepContext, peer: Peer): boolean {
  const { config, state } = context
  const { epoch, highWatermark, isLogBusy, log, role } = state
  if (isLogBusy) return false
  if (role.name === 'follower' && role.snapshot !== null && peer.id === state.leaderId) {
    const { id: snapshot, positionBytes: position } = role.snapshot
    const bytesMax = FETCH_BYTES_MAX
    const replica = config.self
    const request = { epoch, replica, snapshot, position, bytesMax }
    return trySend(context, peer, { api: 'FetchSnapshot', ...request })
  }
  return trySend(context, peer, {
    api: 'Fetch',
    epoch,
    replica: config.self,
    logEnd: endOf(log),
    highWatermark,
    waitMsMax: FETCH_WAIT_MS_MAX,
    bytesMax: FETCH_BYTES_MAX,
  })
}

/**
 * Applies a fetch response to this replica. A response without an error proves that the responder is the epoch's
 * KRaft leader, even if it was reached at an unexpected address.
 */
export function onFetchResponse(
  context: StepContext,
  peerId: NodeId,
  response: FetchResponse,
): void {
  if (handleLeaderInfo(context, response) || response.error !== 'NONE') return
  adoptLeaderEndpoints(context, response)
  const { role, isLogBusy } = context.state
  // This replica cannot use the fetch response unless it is a follower. Back off, or it would fetch again
  // immediately.
  if (role.name !== 'follower') return backOff(context, peerId)
  if (isLogBusy) return
  recordLeaderContact(context, role)
  if (response.diverging !== null) return truncate(context, response.diverging)
  if (response.snapshot !== null) return beginSnapshot(context, response.snapshot)
  const { records, highWatermark } = response
  raiseLeaderHighWatermark(context, highWatermark)
  if (records.length === 0) return
  occupyLog(context)
  context.emit({ kind: 'appendFetched', epoch: context.state.epoch, records })
}

/** Adopts the endpoints in the leader's own response, because those learned from other replicas may be outdated. */
function adoptLeaderEndpoints(
  context: StepContext,
  { epoch, leaderEndpoints, leaderId }: FetchResponse,
): void {
  const { config, state } = context
  const isKnown = leaderId === state.leaderId && leaderId !== config.self.id
  const reported = peerAt(config, leaderId, leaderEndpoints)
  if (!isKnown || reported === undefined) return
  if (state.role.name === 'prospective') {
    return toFollower(context, epoch, leaderId, leaderEndpoints)
  }
  // A response names only one of the leader's endpoints. If that one is unchanged, keep all the endpoints that are
  // already known.
  const known = peerAt(config, leaderId, state.leaderEndpoints)
  if (known?.host === reported.host && known.port === reported.port) return
  if (state.role.name === 'follower') context.update({ leaderEndpoints })
}

/**
 * Marks the log as being changed and abandons requests in flight. An observer may have a second fetch in flight to
 * another address, and that response would no longer match the log end.
 */
function occupyLog(context: StepContext): void {
  context.update({ isLogBusy: true, links: abandonRequests(context.state.links) })
}

function recordLeaderContact(context: StepContext, role: Follower): void {
  const fetchDeadlineMs = context.nowMs + context.config.fetchTimeoutMs
  context.update({ role: { ...role, fetchDeadlineMs, hasFetchedFromLeader: true } })
}

function raiseLeaderHighWatermark(context: StepContext, highWatermark: Offset): void {
  const { role } = context.state
  if (role.name !== 'follower' || highWatermark <= role.leaderHighWatermark) return
  context.update({ role: { ...role, leaderHighWatermark: highWatermark } })
}

/**
 * Advances the follower's high watermark to the leader's, capped at the local log end. Up to there, the two logs
 * are identical.
 */
export function followHighWatermark(context: StepContext): void {
  const { role, log, highWatermark, isLogBusy } = context.state
  if (role.name !== 'follower' || isLogBusy) return
  const known = Math.min(role.leaderHighWatermark, log.endOffset)
  if (known > highWatermark) context.update({ highWatermark: offset(known) })
}

function committedEndOf({ config, state }: StepContext): number {
  return Math.max(state.highWatermark, config.committedAtStart ?? -1)
}

function truncate(context: StepContext, end: OffsetAndEpoch): void {
  const { leaderId, log, voters } = context.state
  const endOffset = truncationOffset(log, end)
  if (endOffset < committedEndOf(context) || isBefore(end, log.newestSnapshot)) {
    const what = `the KRaft leader's metadata log matches this node's log only up to offset ${end.offset}`
    return failOnDataLoss(context, `${what} of epoch ${end.epoch}`)
  }
  const truncated = truncatedLog(log, endOffset)
  // A truncation may remove no records at all, only an epoch that this replica started but never wrote to.
  const isTruncated = endOffset < log.endOffset || truncated.epochs.length < log.epochs.length
  // The leader reported a divergence, but there is nothing to truncate. Back off, because an immediate retry would
  // get the same response.
  if (!isTruncated) return backOff(context, leaderId)
  occupyLog(context)
  context.update({ log: truncated, voters: truncatedVoters(voters, endOffset) })
  context.emit({ kind: 'truncate', endOffset })
}

/**
 * Whether the leader's log ends before the local snapshot. A snapshot has only committed records, so such a leader
 * has lost some.
 */
function isBefore(end: OffsetAndEpoch, snapshot: OffsetAndEpoch | null): boolean {
  return snapshot !== null && !isAtLeast(end, snapshot)
}

/**
 * Stops this replica instead of following a leader that has lost committed records, because this replica may hold
 * their last copy.
 */
function failOnDataLoss(context: StepContext, why: string): void {
  const committed = `everything below offset ${committedEndOf(context)} is committed`
  const reason = `${why}, but ${committed}: a majority of the voters has lost committed records`
  context.emit({ kind: 'fail', reason })
}

/**
 * Starts fetching a snapshot (KIP-630), because the leader's log starts after this log's end or with a different
 * epoch.
 */
function beginSnapshot(context: StepContext, id: OffsetAndEpoch): void {
  const { leaderId, log, role } = context.state
  if (role.name !== 'follower') return
  if (id.offset <= log.endOffset && isAtLeast(endOf(log), id)) {
    // An Apache Kafka leader sends a snapshot ID instead of a diverging epoch in one case: this log ends exactly at
    // the leader's log start, but in a different epoch. Truncate instead of fetching the snapshot.
    if (id.offset === log.endOffset && id.epoch !== lastEpochOf(log)) return truncate(context, id)
    // Loading this snapshot would move the log backward. Retry later, when the leader may respond differently.
    return backOff(context, leaderId)
  }
  const committed = committedEndOf(context)
  const isCommittedShared = truncationOffset(log, id) >= committed && id.offset > committed
  if (!isCommittedShared || isBefore(id, log.newestSnapshot)) {
    return failOnDataLoss(
      context,
      `the KRaft leader's metadata log starts with a snapshot at offset ${id.offset} of epoch ${id.epoch}`,
    )
  }
  if (role.snapshot !== null && isSame(role.snapshot.id, id)) return
  context.update({ role: { ...role, snapshot: { id, positionBytes: 0 } } })
}

function isSame(one: OffsetAndEpoch, other: OffsetAndEpoch): boolean {
  return one.offset === other.offset && one.epoch === other.epoch
}

export function onFetchSnapshotResponse(
  context: StepContext,
  peerId: number,
  response: FetchSnapshotResponse,
): void {
  if (handleLeaderInfo(context, response)) return
  const { role, isLogBusy, leaderId } = context.state
  if (role.name !== 'follower' || isLogBusy || leaderId !== peerId || role.snapshot === null) return
  const { id, positionBytes } = role.snapshot
  const { bytes, error, position, sizeBytes, snapshot } = response
  if (
    error !== 'NONE' ||
    !isSame(snapshot, id) ||
    position !== positionBytes ||
    bytes.length === 0
  ) {
    // Abandon the snapshot download, because the leader has probably deleted that snapshot. Its next fetch response
    // names a newer one.
    context.update({ role: { ...role, snapshot: null } })
    if (error === 'NONE') backOff(context, leaderId)
    return
  }
  recordLeaderContact(context, role)
  const end = position + bytes.length
  const isLast = end >= sizeBytes
  const progress = isLast ? null : { id, positionBytes: end }
  const following = context.state.role as Follower
  occupyLog(context)
  context.update({ role: { ...following, snapshot: progress } })
  context.emit({ kind: 'storeSnapshot', snapshot: id, position, bytes, isLast })
}
