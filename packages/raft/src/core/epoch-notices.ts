import type { NodeId } from '@samsa/base'
import { hear, isBelievable, learn } from './hear.ts'
import type { InboundId } from './events.ts'
import { send } from './links.ts'
import type {
  BeginQuorumEpochRequest,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  RaftError,
} from './messages.ts'
import { voterPeer } from './peers.ts'
import { isReplica, type ReplicaKey } from './replica-key.ts'
import type { Leader, Resigned } from './state.ts'
import type { Turn } from './turn.ts'
import { toFollower } from './transitions.ts'
import { areSayable, sameEndpoints } from './voter-set.ts'

/** Handles BeginQuorumEpoch, with which a leader announces itself to voters that are not fetching. */

export function onBeginQuorumEpoch(
  turn: Turn,
  from: InboundId,
  request: BeginQuorumEpochRequest,
): void {
  const answer = (error: RaftError): void =>
    turn.reply(from, { api: 'BeginQuorumEpoch', ...turn.answer(error) })
  const error = noticeError(turn, request)
  if (error !== 'NONE') return answer(error)
  learn(turn, request)
  followElsewhere(turn, request)
  const isMeant = request.voter === null || isReplica(request.voter, turn.config.self)
  answer(isMeant ? 'NONE' : 'INVALID_VOTER_KEY')
}

/** Adopts the leader's own endpoints if they differ from those learned from other replicas. */
function followElsewhere(
  turn: Turn,
  { epoch, leaderEndpoints, leaderId }: BeginQuorumEpochRequest,
): void {
  const { state } = turn
  if (leaderEndpoints.length === 0 || state.leaderId !== leaderId) return
  if (sameEndpoints(state.leaderEndpoints, leaderEndpoints)) return
  toFollower(turn, epoch, leaderId, leaderEndpoints)
}

/**
 * Handles EndQuorumEpoch from a resigning leader. Its successors start elections in the listed order, without
 * waiting for the fetch timeout.
 */
export function onEndQuorumEpoch(
  turn: Turn,
  from: InboundId,
  request: EndQuorumEpochRequest,
): void {
  const error = noticeError(turn, request)
  if (error === 'NONE') {
    learn(turn, request)
    const { role, leaderId } = turn.state
    if (role.name === 'follower' && leaderId === request.leaderId) {
      const fetchDeadlineMs = turn.nowMs + turnToStandMs(turn, request.successors)
      turn.update({ role: { ...role, fetchDeadlineMs, isLeaderHeard: false } })
    }
  }
  turn.reply(from, { api: 'EndQuorumEpoch', ...turn.answer(error) })
}

function noticeError(
  turn: Turn,
  { epoch, leaderEndpoints, leaderId }: BeginQuorumEpochRequest | EndQuorumEpochRequest,
): RaftError {
  const { epoch: own, leaderId: known } = turn.state
  if (epoch < own) return 'FENCED_LEADER_EPOCH'
  if (leaderId < 0 || leaderId === turn.config.self.id) return 'INVALID_REQUEST'
  if (!isBelievable(own, epoch) || !areSayable(leaderEndpoints)) return 'INVALID_REQUEST'
  // An epoch has only one leader, so reject a conflicting claim.
  if (epoch === own && known >= 0 && known !== leaderId) return 'INVALID_REQUEST'
  return 'NONE'
}

/**
 * Returns the delay before this replica starts an election. The first successor starts immediately, the delay
 * doubles for each later one, and unlisted replicas wait longest.
 */
function turnToStandMs(turn: Turn, successors: readonly ReplicaKey[]): number {
  const { electionBackoffMsMax, self } = turn.config
  const position = successors.findIndex((successor) => isReplica(successor, self))
  if (position === 0) return 0
  if (position < 0) return electionBackoffMsMax
  return electionBackoffMsMax * 2 ** (position - successors.length)
}

/** Sends BeginQuorumEpoch to voters that have neither fetched nor been notified for half a fetch timeout. */
export function tellVoters(turn: Turn, role: Leader): void {
  const { config, nowMs, state } = turn
  const told = role.voters.map((voter) => {
    const { key } = voter
    if (key.id === config.self.id || nextNoticeMs(turn.config, voter) > nowMs) return voter
    const peer = voterPeer(turn, key.id)
    const request = {
      api: 'BeginQuorumEpoch',
      epoch: state.epoch,
      leaderId: config.self.id,
      leaderEndpoints: config.endpoints,
      voter: key,
    } as const
    return peer !== undefined && send(turn, peer, request) ? { ...voter, toldMs: nowMs } : voter
  })
  if (told.some((voter, index) => voter !== role.voters[index])) {
    turn.update({ role: { ...role, voters: told } })
  }
}

export function nextNoticeMs(
  { fetchTimeoutMs }: Turn['config'],
  { fetchedMs, toldMs }: Leader['voters'][number],
): number {
  return Math.max(fetchedMs, toldMs) + fetchTimeoutMs / 2
}

export function takeLeave(turn: Turn, role: Resigned): void {
  const { config, state } = turn
  for (const id of role.unacknowledged) {
    const peer = voterPeer(turn, id)
    if (peer === undefined) continue
    send(turn, peer, {
      api: 'EndQuorumEpoch',
      epoch: state.epoch,
      leaderId: config.self.id,
      leaderEndpoints: config.endpoints,
      successors: role.successors,
    })
  }
}

export function onEndQuorumEpochResponse(
  turn: Turn,
  voterId: NodeId,
  response: EndQuorumEpochResponse,
): void {
  if (hear(turn, response) || response.error !== 'NONE') return
  onToldOfEnd(turn, voterId)
}

/**
 * Stops sending EndQuorumEpoch to a voter that has acknowledged it or is not running. A restarted voter looks for
 * the leader anyway.
 */
export function onToldOfEnd(turn: Turn, voterId: NodeId): void {
  const { role } = turn.state
  if (role.name !== 'resigned') return
  const unacknowledged = role.unacknowledged.filter((id) => id !== voterId)
  turn.update({ role: { ...role, unacknowledged } })
}
