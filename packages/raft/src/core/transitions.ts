import {
  assert,
  type LeaderEpoch,
  leaderEpoch,
  NO_NODE_ID,
  NO_OFFSET,
  type NodeId,
} from '@samsa/base'
import { abandonRequests } from './links.ts'
import { abandonLeadership, newLeader, successorsOf } from './leadership.ts'
import { endOf } from './log-view.ts'
import { mayVoteForLog } from './new-log.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { RaftState, RaftRole } from './state.ts'
import type { StepContext } from './step-context.ts'
import { latestVoters } from './voter-history.ts'
import { isOnlyVoter, sameEndpoints, type VoterEndpoint, voterOf, withVoter } from './voter-set.ts'

/** Every role change goes through this function. See `state.ts` for the transition table. */
function become(context: StepContext, role: RaftRole, changes: Partial<RaftState> = {}): void {
  const { role: left, links } = context.state
  context.update({ links: abandonRequests(links), ...changes, role })
  if (left.name === 'leader') abandonLeadership(context, left)
}

/**
 * Enters the unattached role, in which a replica follows no leader, in the current or a later epoch. A leader ID is
 * passed if the leader is known but its address is not.
 */
export function toUnattached(
  context: StepContext,
  epoch: LeaderEpoch,
  leaderId: NodeId = NO_NODE_ID,
): void {
  const { role, voted } = context.state
  assert(epoch >= context.state.epoch, 'the KRaft leader epoch must not decrease')
  // Keep a running election timer, so that candidates that cannot win do not postpone this replica's election
  // forever.
  const isWaiting = role.name === 'unattached' || role.name === 'candidate'
  const electionDeadlineMs = isWaiting ? role.electionDeadlineMs : context.electionDeadline()
  become(
    context,
    { name: 'unattached', electionDeadlineMs },
    { epoch, leaderId, leaderEndpoints: [], voted: epoch > context.state.epoch ? null : voted },
  )
}

/** Records a granted vote and waits for that candidate to become leader. */
export function toVoted(context: StepContext, candidate: ReplicaKey): void {
  const electionDeadlineMs = context.electionDeadline()
  become(context, { name: 'unattached', electionDeadlineMs }, { voted: candidate })
}

export function toFollower(
  context: StepContext,
  epoch: LeaderEpoch,
  leaderId: NodeId,
  leaderEndpoints: readonly VoterEndpoint[],
): void {
  const { state, config, nowMs } = context
  assert(epoch >= state.epoch, 'the KRaft leader epoch must not decrease')
  assert(leaderId !== config.self.id, 'a replica cannot follow itself')
  const isNew =
    epoch > state.epoch ||
    leaderId !== state.leaderId ||
    !sameEndpoints(leaderEndpoints, state.leaderEndpoints)
  become(
    context,
    {
      name: 'follower',
      fetchDeadlineMs: nowMs + config.fetchTimeoutMs,
      hasFetchedFromLeader: false,
      leaderHighWatermark: NO_OFFSET,
      snapshot: null,
      updateDeadlineMs: nowMs + config.fetchTimeoutMs,
    },
    {
      epoch,
      leaderId,
      leaderEndpoints,
      voted: epoch > state.epoch ? null : state.voted,
      links: abandonRequests(state.links, isNew ? leaderId : undefined),
    },
  )
}

/** Starts a pre-vote in the current epoch, so that a replica that cannot win does not disrupt the quorum. */
export function toProspective(context: StepContext): void {
  const electionDeadlineMs = context.electionDeadline()
  become(context, {
    name: 'prospective',
    electionDeadlineMs,
    granted: ownVote(context),
    rejected: [],
  })
}

/** Becomes a candidate in a new epoch and votes for itself. */
export function toCandidate(context: StepContext): void {
  const { epoch } = context.state
  const { self } = context.config
  assert(context.isElectable, 'only a voter can become a candidate')
  assert(
    !context.state.isLogBusy,
    'a replica cannot become a candidate while its log is being changed',
  )
  assert(
    mayVoteForLog(context, endOf(context.state.log)),
    'a replica that may have lost acknowledged records cannot become a candidate',
  )
  const electionDeadlineMs = context.electionDeadline()
  become(
    context,
    { name: 'candidate', electionDeadlineMs, granted: ownVote(context), rejected: [] },
    { epoch: leaderEpoch(epoch + 1), leaderId: NO_NODE_ID, leaderEndpoints: [], voted: self },
  )
  if (isOnlyVoter(context.voters, self)) toLeader(context)
}

function ownVote(context: StepContext): readonly NodeId[] {
  const { config, isVoter, state } = context
  return isVoter && mayVoteForLog(context, endOf(state.log)) ? [config.self.id] : []
}

/**
 * Becomes the KRaft leader. The high watermark does not advance until a record of the new epoch is on a majority
 * (Raft, 5.4.2).
 */
export function toLeader(context: StepContext): void {
  const { config, state } = context
  assert(state.role.name === 'candidate', 'only a candidate can become leader')
  const { epoch, log } = state
  const startOffset = log.endOffset
  const grantingIds = state.role.granted
  become(context, newLeader(context, startOffset), {
    leaderId: config.self.id,
    leaderEndpoints: config.endpoints,
    // As in Apache Kafka, a leader does not persist its vote for itself.
    voted: null,
    log: { ...log, epochs: [...log.epochs, { epoch, startOffset }] },
  })
  const { kraftVersion } = latestVoters(state.voters)
  const voterIds = context.voters.map(({ id }) => id)
  const voters = votersToWrite(context)
  context.emit({ kind: 'lead', epoch, startOffset, voterIds, grantingIds, voters, kraftVersion })
}

/**
 * Returns the voter set that this new KRaft leader must append to the log, or null. That is needed if the log has
 * no voter set yet, or has outdated endpoints for this leader.
 */
function votersToWrite(context: StepContext) {
  const { config } = context
  const latest = latestVoters(context.state.voters)
  if (latest.kraftVersion === 0) return null
  const own = voterOf(latest.voters, config.self.id)
  if (own === undefined) return null
  // If this node has no configured endpoints, keep those that the voter set lists for it.
  const endpoints = config.endpoints.length > 0 ? config.endpoints : own.endpoints
  if (latest.offset >= 0 && sameEndpoints(own.endpoints, endpoints)) return null
  return withVoter(latest.voters, {
    ...own,
    endpoints,
    kraftVersionMax: config.kraftVersionMax,
  })
}

/** Resigns leadership and prompts the voters to elect a new leader immediately. */
export function toResigned(context: StepContext): void {
  const { role } = context.state
  assert(role.name === 'leader', 'only a leader can resign')
  const successors = successorsOf(role, context.config.self)
  const electionDeadlineMs = context.electionDeadline()
  const unacknowledged = successors.map(({ id }) => id)
  become(context, { name: 'resigned', electionDeadlineMs, unacknowledged, successors })
}
