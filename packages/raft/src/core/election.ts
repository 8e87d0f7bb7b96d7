import { type NodeId, NO_NODE_ID } from '@samsa/base'
import { handleLeaderInfo } from './leader-discovery.ts'
import { trySend } from './links.ts'
import { endOf, lastEpochOf } from './log-view.ts'
import type { VoteResponse } from './messages.ts'
import { mayVoteForLog } from './new-log.ts'
import { voterPeer } from './peers.ts'
import type { Candidate, Prospective } from './state.ts'
import { toCandidate, toFollower, toLeader, toProspective, toUnattached } from './transitions.ts'
import type { StepContext } from './step-context.ts'
import { majorityOf, voterOf } from './voter-set.ts'

/** The candidate side of a Raft election: first pre-votes, then votes. */

/**
 * Requests a vote from every voter that has not responded yet. A rejected pre-vote is retried, because that voter
 * may detect the leader's failure at any moment.
 */
export function requestVotes(context: StepContext, role: Candidate | Prospective): void {
  const { epoch, log } = context.state
  for (const { id, directoryId } of context.voters) {
    // Do not request a vote from this node's own ID. The voter set may list it with an earlier directory ID, as if
    // it were another replica.
    if (role.granted.includes(id) || id === context.config.self.id) continue
    if (role.name === 'candidate' && role.rejected.includes(id)) continue
    const peer = voterPeer(context, id)
    if (peer === undefined) continue
    trySend(context, peer, {
      api: 'Vote',
      epoch,
      candidate: context.config.self,
      voter: { id, directoryId },
      logEnd: endOf(log),
      isPreVote: role.name === 'prospective',
    })
  }
}

export function onVoteResponse(
  context: StepContext,
  voterId: NodeId,
  response: VoteResponse,
): void {
  if (handleLeaderInfo(context, response) || response.error !== 'NONE') return
  const { role } = context.state
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  recordVote(context, role, voterId, response.isGranted)
}

/** Treats a voter that is known to be down as having voted no, so that a candidate detects a lost election sooner. */
export function onVoterGone(context: StepContext, voterId: NodeId): void {
  const { role } = context.state
  if (role.name === 'candidate') recordVote(context, role, voterId, false)
}

function recordVote(
  context: StepContext,
  role: Candidate | Prospective,
  voterId: NodeId,
  isGranted: boolean,
): void {
  const others = (ids: readonly NodeId[]): readonly NodeId[] => ids.filter((id) => id !== voterId)
  const granted = [...others(role.granted), ...(isGranted ? [voterId] : [])]
  const rejected = [...others(role.rejected), ...(isGranted ? [] : [voterId])]
  context.update({ role: { ...role, granted, rejected } })
  countVotes(context)
}

/** Skips the rest of the pre-vote phase when a voter turns out not to support pre-votes. */
export function onPreVoteUnsupported(context: StepContext): void {
  if (context.state.role.name === 'prospective') becomeCandidateUnlessNew(context)
}

/**
 * Becomes a candidate, unless this replica may have lost its log and cannot vote for itself yet. Other voters might
 * otherwise elect a replica that has lost committed records.
 */
function becomeCandidateUnlessNew(context: StepContext): void {
  if (mayVoteForLog(context, endOf(context.state.log))) toCandidate(context)
}

function countVotes(context: StepContext): void {
  const { voters } = context
  const { role } = context.state
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  const ofVoters = (ids: readonly NodeId[]): number =>
    ids.filter((id) => voterOf(voters, id) !== undefined).length
  const majority = majorityOf(voters)
  if (ofVoters(role.granted) >= majority) {
    return role.name === 'prospective' ? becomeCandidateUnlessNew(context) : toLeader(context)
  }
  if (ofVoters(role.rejected) <= voters.length - majority) return
  if (role.name === 'prospective') return abandonElection(context)
  const electionDeadlineMs = Math.min(role.electionDeadlineMs, context.nowMs + backoffMs(context))
  context.update({ role: { ...role, electionDeadlineMs } })
}

/** Average backoff after the first lost election. Doubles with each further one. */
const ELECTION_BACKOFF_MS = 100

/** Returns a random backoff after a lost election, which gives another candidate time to win. */
function backoffMs(context: StepContext): number {
  const { epoch, log } = context.state
  // Estimate how many elections were lost in a row: the current epoch minus the log's last epoch.
  const lost = Math.min(epoch - lastEpochOf(log), 10)
  return context.random(
    Math.min(context.config.electionBackoffMsMax, ELECTION_BACKOFF_MS * 2 ** lost),
  )
}

/** Abandons an election after a timeout or too many rejections. */
export function abandonElection(context: StepContext): void {
  const { epoch, leaderEndpoints, leaderId, role } = context.state
  if (role.name === 'candidate') return toProspective(context)
  // After a failed pre-vote, a voter goes back to following its known leader, which the other voters may still be
  // able to reach. A voter that was removed from the quorum searches for a new leader instead.
  const isLeaderKnown = leaderId !== NO_NODE_ID && leaderId !== context.config.self.id
  if (isLeaderKnown && leaderEndpoints.length > 0 && context.isVoter) {
    toFollower(context, epoch, leaderId, leaderEndpoints)
  } else {
    toUnattached(context, epoch, leaderId)
  }
}
