import { type LeaderEpoch, NO_NODE_ID, type NodeId } from '@samsa/base'
import type { LeaderAnswer, RaftResponse } from './messages.ts'
import { toFollower, toUnattached } from './transitions.ts'
import type { Turn } from './turn.ts'
import { voterOf } from './voter-set.ts'

/** No quorum gets there by elections: one a second for 34 years. */
const EPOCH_BELIEVED_MAX = 2 ** 30
/** How far others may be ahead where it did get there. */
const EPOCHS_AHEAD_MAX = 1000

/**
 * Whether others can be in that epoch. There is no way back from one, and none beyond the last that 32 bits
 * hold: who names it would end all elections with one request.
 */
export function isBelievable(own: LeaderEpoch, epoch: LeaderEpoch): boolean {
  return epoch <= Math.max(EPOCH_BELIEVED_MAX, own + EPOCHS_AHEAD_MAX)
}

/**
 * What another replica says of epoch and leader. True when that is all there is to it: the answer is of
 * another epoch, or refuses for that reason.
 */
export function hear(turn: Turn, answer: LeaderAnswer): boolean {
  const { epoch, error } = answer
  if (epoch < turn.state.epoch || error === 'UNKNOWN_LEADER_EPOCH') return true
  if (!isBelievable(turn.state.epoch, epoch)) return true
  const isOtherEpoch = epoch > turn.state.epoch
  learn(turn, answer)
  if (isOtherEpoch) return true
  return error === 'FENCED_LEADER_EPOCH' || error === 'NOT_LEADER_OR_FOLLOWER'
}

/**
 * Describes the conflict if a response shows that this replica's epoch has had two leaders. Only one of those two is
 * believed, and only by a replica without a live leader, so the stale replica stops and the running majority does not.
 */
export function conflictingLeader(
  { nowMs, state }: Turn,
  peerId: NodeId,
  response: RaftResponse,
): string | undefined {
  const { epoch, leaderId: known, role } = state
  if (!('leaderId' in response) || response.epoch !== epoch) return undefined
  const { leaderId } = response
  if (known < 0 || leaderId < 0 || leaderId === known || role.name === 'leader') return undefined
  if (role.name === 'follower' && role.isLeaderHeard && role.fetchDeadlineMs > nowMs)
    return undefined
  // A bootstrap server has no id, but only a leader responds to a fetch without an error.
  const isFromLeader =
    peerId === leaderId || (response.api === 'Fetch' && response.error === 'NONE')
  if (!isFromLeader && peerId !== known) return undefined
  return `node ${leaderId} leads epoch ${epoch} of the metadata quorum, but this node has stored node ${known} as its leader`
}

/** Follows whom `answer` names where it knows nobody in that epoch or is in an earlier one. */
export function learn(turn: Turn, answer: Omit<LeaderAnswer, 'error'>): void {
  const { epoch, leaderId } = answer
  const { state, config } = turn
  if (epoch < state.epoch) return
  const isNamed = leaderId !== NO_NODE_ID && leaderId !== config.self.id
  const endpoints =
    answer.leaderEndpoints.length > 0
      ? answer.leaderEndpoints
      : (voterOf(turn.voters, leaderId)?.endpoints ?? [])
  if (isNamed && endpoints.length > 0 && (epoch > state.epoch || isLeaderless(turn))) {
    return toFollower(turn, epoch, leaderId, endpoints)
  }
  // Its own name in an epoch that it does not know of: it led in it and has forgotten that.
  if (epoch > state.epoch) toUnattached(turn, epoch, leaderId)
}

function isLeaderless(turn: Turn): boolean {
  const { leaderId, leaderEndpoints } = turn.state
  return leaderId === NO_NODE_ID || leaderEndpoints.length === 0
}
