import { type LeaderEpoch, NO_NODE_ID, type NodeId } from '@samsa/base'
import type { LeaderInfo, RaftResponse } from './messages.ts'
import { toFollower, toUnattached } from './transitions.ts'
import type { StepContext } from './step-context.ts'
import { voterOf } from './voter-set.ts'

/** A Raft epoch that a real quorum never reaches: that would take one election per second for 34 years. */
const PLAUSIBLE_EPOCH_MAX = 2 ** 30
/**
 * Once another replica's epoch exceeds `PLAUSIBLE_EPOCH_MAX`, it is accepted only if it is at most this far ahead
 * of the local epoch.
 */
const EPOCHS_AHEAD_MAX = 1000

/**
 * Whether another replica's epoch is plausible. Epochs never decrease and are limited to 32 bits, so one request
 * with the maximum epoch could otherwise prevent all future elections.
 */
export function isPlausibleEpoch(own: LeaderEpoch, epoch: LeaderEpoch): boolean {
  return epoch <= Math.max(PLAUSIBLE_EPOCH_MAX, own + EPOCHS_AHEAD_MAX)
}

/**
 * Applies the epoch and leader from another replica's response. Returns true if the response needs no more
 * handling, because it is from another epoch or has a leadership error.
 */
export function handleLeaderInfo(context: StepContext, info: LeaderInfo): boolean {
  const { epoch, error } = info
  if (epoch < context.state.epoch || error === 'UNKNOWN_LEADER_EPOCH') return true
  if (!isPlausibleEpoch(context.state.epoch, epoch)) return true
  const isOtherEpoch = epoch > context.state.epoch
  updateLeader(context, info)
  if (isOtherEpoch) return true
  return error === 'FENCED_LEADER_EPOCH' || error === 'NOT_LEADER_OR_FOLLOWER'
}

/**
 * Returns a description of the conflict if a response shows that two nodes have been KRaft leader in this replica's
 * epoch. A conflict stops this replica, so it is reported only if the response comes from one of those two nodes
 * and this replica has no live leader. That way only a stale replica stops, and the running majority continues.
 */
export function conflictingLeader(
  { nowMs, state }: StepContext,
  peerId: NodeId,
  response: RaftResponse,
): string | undefined {
  const { epoch, leaderId: known, role } = state
  if (!('leaderId' in response) || response.epoch !== epoch) return undefined
  const { leaderId } = response
  if (known < 0 || leaderId < 0 || leaderId === known || role.name === 'leader') return undefined
  if (role.name === 'follower' && role.hasFetchedFromLeader && role.fetchDeadlineMs > nowMs)
    return undefined
  // A response from a bootstrap server does not identify its sender. But if it is a successful fetch response, the
  // sender must be the leader.
  const isFromLeader =
    peerId === leaderId || (response.api === 'Fetch' && response.error === 'NONE')
  if (!isFromLeader && peerId !== known) return undefined
  return `node ${leaderId} leads epoch ${epoch} of the metadata quorum, but this node recorded node ${known} as the leader of that epoch`
}

/**
 * Follows the KRaft leader that another replica has reported. That happens only if the report is from a later
 * epoch, or no leader is known in the current one.
 */
export function updateLeader(context: StepContext, info: Omit<LeaderInfo, 'error'>): void {
  const { epoch, leaderId } = info
  const { state, config } = context
  if (epoch < state.epoch) return
  const isNamed = leaderId !== NO_NODE_ID && leaderId !== config.self.id
  const endpoints =
    info.leaderEndpoints.length > 0
      ? info.leaderEndpoints
      : (voterOf(context.voters, leaderId)?.endpoints ?? [])
  if (isNamed && endpoints.length > 0 && (epoch > state.epoch || isLeaderless(context))) {
    return toFollower(context, epoch, leaderId, endpoints)
  }
  // Move to the later epoch even if this replica cannot follow that epoch's leader. For example, this replica may
  // itself have led that epoch before it lost its state.
  if (epoch > state.epoch) toUnattached(context, epoch, leaderId)
}

function isLeaderless(context: StepContext): boolean {
  const { leaderId, leaderEndpoints } = context.state
  return leaderId === NO_NODE_ID || leaderEndpoints.length === 0
}
