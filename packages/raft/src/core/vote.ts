import type { InboundId } from './events.ts'
import { isBelievable } from './hear.ts'
import { endOf, isAtLeast } from './log-view.ts'
import type { RaftError, VoteRequest } from './messages.ts'
import { isReplica } from './replica-key.ts'
import { mayVoteForLog, noteLogEnd } from './new-log.ts'
import { toProspective, toUnattached, toVoted } from './transitions.ts'
import type { Turn } from './turn.ts'

/** Handles a Vote request for a vote or pre-vote. */
export function onVote(turn: Turn, from: InboundId, request: VoteRequest): void {
  const answer = (error: RaftError, isGranted = false): void =>
    turn.reply(from, { api: 'Vote', ...turn.answer(error), isGranted })
  const { epoch, candidate, logEnd, isPreVote } = request

  const isEpochPossible = isPreVote ? logEnd.epoch <= epoch : logEnd.epoch < epoch
  if (logEnd.offset < 0 || logEnd.epoch < 0 || !isEpochPossible) return answer('INVALID_REQUEST')
  if (epoch < turn.state.epoch) return answer('FENCED_LEADER_EPOCH')
  if (candidate.id < 0 || candidate.id === turn.config.self.id) return answer('INVALID_REQUEST')
  if (!isBelievable(turn.state.epoch, epoch)) return answer('INVALID_REQUEST')
  if (epoch > turn.state.epoch) toUnattached(turn, epoch)
  if (request.voter !== null && !isReplica(request.voter, turn.config.self)) {
    return answer('INVALID_VOTER_KEY')
  }

  const isLastHeard = isPreVote && noteLogEnd(turn, candidate, logEnd)
  // This replica's own vote now counts, so restart its pre-vote.
  if (isLastHeard && turn.state.role.name === 'prospective') toProspective(turn)

  const isUpToDate = isAtLeast(logEnd, endOf(turn.state.log)) && mayVoteForLog(turn, logEnd)
  const isGranted = isPreVote ? isUpToDate && mayElect(turn) : isUpToDate && mayVote(turn, request)
  if (isGranted && !isPreVote && turn.state.voted === null) {
    toVoted(turn, candidate)
  }
  answer('NONE', isGranted)
}

/** A replica grants one vote per epoch, and none if it knows a leader. */
function mayVote({ state }: Turn, { candidate }: VoteRequest): boolean {
  const { leaderId, role, voted } = state
  if (leaderId >= 0 || (role.name !== 'unattached' && role.name !== 'prospective')) return false
  // With static voters, `quorum-state` (version 0) stores no directory id, so only the node id is compared.
  return voted === null || isReplica(voted, candidate)
}

/**
 * A follower that has fetched from its leader recently rejects pre-votes (KIP-996), so a partitioned replica cannot
 * force an election. The deadline is checked because an observer stays a follower after its leader times out, and
 * may have become a voter without knowing.
 */
function mayElect({ nowMs, state }: Turn): boolean {
  const { role } = state
  if (role.name !== 'follower') return role.name !== 'leader'
  return !role.isLeaderHeard || role.fetchDeadlineMs <= nowMs
}
