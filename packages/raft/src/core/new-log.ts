import { leaderEpoch, type NodeId } from '@samsa/base'
import type { RaftConfig } from './config.ts'
import { endOf, isAtLeast, type LogView, type OffsetAndEpoch } from './log-view.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { NewLog, RaftState } from './state.ts'
import type { Turn } from './turn.ts'
import { latestVoters, type VoterHistory } from './voter-history.ts'
import { isOnlyVoter, isVoter } from './voter-set.ts'

/**
 * A voter whose log is new (a first start, another disk, formatted again) may have forgotten what it once
 * acknowledged. Until it has caught up with a leader it votes only after every other voter has told it, in
 * one epoch, where its log ends, and only for a log that reaches as far as all of those. Whatever was
 * committed and is still on a disk is in that log: a voter that asks for pre-votes in an epoch acknowledges
 * nothing of earlier ones any more, and never leads that one.
 */

/** Whether nothing was ever written there; the snapshot of formatting (offset 0) does not count. */
export function isEmptyLog({ endOffset, newestSnapshot }: LogView): boolean {
  return endOffset === 0 && newestSnapshot === null
}

/** Of a replica that has just started. */
export const unheardOthers: NewLog = { epoch: leaderEpoch(0), ends: [], furthest: null }

/**
 * Whether `self` is certainly the only voter. A new log that is partly fetched may end at a time when this node was,
 * before other voters were added.
 */
export function isKnownOnlyVoter(history: VoterHistory, self: ReplicaKey, isNew: boolean): boolean {
  const { offset, voters } = latestVoters(history)
  return isOnlyVoter(voters, self) && (!isNew || offset < 0)
}

/** Whether this replica, as far as it remembers, may vote for a log that ends there; for its own, too. */
export function mayVoteForLog({ config, state }: Turn, end: OffsetAndEpoch): boolean {
  const { newLog, voters } = state
  if (config.hasLostLog === true && end.offset === 0) return false
  if (newLog === null || isKnownOnlyVoter(voters, config.self, true)) return true
  return newLog.furthest !== null && isAtLeast(end, newLog.furthest)
}

/**
 * Another voter says where its log ends, by asking for a pre-vote. True when it was the last one that this
 * replica had to hear from.
 */
export function noteLogEnd(turn: Turn, candidate: ReplicaKey, end: OffsetAndEpoch): boolean {
  const { config, state, voters } = turn
  const { epoch, links, log, newLog } = state
  if (newLog === null || !turn.isVoter || !isVoter(voters, candidate)) return false
  const { id } = candidate
  const told = newLog.epoch === epoch ? newLog.ends : []
  const known = told.find((one) => one.id === id)?.end
  if (known?.offset === end.offset && known.epoch === end.epoch) return false
  const ends = [...told.filter((one) => one.id !== id), { id, end }]
  turn.update({
    newLog: { ...newLog, epoch, ends },
    // It is there, and may wait to hear the same of this log: it is asked at once.
    links: links.filter(({ peerId, requestId }) => peerId !== id || requestId !== 0),
  })
  if (unheardVoters(config, turn.state).length > 0) return false
  const furthest = ends.map((one) => one.end).reduce((a, b) => (isAtLeast(a, b) ? a : b))
  // Where nobody has more there is nothing to catch up with: so a cluster starts for the first time.
  const hasAll = isAtLeast(endOf(log), furthest)
  turn.update({ newLog: hasAll ? null : { epoch, ends, furthest } })
  return newLog.furthest === null
}

/** The other voters that have not told in this epoch where their logs end. */
function unheardVoters({ self }: RaftConfig, { epoch, newLog, voters }: RaftState): NodeId[] {
  const told = newLog?.epoch === epoch ? newLog.ends : []
  return latestVoters(voters)
    .voters.map(({ id }) => id)
    .filter((id) => id !== self.id && !told.some((one) => one.id === id))
}

/**
 * The voters without which this replica does not vote, because its log is new: none once it has heard from
 * all of them, or follows a leader.
 */
export function awaitedVoters(config: RaftConfig, state: RaftState): readonly NodeId[] {
  const { newLog, role, voters } = state
  const isWaiting = newLog !== null && newLog.furthest === null && role.name !== 'follower'
  if (!isWaiting || !isVoter(latestVoters(voters).voters, config.self)) return []
  return unheardVoters(config, state)
}
