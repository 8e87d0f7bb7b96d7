import { leaderEpoch, type NodeId } from '@samsa/base'
import type { RaftConfig } from './config.ts'
import { endOf, isAtLeast, type LogView, type OffsetAndEpoch } from './log-view.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { NewLog, RaftState } from './state.ts'
import type { StepContext } from './step-context.ts'
import { latestVoters, type VoterHistory } from './voter-history.ts'
import { isOnlyVoter, isVoter } from './voter-set.ts'

/**
 * A voter whose log started empty (first start, replaced disk, reformat) may have lost records that it once
 * acknowledged. Until it has caught up with a leader, it therefore votes only on two conditions: every other voter
 * has reported where its log ends, all in the same epoch, and the candidate's log is at least as up to date as each
 * of those logs. Such a candidate has every committed record that survives on any disk.
 *
 * The same holds for a voter that finds at startup that it has lost records or its `quorum-state`.
 *
 * Voters report where their logs end in pre-vote requests. A report stays valid, because a voter that requests
 * pre-votes in an epoch no longer acknowledges records of earlier epochs, and never leads that epoch.
 */

/** Whether nothing was ever written to the log. The snapshot written by formatting (offset 0) does not count. */
export function isEmptyLog({ endOffset, newestSnapshot }: LogView): boolean {
  return endOffset === 0 && newestSnapshot === null
}

/**
 * The initial state of a KRaft replica that starts with an empty log. It does not yet know where any other voter's
 * log ends.
 */
export const initialNewLog: NewLog = { epoch: leaderEpoch(0), ends: [], furthest: null }

/**
 * Whether this replica is certainly the only voter. It cannot be sure while it is still fetching into a log that
 * started empty, because later records may add voters.
 */
export function isKnownOnlyVoter(history: VoterHistory, self: ReplicaKey, isNew: boolean): boolean {
  const { offset, voters } = latestVoters(history)
  return isOnlyVoter(voters, self) && (!isNew || offset < 0)
}

/**
 * Whether this replica may vote for a candidate, including itself, with the given log end. Always true unless this
 * replica may have lost its log.
 */
export function mayVoteForLog({ config, state }: StepContext, end: OffsetAndEpoch): boolean {
  const { newLog, voters } = state
  if (config.hasLostLog === true && end.offset === 0) return false
  if (config.candidateEndMin !== undefined && !isAtLeast(end, config.candidateEndMin)) return false
  if (newLog === null || isKnownOnlyVoter(voters, config.self, true)) return true
  return newLog.furthest !== null && isAtLeast(end, newLog.furthest)
}

/**
 * Records another voter's log end from its pre-vote request. Returns true if that was the last report that this
 * replica was waiting for.
 */
export function recordLogEnd(
  context: StepContext,
  candidate: ReplicaKey,
  end: OffsetAndEpoch,
): boolean {
  const { config, state, voters } = context
  const { epoch, links, log, newLog } = state
  if (newLog === null || !context.isVoter || !isVoter(voters, candidate)) return false
  const { id } = candidate
  const reported = newLog.epoch === epoch ? newLog.ends : []
  const known = reported.find((one) => one.id === id)?.end
  if (known?.offset === end.offset && known.epoch === end.epoch) return false
  const ends = [...reported.filter((one) => one.id !== id), { id, end }]
  context.update({
    newLog: { ...newLog, epoch, ends },
    // A voter that reports its log end offset is running and may be waiting for this replica's report, so clear the
    // backoff on requests to that voter.
    links: links.filter(({ peerId, requestId }) => peerId !== id || requestId !== 0),
  })
  if (unreportedVoters(config, context.state).length > 0) return false
  const furthest = ends.map((one) => one.end).reduce((a, b) => (isAtLeast(a, b) ? a : b))
  // If no other voter has a longer log, this replica has nothing to catch up with and may vote normally. This is
  // how a new cluster starts.
  const hasAll = isAtLeast(endOf(log), furthest)
  context.update({ newLog: hasAll ? null : { epoch, ends, furthest } })
  return newLog.furthest === null
}

/** Returns the other voters that have not reported, in this epoch, where their logs end. */
function unreportedVoters({ self }: RaftConfig, { epoch, newLog, voters }: RaftState): NodeId[] {
  const reported = newLog?.epoch === epoch ? newLog.ends : []
  return latestVoters(voters)
    .voters.map(({ id }) => id)
    .filter((id) => id !== self.id && !reported.some((one) => one.id === id))
}

/**
 * A replica that started with an empty log cannot vote until the other voters report where their logs end. Returns
 * the voters that it is still waiting for; none while it follows a leader.
 */
export function awaitedVoters(config: RaftConfig, state: RaftState): readonly NodeId[] {
  const { newLog, role, voters } = state
  const isWaiting = newLog !== null && newLog.furthest === null && role.name !== 'follower'
  if (!isWaiting || !isVoter(latestVoters(voters).voters, config.self)) return []
  return unreportedVoters(config, state)
}
