import { NO_OFFSET, type Offset, ZERO_UUID } from '@samsa/base'
import type { InboundId } from './events.ts'
import { hasCommitted } from './leadership.ts'
import { leaderError } from './lead.ts'
import { dropLink, send } from './links.ts'
import type {
  AddRaftVoterRequest,
  ApiVersionsResponse,
  ChangeVotersResponse,
  RaftError,
  RemoveRaftVoterRequest,
} from './messages.ts'
import { peerAt } from './peers.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { Leader, VotersChangeUnderWay } from './state.ts'
import type { Turn } from './turn.ts'
import { latestVoters } from './voter-history.ts'
import { isReachableAt, type Voter, voterOf, withoutVoter, withVoter } from './voter-set.ts'

/**
 * Voters are added and removed one at a time (KIP-853).
 *
 * | stage | addition | removal |
 * | --- | --- | --- |
 * | asked | waiting for the new voter's supported `kraft.version` range | – |
 * | appending | the voters record is being written to the leader's log | same |
 * | appended | majorities are computed from the new voter set | same |
 *
 * The change ends when the record is committed. A leader that removed itself then resigns.
 */

type ChangeResult = Pick<ChangeVotersResponse, 'error' | 'message'>
const accepted: ChangeResult = { error: 'NONE', message: null }

export function onAddRaftVoter(turn: Turn, from: InboundId, request: AddRaftVoterRequest): void {
  const { endpoints, isAnsweredWhenCommitted, timeoutMs, voter: key } = request
  const { config, nowMs, voters } = turn
  const api = 'AddRaftVoter'
  const refuse = (refusal: ChangeResult): void => turn.reply(from, { api, ...refusal })

  const peer = peerAt(config, key.id, endpoints)
  const refusal = changeRefusal(turn, key)
  if (refusal !== undefined) return refuse(refusal)
  if (peer === undefined || !isReachableAt(endpoints, config.listenerName)) {
    const message = `The new voter has no usable endpoint for the listener ${config.listenerName}.`
    return refuse({ error: 'INVALID_REQUEST', message })
  }
  if (voterOf(voters, key.id) !== undefined) {
    const message = `Node ${key.id} is already a voter. If its directory id has changed, remove it first.`
    return refuse({ error: 'DUPLICATE_VOTER', message })
  }
  if (!send(turn, peer, { api: 'ApiVersions' })) {
    const message = `The new voter ${key.id} cannot be reached at ${peer.host}:${peer.port}.`
    return refuse({ error: 'REQUEST_TIMED_OUT', message })
  }
  const waitMs = Math.min(timeoutMs > 0 ? timeoutMs : Infinity, config.requestTimeoutMs)
  setChange(turn, {
    api,
    from,
    voter: { ...key, endpoints, kraftVersionMin: 0, kraftVersionMax: 0 },
    stage: 'asked',
    offset: NO_OFFSET,
    deadlineMs: nowMs + waitMs,
    isAnsweredWhenCommitted,
  })
}

/** Handles the new voter's supported `kraft.version` range. `response` is undefined if the request failed. */
export function onApiVersionsResponse(
  turn: Turn,
  peerId: number,
  response: ApiVersionsResponse | undefined,
): void {
  const { role, voters: history } = turn.state
  if (role.name !== 'leader' || role.change?.stage !== 'asked') return
  const { change } = role
  const { voter } = change
  if (voter.id !== peerId) return
  const { kraftVersion } = latestVoters(history)
  if (response?.error !== 'NONE') {
    const message = `The new voter ${voter.id} did not report its supported kraft.version range.`
    return endChange(turn, { error: 'REQUEST_TIMED_OUT', message })
  }
  const { kraftVersionMax, kraftVersionMin } = response
  if (kraftVersion < kraftVersionMin || kraftVersion > kraftVersionMax) {
    const range = `${kraftVersionMin} to ${kraftVersionMax}`
    const message = `The new voter ${voter.id} supports kraft.version ${range}, but the cluster is at ${kraftVersion}.`
    return endChange(turn, { error: 'INVALID_REQUEST', message })
  }
  if (!isCaughtUp(turn, role, voter)) {
    const message =
      `The new voter ${voter.id} has not caught up with the metadata log. Start it with this cluster as ` +
      'its quorum, wait until it has caught up, and try again.'
    return endChange(turn, { error: 'REQUEST_TIMED_OUT', message })
  }
  const added: Voter = { ...voter, kraftVersionMin, kraftVersionMax }
  setChange(turn, { ...change, voter: added, stage: 'appending' })
  turn.emit({ kind: 'appendVoters', voters: withVoter(turn.voters, added), kraftVersion: null })
}

/**
 * Whether the observer has caught up at least once and is still fetching. Kafka accepts any fetch within the last
 * hour, which could make a replica that has since lost its disk a voter that stalls the quorum.
 */
function isCaughtUp({ config, nowMs }: Turn, { observers }: Leader, voter: ReplicaKey): boolean {
  const known = observers.find(
    ({ key }) => key.id === voter.id && key.directoryId === voter.directoryId,
  )
  if (known === undefined) return false
  return known.caughtUpMs > -Infinity && known.fetchedMs > nowMs - config.fetchTimeoutMs
}

export function onRemoveRaftVoter(
  turn: Turn,
  from: InboundId,
  { voter: key }: RemoveRaftVoterRequest,
): void {
  const api = 'RemoveRaftVoter'
  const { config, nowMs, voters } = turn
  const refusal = changeRefusal(turn, key)
  if (refusal !== undefined) return turn.reply(from, { api, ...refusal })
  const voter = voterOf(voters, key.id)
  if (voter === undefined || voter.directoryId !== key.directoryId || voters.length === 1) {
    const why =
      voters.length === 1
        ? 'The only voter cannot be removed.'
        : `There is no voter ${key.id} with directory id ${key.directoryId}.`
    return turn.reply(from, { api, error: 'VOTER_NOT_FOUND', message: why })
  }
  setChange(turn, {
    api,
    from,
    voter,
    stage: 'appending',
    offset: NO_OFFSET,
    deadlineMs: nowMs + config.requestTimeoutMs,
    isAnsweredWhenCommitted: true,
  })
  const remaining = withoutVoter(voters, key.id)
  turn.emit({ kind: 'appendVoters', voters: remaining, kraftVersion: null })
}

/** Returns an error if the voter set cannot be changed now, else undefined. */
export function changeRefusal(turn: Turn, key: ReplicaKey): ChangeResult | undefined {
  const { epoch, highWatermark, role, voters } = turn.state
  const error: RaftError = leaderError(turn.state, epoch)
  if (role.name !== 'leader' || error !== 'NONE') {
    return { error, message: 'This node is not the leader of the metadata quorum.' }
  }
  if (key.id < 0 || key.directoryId === ZERO_UUID) {
    const message =
      "The request must specify the voter's node id and the directory id of its metadata log."
    return { error: 'INVALID_REQUEST', message }
  }
  const { kraftVersion, offset: changedAt } = latestVoters(voters)
  if (kraftVersion === 0) {
    const message =
      'Voters cannot be changed while kraft.version is 0. Upgrade kraft.version to 1 first.'
    return { error: 'UNSUPPORTED_VERSION', message }
  }
  // A leader must commit in its own epoch first. Only then can it rule out a pending voter change from an earlier
  // leader.
  if (!hasCommitted(role, highWatermark)) {
    const message =
      'The quorum leader was just elected and has not committed anything yet. Try again.'
    return { error: 'REQUEST_TIMED_OUT', message }
  }
  if (role.change === null && changedAt < highWatermark) return undefined
  const message = 'An earlier voter change is not committed yet. Try again.'
  return { error: 'REQUEST_TIMED_OUT', message }
}

function setChange(turn: Turn, change: VotersChangeUnderWay | null): void {
  const { role } = turn.state
  if (role.name === 'leader') turn.update({ role: { ...role, change } })
}

/** Starts a voter change that has no request waiting for a response. */
export function beginUnawaited(turn: Turn, voter: Voter): void {
  setChange(turn, {
    api: 'UpdateRaftVoter',
    from: null,
    voter,
    stage: 'appending',
    offset: NO_OFFSET,
    deadlineMs: Infinity,
    isAnsweredWhenCommitted: true,
  })
}

function answerChange(turn: Turn, refusal: ChangeResult): void {
  const { role } = turn.state
  if (role.name !== 'leader' || role.change === null) return
  const { change } = role
  if (change.from === null || change.api === 'UpdateRaftVoter') return
  turn.reply(change.from, { api: change.api, ...refusal })
  setChange(turn, { ...change, from: null, deadlineMs: Infinity })
}

function endChange(turn: Turn, refusal: ChangeResult): void {
  answerChange(turn, refusal)
  setChange(turn, null)
}

/** Called when the new voters record is in the log at `offset`. The new voter set takes effect immediately. */
export function onVotersAppended(turn: Turn, offset: Offset): void {
  const { role } = turn.state
  if (role.name !== 'leader' || role.change?.stage !== 'appending') return
  setChange(turn, { ...role.change, stage: 'appended', offset })
  if (!role.change.isAnsweredWhenCommitted) answerChange(turn, accepted)
}

/** Completes a committed voter change, or responds to its request on timeout. */
export function proceedWithChange(turn: Turn, { change }: Leader): void {
  if (change === null) return
  if (change.stage === 'appended' && turn.state.highWatermark > change.offset) {
    // Clear the backoff caused by the node's old directory, so that it can be added again with a new one.
    if (change.api === 'RemoveRaftVoter') dropLink(turn, change.voter.id)
    return endChange(turn, accepted)
  }
  if (change.deadlineMs > turn.nowMs) return
  const message = 'The voter change was not committed in time. It may still be committed.'
  const late: ChangeResult = { error: 'REQUEST_TIMED_OUT', message }
  // An appended voters record stays in the log and blocks further changes until it is committed.
  if (change.stage === 'asked') endChange(turn, late)
  else answerChange(turn, late)
}
