import type { InboundId } from './events.ts'
import { isPlausibleEpoch } from './leader-discovery.ts'
import { endOf, isAtLeast } from './log-view.ts'
import type { RaftError, VoteRequest } from './messages.ts'
import { isReplica } from './replica-key.ts'
import { mayVoteForLog, recordLogEnd } from './new-log.ts'
import { toProspective, toUnattached, toVoted } from './transitions.ts'
import type { StepContext } from './step-context.ts'

/** Handles a Vote request for a vote or pre-vote. */
export function onVote(context: StepContext, from: InboundId, request: VoteRequest): void {
  const respond = (error: RaftError, isGranted = false): void =>
    context.reply(from, { api: 'Vote', ...context.leaderInfo(error), isGranted })
  const { epoch, candidate, logEnd, isPreVote } = request

  const isEpochPossible = isPreVote ? logEnd.epoch <= epoch : logEnd.epoch < epoch
  if (logEnd.offset < 0 || logEnd.epoch < 0 || !isEpochPossible) return respond('INVALID_REQUEST')
  if (epoch < context.state.epoch) return respond('FENCED_LEADER_EPOCH')
  if (candidate.id < 0 || candidate.id === context.config.self.id) return respond('INVALID_REQUEST')
  if (!isPlausibleEpoch(context.state.epoch, epoch)) return respond('INVALID_REQUEST')
  if (epoch > context.state.epoch) toUnattached(context, epoch)
  if (request.voter !== null && !isReplica(request.voter, context.config.self)) {
    return respond('INVALID_VOTER_KEY')
  }

  const isLastReport = isPreVote && recordLogEnd(context, candidate, logEnd)
  // If this replica's log started empty, it may vote for itself only after all other voters have reported their log
  // ends. If this request brought the last such report, restart the pre-vote.
  if (isLastReport && context.state.role.name === 'prospective') toProspective(context)

  const isUpToDate = isAtLeast(logEnd, endOf(context.state.log)) && mayVoteForLog(context, logEnd)
  const isGranted = isPreVote
    ? isUpToDate && mayGrantPreVote(context)
    : isUpToDate && mayVote(context, request)
  if (isGranted && !isPreVote && context.state.voted === null) {
    toVoted(context, candidate)
  }
  respond('NONE', isGranted)
}

/** A replica grants one vote per epoch, and none if it knows a leader. */
function mayVote({ state }: StepContext, { candidate }: VoteRequest): boolean {
  const { leaderId, role, voted } = state
  if (leaderId >= 0 || (role.name !== 'unattached' && role.name !== 'prospective')) return false
  // With static voters, `quorum-state` (version 0) stores no directory id, so only the node id is compared.
  return voted === null || isReplica(voted, candidate)
}

/**
 * A follower that has recently fetched from its leader rejects pre-votes (KIP-996), so that a partitioned replica
 * cannot force an election. The role alone does not prove recent contact, so the fetch deadline is checked too: an
 * observer stays a follower after its leader times out, and may have become a voter without knowing.
 */
function mayGrantPreVote({ nowMs, state }: StepContext): boolean {
  const { role } = state
  if (role.name !== 'follower') return role.name !== 'leader'
  return !role.hasFetchedFromLeader || role.fetchDeadlineMs <= nowMs
}
