import { type NodeId, NO_NODE_ID } from '@samsa/base'
import { hear } from './hear.ts'
import { send } from './links.ts'
import { endOf, lastEpochOf } from './log-view.ts'
import type { VoteResponse } from './messages.ts'
import { mayVoteForLog } from './new-log.ts'
import { voterPeer } from './peers.ts'
import type { Candidate, Prospective } from './state.ts'
import { toCandidate, toFollower, toLeader, toProspective, toUnattached } from './transitions.ts'
import type { Turn } from './turn.ts'
import { majorityOf, voterOf } from './voter-set.ts'

/** The candidate side of a Raft election: first pre-votes, then votes. */

/**
 * Requests a vote from every voter that has not responded yet. A rejected pre-vote is retried, because that voter
 * may detect the leader's failure at any moment.
 */
export function askForVotes(turn: Turn, role: Candidate | Prospective): void {
  const { epoch, log } = turn.state
  for (const { id, directoryId } of turn.voters) {
    // Skip this node's own id, which the voter set may list with an earlier directory.
    if (role.granted.includes(id) || id === turn.config.self.id) continue
    if (role.name === 'candidate' && role.rejected.includes(id)) continue
    const peer = voterPeer(turn, id)
    if (peer === undefined) continue
    send(turn, peer, {
      api: 'Vote',
      epoch,
      candidate: turn.config.self,
      voter: { id, directoryId },
      logEnd: endOf(log),
      isPreVote: role.name === 'prospective',
    })
  }
}

export function onVoteResponse(turn: Turn, voterId: NodeId, response: VoteResponse): void {
  if (hear(turn, response) || response.error !== 'NONE') return
  const { role } = turn.state
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  record(turn, role, voterId, response.isGranted)
}

/** Counts a voter that is not running as a rejection, so that a candidate detects a lost election sooner. */
export function onVoterGone(turn: Turn, voterId: NodeId): void {
  const { role } = turn.state
  if (role.name === 'candidate') record(turn, role, voterId, false)
}

function record(
  turn: Turn,
  role: Candidate | Prospective,
  voterId: NodeId,
  isGranted: boolean,
): void {
  const others = (ids: readonly NodeId[]): readonly NodeId[] => ids.filter((id) => id !== voterId)
  const granted = [...others(role.granted), ...(isGranted ? [voterId] : [])]
  const rejected = [...others(role.rejected), ...(isGranted ? [] : [voterId])]
  turn.update({ role: { ...role, granted, rejected } })
  count(turn)
}

/** Skips the pre-vote phase, because a voter that does not support pre-votes cannot take part in it. */
export function onPreVoteUnsupported(turn: Turn): void {
  if (turn.state.role.name === 'prospective') standUnlessNew(turn)
}

/**
 * Becomes a candidate unless the new-log rule forbids it. Other voters might otherwise elect a replica that has
 * lost committed records.
 */
function standUnlessNew(turn: Turn): void {
  if (mayVoteForLog(turn, endOf(turn.state.log))) toCandidate(turn)
}

function count(turn: Turn): void {
  const { voters } = turn
  const { role } = turn.state
  if (role.name !== 'prospective' && role.name !== 'candidate') return
  const ofVoters = (ids: readonly NodeId[]): number =>
    ids.filter((id) => voterOf(voters, id) !== undefined).length
  const majority = majorityOf(voters)
  if (ofVoters(role.granted) >= majority) {
    return role.name === 'prospective' ? standUnlessNew(turn) : toLeader(turn)
  }
  if (ofVoters(role.rejected) <= voters.length - majority) return
  if (role.name === 'prospective') return giveUp(turn)
  const electionDeadlineMs = Math.min(role.electionDeadlineMs, turn.nowMs + backoffMs(turn))
  turn.update({ role: { ...role, electionDeadlineMs } })
}

/** Average backoff after the first lost election. Doubles with each further one. */
const ELECTION_BACKOFF_MS = 100

/** Returns a random backoff after a lost election, which gives another candidate time to win. */
function backoffMs(turn: Turn): number {
  const { epoch, log } = turn.state
  // Every epoch since the last one with a leader counts as a lost election.
  const lost = Math.min(epoch - lastEpochOf(log), 10)
  return turn.random(Math.min(turn.config.electionBackoffMsMax, ELECTION_BACKOFF_MS * 2 ** lost))
}

/** Abandons an election after a timeout or too many rejections. */
export function giveUp(turn: Turn): void {
  const { epoch, leaderEndpoints, leaderId, role } = turn.state
  if (role.name === 'candidate') return toProspective(turn)
  // A voter returns to its known leader, which other voters may still reach. A removed voter searches for a new
  // leader.
  const isLeaderKnown = leaderId !== NO_NODE_ID && leaderId !== turn.config.self.id
  if (isLeaderKnown && leaderEndpoints.length > 0 && turn.isVoter) {
    toFollower(turn, epoch, leaderId, leaderEndpoints)
  } else {
    toUnattached(turn, epoch, leaderId)
  }
}
