import { leaderEpoch } from '@samsa/base'
import { isCaughtUp } from './caught-up.ts'
import { proceedWithChange } from './change-voters.ts'
import type { RaftConfig } from './config.ts'
import { describeSelf } from './describe-voters.ts'
import { nextNoticeMs, takeLeave, tellVoters } from './epoch-notices.ts'
import { fetchFrom, followHighWatermark } from './follow.ts'
import { wakeFetches } from './lead.ts'
import { hasCommitted, silentSinceMs } from './leadership.ts'
import { endOf } from './log-view.ts'
import { mayVoteForLog } from './new-log.ts'
import { bootstrapBesideVoters, knownPeers, leaderPeer } from './peers.ts'
import { askForVotes, giveUp } from './stand.ts'
import type { Follower, Leader, RaftState } from './state.ts'
import { toCandidate, toProspective, toResigned, toUnattached } from './transitions.ts'
import type { Turn } from './turn.ts'
import { isElectable, latestVoters } from './voter-history.ts'
import { isOnlyVoter } from './voter-set.ts'

/** A leader resigns if a majority has not fetched for this many fetch timeouts (KIP-595). */
const SILENCE_FETCH_TIMEOUTS = 1.5

/** Performs all due actions, repeating as long as they change the role. */
export function proceed(turn: Turn): void {
  let name: string
  do {
    ;({ name } = turn.state.role)
    proceedInRole(turn)
  } while (turn.state.role.name !== name)
}

function proceedInRole(turn: Turn): void {
  const { nowMs, state } = turn
  const { role } = state
  if (needsNobody(turn)) return toCandidate(turn)
  switch (role.name) {
    case 'unattached':
      if ((role.electionDeadlineMs <= nowMs || hasToAsk(state)) && mayStand(turn.config, state)) {
        return toProspective(turn)
      }
      if (!turn.isVoter) lookForLeader(turn)
      return
    case 'prospective':
    case 'candidate':
      if (role.electionDeadlineMs <= nowMs) return giveUp(turn)
      askForVotes(turn, role)
      return askElsewhere(turn)
    case 'follower':
      return proceedAsFollower(turn, role)
    case 'leader':
      return proceedAsLeader(turn, role)
    case 'resigned':
      if (role.electionDeadlineMs > nowMs || state.isStopping) return takeLeave(turn, role)
      // A resigned leader can neither lead nor vote again in the same epoch.
      return toUnattached(turn, leaderEpoch(state.epoch + 1))
  }
}

/**
 * Whether this replica is the only voter and can elect itself now. It waits while it has a live leader, which leads
 * until the removal of the other voters is committed and may have more records.
 */
function needsNobody(turn: Turn): boolean {
  const { config, state, voters } = turn
  const { role } = state
  if (role.name === 'leader' || (role.name === 'follower' && role.isLeaderHeard)) return false
  return (
    mayStand(config, state) &&
    isOnlyVoter(voters, config.self) &&
    mayVoteForLog(turn, endOf(state.log))
  )
}

/**
 * A voter with a new log requests pre-votes immediately, because other new voters cannot vote until they know its
 * log end.
 */
function hasToAsk({ newLog }: RaftState): boolean {
  return newLog !== null && newLog.furthest === null
}

/**
 * Clears the new-log state once the replica has caught up, because it then has everything it may have acknowledged
 * earlier.
 */
function noteCaughtUp(turn: Turn): void {
  if (turn.state.newLog !== null && isCaughtUp(turn.state)) turn.update({ newLog: null })
}

function proceedAsFollower(turn: Turn, role: Follower): void {
  followHighWatermark(turn)
  noteCaughtUp(turn)
  const isSilent = role.fetchDeadlineMs <= turn.nowMs
  if (isSilent && mayStand(turn.config, turn.state)) return toProspective(turn)
  if (isSilent && !turn.isVoter) return lookForLeader(turn)
  if (describeSelf(turn, turn.state.role as Follower)) return
  const leader = leaderPeer(turn)
  if (leader !== undefined) fetchFrom(turn, leader)
}

/** Also fetches from the bootstrap servers, because all voters may have changed address since the log was written. */
function askElsewhere(turn: Turn): void {
  for (const peer of bootstrapBesideVoters(turn)) fetchFrom(turn, peer)
}

/** An observer searches for the leader by fetching from one known peer at a time. */
function lookForLeader(turn: Turn): void {
  if (turn.state.links.some(({ requestId }) => requestId !== 0)) return
  knownPeers(turn).some((peer) => fetchFrom(turn, peer))
}

function proceedAsLeader(turn: Turn, role: Leader): void {
  if (turn.state.isStopping || silenceEndsMs(turn.config, turn.state, role) <= turn.nowMs) {
    return toResigned(turn)
  }
  noteCaughtUp(turn)
  wakeFetches(turn, role)
  proceedWithChange(turn, turn.state.role as Leader)
  if (isOut(turn)) return toResigned(turn)
  tellVoters(turn, turn.state.role as Leader)
}

/** Whether this leader's removal from the voter set is committed. Until then it keeps leading. */
function isOut({ isVoter: hasVote, state }: Turn): boolean {
  const { highWatermark, role, voters } = state
  if (hasVote || role.name !== 'leader') return false
  return latestVoters(voters).offset < highWatermark && hasCommitted(role, highWatermark)
}

function silenceEndsMs(config: RaftConfig, { voters }: RaftState, role: Leader): number {
  const sinceMs = silentSinceMs(role, config.self, latestVoters(voters).voters)
  return sinceMs + SILENCE_FETCH_TIMEOUTS * config.fetchTimeoutMs
}

/** Returns the time of the next deadline; infinite if there is none. */
export function nextDeadlineMs(config: RaftConfig, state: RaftState, nowMs: number): number {
  let nextMs = Infinity
  // Ignore past deadlines. Their actions are waiting for a response, a retry or the log, not for a timer.
  const due = (ms: number): void => {
    if (ms > nowMs && ms < nextMs) nextMs = ms
  }
  for (const link of state.links) if (link.requestId === 0) due(link.retryMs)
  dueInRole(config, state, due)
  return nextMs
}

function dueInRole(config: RaftConfig, state: RaftState, due: (ms: number) => void): void {
  const { role } = state
  switch (role.name) {
    case 'unattached':
      if (mayStand(config, state)) due(role.electionDeadlineMs)
      return
    case 'prospective':
    case 'candidate':
    case 'resigned':
      return due(role.electionDeadlineMs)
    case 'follower':
      due(role.updateDeadlineMs)
      if (mayStand(config, state) || !isCandidate(config, state)) due(role.fetchDeadlineMs)
      return
    case 'leader':
      due(silenceEndsMs(config, state, role))
      if (role.change !== null) due(role.change.deadlineMs)
      for (const { deadlineMs } of role.parked) due(deadlineMs)
      for (const voter of role.voters) {
        if (voter.key.id !== config.self.id) due(nextNoticeMs(config, voter))
      }
  }
}

function isCandidate({ self }: RaftConfig, { highWatermark, voters }: RaftState): boolean {
  return isElectable(voters, highWatermark, self)
}

/** A replica does not start an election while its log is being changed or it is shutting down. */
function mayStand(config: RaftConfig, state: RaftState): boolean {
  return !state.isLogBusy && !state.isStopping && isCandidate(config, state)
}
