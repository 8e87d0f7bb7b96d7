import { type NodeId, type Offset, offset } from '@samsa/base'
import { FETCH_BYTES_MAX, FETCH_WAIT_MS_MAX, type Peer } from './config.ts'
import { hear } from './hear.ts'
import { forgotten, holdBack, send } from './links.ts'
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
import type { Turn } from './turn.ts'
import { truncatedVoters } from './voter-history.ts'

/**
 * The follower side of Raft replication. A follower pulls records, and each fetch offset acknowledges the records
 * before it.
 */

/** Fetches the next records or snapshot chunk. Waits while earlier records are still being written to disk. */
export function fetchFrom(turn: Turn, peer: Peer): boolean {
  const { config, state } = turn
  const { epoch, highWatermark, isLogBusy, log, role } = state
  if (isLogBusy) return false
  if (role.name === 'follower' && role.snapshot !== null && peer.id === state.leaderId) {
    const { id: snapshot, positionBytes: position } = role.snapshot
    const bytesMax = FETCH_BYTES_MAX
    const replica = config.self
    const request = { epoch, replica, snapshot, position, bytesMax }
    return send(turn, peer, { api: 'FetchSnapshot', ...request })
  }
  return send(turn, peer, {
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
 * Handles a fetch response. A replica that responds without an error is the epoch's leader, whichever address
 * reached it.
 */
export function onFetchResponse(turn: Turn, peerId: NodeId, response: FetchResponse): void {
  if (hear(turn, response) || response.error !== 'NONE') return
  followWhereFound(turn, response)
  const { role, isLogBusy } = turn.state
  // Back off, or the unusable response would be requested again immediately.
  if (role.name !== 'follower') return holdBack(turn, peerId)
  if (isLogBusy) return
  heardLeader(turn, role)
  if (response.diverging !== null) return truncate(turn, response.diverging)
  if (response.snapshot !== null) return beginSnapshot(turn, response.snapshot)
  const { records, highWatermark } = response
  raiseLeaderHighWatermark(turn, highWatermark)
  if (records.length === 0) return
  occupyLog(turn)
  turn.emit({ kind: 'appendFetched', epoch: turn.state.epoch, records })
}

/** Adopts the endpoints in the leader's own response, because those learned from other replicas may be outdated. */
function followWhereFound(turn: Turn, { epoch, leaderEndpoints, leaderId }: FetchResponse): void {
  const { config, state } = turn
  const isKnown = leaderId === state.leaderId && leaderId !== config.self.id
  const told = peerAt(config, leaderId, leaderEndpoints)
  if (!isKnown || told === undefined) return
  if (state.role.name === 'prospective') {
    return toFollower(turn, epoch, leaderId, leaderEndpoints)
  }
  // A response names only one endpoint. If it matches, keep the leader's other known endpoints.
  const known = peerAt(config, leaderId, state.leaderEndpoints)
  if (known?.host === told.host && known.port === told.port) return
  if (state.role.name === 'follower') turn.update({ leaderEndpoints })
}

/**
 * Marks the log busy and abandons requests in flight. An observer may also have fetched from another address, and
 * that response would no longer continue the log.
 */
function occupyLog(turn: Turn): void {
  turn.update({ isLogBusy: true, links: forgotten(turn.state.links) })
}

function heardLeader(turn: Turn, role: Follower): void {
  const fetchDeadlineMs = turn.nowMs + turn.config.fetchTimeoutMs
  turn.update({ role: { ...role, fetchDeadlineMs, isLeaderHeard: true } })
}

function raiseLeaderHighWatermark(turn: Turn, highWatermark: Offset): void {
  const { role } = turn.state
  if (role.name !== 'follower' || highWatermark <= role.leaderHighWatermark) return
  turn.update({ role: { ...role, leaderHighWatermark: highWatermark } })
}

/**
 * Advances the follower's high watermark to the leader's, capped at the local log end. Up to there, the two logs
 * are identical.
 */
export function followHighWatermark(turn: Turn): void {
  const { role, log, highWatermark, isLogBusy } = turn.state
  if (role.name !== 'follower' || isLogBusy) return
  const known = Math.min(role.leaderHighWatermark, log.endOffset)
  if (known > highWatermark) turn.update({ highWatermark: offset(known) })
}

function truncate(turn: Turn, end: OffsetAndEpoch): void {
  const { highWatermark, leaderId, log, voters } = turn.state
  const endOffset = truncationOffset(log, end)
  if (endOffset < highWatermark || isBefore(end, log.newestSnapshot)) {
    const what = `the leader shares the metadata log only up to offset ${end.offset}`
    return loseNothing(turn, `${what} of epoch ${end.epoch}`)
  }
  const cut = truncatedLog(log, endOffset)
  // Truncation may remove only an epoch of this replica that never got a record.
  const isCut = endOffset < log.endOffset || cut.epochs.length < log.epochs.length
  // Nothing to truncate. Back off, because an immediate retry would get the same response.
  if (!isCut) return holdBack(turn, leaderId)
  occupyLog(turn)
  turn.update({ log: cut, voters: truncatedVoters(voters, endOffset) })
  turn.emit({ kind: 'truncate', endOffset })
}

/**
 * Whether the leader's log ends before the local snapshot. A snapshot has only committed records, so such a leader
 * has lost some.
 */
function isBefore(end: OffsetAndEpoch, snapshot: OffsetAndEpoch | null): boolean {
  return snapshot !== null && !isAtLeast(end, snapshot)
}

/** Stops this replica instead of following the leader, because it may hold the last copy of committed records. */
function loseNothing(turn: Turn, why: string): void {
  const committed = `what is below ${turn.state.highWatermark} is committed`
  const reason = `${why}, and ${committed}: a majority of the voters has lost it`
  turn.emit({ kind: 'fail', reason })
}

/**
 * Starts fetching a snapshot (KIP-630), because the leader's log starts after this log's end or with a different
 * epoch.
 */
function beginSnapshot(turn: Turn, id: OffsetAndEpoch): void {
  const { highWatermark, leaderId, log, role } = turn.state
  if (role.name !== 'follower') return
  if (id.offset <= log.endOffset && isAtLeast(endOf(log), id)) {
    // An Apache Kafka leader sends a snapshot id to a follower whose log ends at the leader's log start with
    // divergent records.
    if (id.offset === log.endOffset && id.epoch !== lastEpochOf(log)) return truncate(turn, id)
    // Loading this snapshot would move the log backward. Retry later, when the leader may respond differently.
    return holdBack(turn, leaderId)
  }
  const isCommittedShared = truncationOffset(log, id) >= highWatermark && id.offset > highWatermark
  if (!isCommittedShared || isBefore(id, log.newestSnapshot)) {
    return loseNothing(turn, `the leader begins at snapshot ${id.offset} of epoch ${id.epoch}`)
  }
  if (role.snapshot !== null && isSame(role.snapshot.id, id)) return
  turn.update({ role: { ...role, snapshot: { id, positionBytes: 0 } } })
}

function isSame(one: OffsetAndEpoch, other: OffsetAndEpoch): boolean {
  return one.offset === other.offset && one.epoch === other.epoch
}

export function onFetchSnapshotResponse(
  turn: Turn,
  peerId: number,
  response: FetchSnapshotResponse,
): void {
  if (hear(turn, response)) return
  const { role, isLogBusy, leaderId } = turn.state
  if (role.name !== 'follower' || isLogBusy || leaderId !== peerId || role.snapshot === null) return
  const { id, positionBytes } = role.snapshot
  const { bytes, error, position, sizeBytes, snapshot } = response
  if (
    error !== 'NONE' ||
    !isSame(snapshot, id) ||
    position !== positionBytes ||
    bytes.length === 0
  ) {
    // The leader has probably deleted this snapshot. Its next fetch response names a newer one.
    turn.update({ role: { ...role, snapshot: null } })
    if (error === 'NONE') holdBack(turn, leaderId)
    return
  }
  heardLeader(turn, role)
  const end = position + bytes.length
  const isLast = end >= sizeBytes
  const progress = isLast ? null : { id, positionBytes: end }
  const following = turn.state.role as Follower
  occupyLog(turn)
  turn.update({ role: { ...following, snapshot: progress } })
  turn.emit({ kind: 'storeSnapshot', snapshot: id, position, bytes, isLast })
}
