import type { NodeId } from '@samsa/base'
import { handleLeaderInfo, isPlausibleEpoch, updateLeader } from './leader-discovery.ts'
import type { InboundId } from './events.ts'
import { trySend } from './links.ts'
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  RaftError,
} from './messages.ts'
import { voterPeer } from './peers.ts'
import { isReplica, type ReplicaKey } from './replica-key.ts'
import type { Leader, Resigned } from './state.ts'
import type { StepContext } from './step-context.ts'
import { toFollower } from './transitions.ts'
import { areValidEndpoints, sameEndpoints } from './voter-set.ts'

/** Handles BeginQuorumEpoch, with which a leader announces itself to voters that are not fetching. */

export function onBeginQuorumEpoch(
  context: StepContext,
  from: InboundId,
  request: BeginQuorumEpochRequest,
): void {
  const respond = (error: RaftError): void =>
    context.reply(from, { api: 'BeginQuorumEpoch', ...context.leaderInfo(error) })
  const error = noticeError(context, request)
  if (error !== 'NONE') return respond(error)
  updateLeader(context, request)
  updateLeaderEndpoints(context, request)
  const isMeant = request.voter === null || isReplica(request.voter, context.config.self)
  respond(isMeant ? 'NONE' : 'INVALID_VOTER_KEY')
}

/**
 * Switches to the endpoints that the KRaft leader itself announces, if they differ from those learned from other
 * replicas.
 */
function updateLeaderEndpoints(
  context: StepContext,
  { epoch, leaderEndpoints, leaderId }: BeginQuorumEpochRequest,
): void {
  const { state } = context
  if (leaderEndpoints.length === 0 || state.leaderId !== leaderId) return
  if (sameEndpoints(state.leaderEndpoints, leaderEndpoints)) return
  toFollower(context, epoch, leaderId, leaderEndpoints)
}

/**
 * Handles EndQuorumEpoch from a resigning leader. Its successors start elections in the listed order, without
 * waiting for the fetch timeout.
 */
export function onEndQuorumEpoch(
  context: StepContext,
  from: InboundId,
  request: EndQuorumEpochRequest,
): void {
  const error = noticeError(context, request)
  if (error === 'NONE') {
    updateLeader(context, request)
    const { role, leaderId } = context.state
    if (role.name === 'follower' && leaderId === request.leaderId) {
      const fetchDeadlineMs = context.nowMs + successorDelayMs(context, request.successors)
      context.update({ role: { ...role, fetchDeadlineMs, hasFetchedFromLeader: false } })
    }
  }
  context.reply(from, { api: 'EndQuorumEpoch', ...context.leaderInfo(error) })
}

function noticeError(
  context: StepContext,
  { epoch, leaderEndpoints, leaderId }: BeginQuorumEpochRequest | EndQuorumEpochRequest,
): RaftError {
  const { epoch: own, leaderId: known } = context.state
  if (epoch < own) return 'FENCED_LEADER_EPOCH'
  if (leaderId < 0 || leaderId === context.config.self.id) return 'INVALID_REQUEST'
  if (!isPlausibleEpoch(own, epoch) || !areValidEndpoints(leaderEndpoints)) return 'INVALID_REQUEST'
  // An epoch has only one leader, so reject a conflicting claim.
  if (epoch === own && known >= 0 && known !== leaderId) return 'INVALID_REQUEST'
  return 'NONE'
}

/**
 * Returns how long this replica waits to start an election after the leader resigns. The leader's first preferred
 * successor starts immediately, the delay doubles for each later one, and all other replicas wait longest.
 */
function successorDelayMs(context: StepContext, successors: readonly ReplicaKey[]): number {
  const { electionBackoffMsMax, self } = context.config
  const position = successors.findIndex((successor) => isReplica(successor, self))
  if (position === 0) return 0
  if (position < 0) return electionBackoffMsMax
  return electionBackoffMsMax * 2 ** (position - successors.length)
}

/** Sends BeginQuorumEpoch to voters that have neither fetched nor been notified for half a fetch timeout. */
export function sendBeginQuorumEpoch(context: StepContext, role: Leader): void {
  const { config, nowMs, state } = context
  const updated = role.voters.map((voter) => {
    const { key } = voter
    if (key.id === config.self.id || nextNoticeMs(context.config, voter) > nowMs) return voter
    const peer = voterPeer(context, key.id)
    const request = {
      api: 'BeginQuorumEpoch',
      epoch: state.epoch,
      leaderId: config.self.id,
      leaderEndpoints: config.endpoints,
      voter: key,
    } as const
    return peer !== undefined && trySend(context, peer, request)
      ? { ...voter, notifiedMs: nowMs }
      : voter
  })
  if (updated.some((voter, index) => voter !== role.voters[index])) {
    context.update({ role: { ...role, voters: updated } })
  }
}

export function nextNoticeMs(
  { fetchTimeoutMs }: StepContext['config'],
  { fetchedMs, notifiedMs }: Leader['voters'][number],
): number {
  return Math.max(fetchedMs, notifiedMs) + fetchTimeoutMs / 2
}

export function sendEndQuorumEpoch(context: StepContext, role: Resigned): void {
  const { config, state } = context
  for (const id of role.unacknowledged) {
    const peer = voterPeer(context, id)
    if (peer === undefined) continue
    trySend(context, peer, {
      api: 'EndQuorumEpoch',
      epoch: state.epoch,
      leaderId: config.self.id,
      leaderEndpoints: config.endpoints,
      successors: role.successors,
    })
  }
}

export function onEndQuorumEpochResponse(
  context: StepContext,
  voterId: NodeId,
  response: EndQuorumEpochResponse,
): void {
  if (handleLeaderInfo(context, response) || response.error !== 'NONE') return
  onResignationAcknowledged(context, voterId)
}

/**
 * Stops sending EndQuorumEpoch to a voter that has acknowledged it or is not running. A restarted voter looks for
 * the leader anyway.
 */
export function onResignationAcknowledged(context: StepContext, voterId: NodeId): void {
  const { role } = context.state
  if (role.name !== 'resigned') return
  const unacknowledged = role.unacknowledged.filter((id) => id !== voterId)
  context.update({ role: { ...role, unacknowledged } })
}
