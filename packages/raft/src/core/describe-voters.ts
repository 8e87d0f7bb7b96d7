import { ZERO_UUID } from '@samsa/base'
import { beginInternalChange, validateVoterChange } from './change-voters.ts'
import type { InboundId } from './events.ts'
import { leaderError } from './lead.ts'
import { trySend } from './links.ts'
import type { RaftError, UpdateRaftVoterRequest } from './messages.ts'
import { leaderPeer } from './peers.ts'
import type { Follower, RaftState } from './state.ts'
import type { StepContext } from './step-context.ts'
import { latestVoters } from './voter-history.ts'
import {
  isReachableAt,
  sameEndpoints,
  type Voter,
  voterOf,
  type VoterSet,
  withVoter,
} from './voter-set.ts'
import type { RaftConfig } from './config.ts'

/** Handles UpdateRaftVoter, with which a voter reports its endpoints and supported `kraft.version` range. */

export function onUpdateRaftVoter(
  context: StepContext,
  from: InboundId,
  request: UpdateRaftVoterRequest,
): void {
  const error = update(context, request)
  context.reply(from, { api: 'UpdateRaftVoter', ...context.leaderInfo(error) })
}

function update(context: StepContext, request: UpdateRaftVoterRequest): RaftError {
  const { endpoints, kraftVersionMax, kraftVersionMin, voter: key } = request
  const notLeading = leaderError(context.state, request.epoch)
  if (notLeading !== 'NONE') return notLeading
  const isNamed = key.id >= 0 && key.directoryId !== ZERO_UUID
  const isReachable = isReachableAt(endpoints, context.config.listenerName)
  const isRange = kraftVersionMin >= 0 && kraftVersionMax >= kraftVersionMin
  if (!isNamed || !isReachable || !isRange) return 'INVALID_REQUEST'

  const { kraftVersion } = latestVoters(context.state.voters)
  const described: Voter = { ...key, endpoints, kraftVersionMin, kraftVersionMax }
  const known = voterOf(context.voters, key.id)
  if (kraftVersion === 0) {
    if (known === undefined) return 'VOTER_NOT_FOUND'
    keepDescription(context, described)
    return 'NONE'
  }
  const rejection = validateVoterChange(context, key)
  if (rejection !== undefined) return rejection.error
  if (known === undefined || known.directoryId !== key.directoryId) return 'VOTER_NOT_FOUND'
  if (kraftVersion < kraftVersionMin || kraftVersion > kraftVersionMax) return 'INVALID_REQUEST'
  if (isAsDescribed(known, described)) return 'NONE'
  beginInternalChange(context, described)
  const voters = withVoter(context.voters, described)
  context.emit({ kind: 'appendVoters', voters, kraftVersion: null })
  return 'NONE'
}

function isAsDescribed(known: Voter, described: Voter): boolean {
  return (
    known.kraftVersionMin === described.kraftVersionMin &&
    known.kraftVersionMax === described.kraftVersionMax &&
    sameEndpoints(known.endpoints, described.endpoints)
  )
}

function keepDescription(context: StepContext, voter: Voter): void {
  const { role } = context.state
  if (role.name !== 'leader') return
  context.update({ role: { ...role, described: withVoter(role.described, voter) } })
}

/**
 * Returns the voter set to write when a static quorum upgrades to `kraft.version` 1. Returns undefined unless this
 * replica is the KRaft leader, the upgrade is still needed, and every voter has reported its directory ID, its
 * endpoints and support for version 1.
 */
export function finalizableVoters(config: RaftConfig, state: RaftState): VoterSet | undefined {
  const { role } = state
  const { kraftVersion, voters } = latestVoters(state.voters)
  if (role.name !== 'leader' || role.change !== null || kraftVersion > 0) return undefined
  const described = withVoter(role.described, selfOf(config))
  const all = voters.flatMap(({ id }) => voterOf(described, id) ?? [])
  const areAble = all.every(({ kraftVersionMax }) => kraftVersionMax >= 1)
  return areAble && all.length === voters.length ? all : undefined
}

export function onFinalizeVoters(context: StepContext): void {
  const voters = finalizableVoters(context.config, context.state)
  if (voters === undefined) return
  beginInternalChange(context, selfOf(context.config))
  context.emit({ kind: 'appendVoters', voters, kraftVersion: 1 })
}

function selfOf({ endpoints, kraftVersionMax, self }: RaftConfig): Voter {
  return { ...self, endpoints, kraftVersionMin: 0, kraftVersionMax }
}

/**
 * Interval, in fetch timeouts, between checks that the KRaft leader knows this replica's current endpoints and
 * supported versions.
 */
const PERIOD_FETCH_TIMEOUTS = 3

/**
 * Sends this replica's endpoints and supported versions to the KRaft leader if it may have outdated ones, or asks
 * to become a voter. Returns false if nothing was sent.
 */
export function describeSelf(context: StepContext, role: Follower): boolean {
  const { config, nowMs } = context
  if (role.updateDeadlineMs > nowMs || mustCatchUpFirst(context)) return false
  const request = descriptionDue(context)
  if (request !== undefined) {
    const peer = leaderPeer(context)
    // Only one request to the KRaft leader may be in flight, and usually a fetch is. If so, this request is sent
    // after the fetch response arrives.
    if (peer === undefined || !trySend(context, peer, request)) return false
  }
  const updateDeadlineMs = nowMs + PERIOD_FETCH_TIMEOUTS * config.fetchTimeoutMs
  context.update({ role: { ...role, updateDeadlineMs } })
  return request !== undefined
}

/**
 * An observer whose log started empty must catch up before it becomes a voter. It cannot vote until then, and the
 * quorum may need its vote immediately.
 */
function mustCatchUpFirst({ isVoter, state }: StepContext): boolean {
  return state.newLog !== null && !isVoter
}

function descriptionDue(context: StepContext) {
  const { config, state } = context
  const { endpoints, kraftVersionMax, requestTimeoutMs, self } = config
  const { kraftVersion, voters } = latestVoters(state.voters)
  const known = voterOf(voters, self.id)
  if (context.isVoter && known !== undefined) {
    if (kraftVersion > 0 && isAsDescribed(known, selfOf(config))) return undefined
    const range = { kraftVersionMin: 0, kraftVersionMax }
    const { epoch } = state
    return { api: 'UpdateRaftVoter', epoch, voter: self, endpoints, ...range } as const
  }
  if (!config.isJoining || kraftVersion === 0) return undefined
  // The voter set lists this node with an old directory ID. Remove that entry first, so that the node can rejoin
  // with its new directory ID.
  if (known !== undefined) return { api: 'RemoveRaftVoter', voter: known } as const
  const params = { timeoutMs: requestTimeoutMs, ackWhenCommitted: false }
  return { api: 'AddRaftVoter', voter: self, endpoints, ...params } as const
}

/**
 * When a follower has fetched a new voter set, schedules an immediate check that its own entry in the set is up to
 * date. Skipped while it is still catching up.
 */
export function onVotersFetched(context: StepContext): void {
  const { log, role } = context.state
  if (role.name !== 'follower' || log.endOffset < role.leaderHighWatermark) return
  context.update({ role: { ...role, updateDeadlineMs: context.nowMs } })
}
