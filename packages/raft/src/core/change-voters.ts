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
 * | stage | of an addition | of a removal |
 * | --- | --- | --- |
 * | asked | the new voter says which `kraft.version` it can run | – |
 * | appending | the record with the new voters is on its way into the leader's log | the same |
 * | appended | the new voters are what majorities are made of | the same |
 *
 * It ends when the record is committed; a leader that is no voter any more resigns then.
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
    const message = `Node ${key.id} is a voter already; remove it first if its directory is another.`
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

/** The new voter has said what it can run, or could not be asked (`response` undefined). */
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
    const message = `The new voter ${voter.id} did not say which kraft.version it can run.`
    return endChange(turn, { error: 'REQUEST_TIMED_OUT', message })
  }
  const { kraftVersionMax, kraftVersionMin } = response
  if (kraftVersion < kraftVersionMin || kraftVersion > kraftVersionMax) {
    const range = `${kraftVersionMin} to ${kraftVersionMax}`
    const message = `The new voter ${voter.id} can run kraft.version ${range}, not ${kraftVersion}.`
    return endChange(turn, { error: 'INVALID_REQUEST', message })
  }
  if (!isCaughtUp(turn, role, voter)) {
    const message =
      `The new voter ${voter.id} has not caught up with the metadata log. Start it with this ` +
      'cluster as its quorum, wait until it has, and ask again.'
    return endChange(turn, { error: 'REQUEST_TIMED_OUT', message })
  }
  const added: Voter = { ...voter, kraftVersionMin, kraftVersionMax }
  setChange(turn, { ...change, voter: added, stage: 'appending' })
  turn.emit({ kind: 'appendVoters', voters: withVoter(turn.voters, added), kraftVersion: null })
}

/**
 * It once had all there was, and fetches. Kafka is content with a fetch within the last hour: a replica
 * whose disk is gone since would become a voter that everybody waits for.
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
        ? 'There is one voter, and it cannot be removed.'
        : `There is no voter ${key.id} with the directory ${key.directoryId}.`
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

/** Why the voters cannot be changed now; undefined when they can. */
export function changeRefusal(turn: Turn, key: ReplicaKey): ChangeResult | undefined {
  const { epoch, highWatermark, role, voters } = turn.state
  const error: RaftError = leaderError(turn.state, epoch)
  if (role.name !== 'leader' || error !== 'NONE') {
    return { error, message: 'This node does not lead the metadata quorum.' }
  }
  if (key.id < 0 || key.directoryId === ZERO_UUID) {
    const message = 'The voter is to be named by its node id and the directory of its metadata log.'
    return { error: 'INVALID_REQUEST', message }
  }
  const { kraftVersion, offset: changedAt } = latestVoters(voters)
  if (kraftVersion === 0) {
    const message = 'Voters are fixed while kraft.version is 0: finalize kraft.version 1 first.'
    return { error: 'UNSUPPORTED_VERSION', message }
  }
  // Only then does it know that no earlier leader's change is left that it has not heard of.
  if (!hasCommitted(role, highWatermark)) {
    const message = 'This leader was elected a moment ago and has committed nothing yet; ask again.'
    return { error: 'REQUEST_TIMED_OUT', message }
  }
  if (role.change === null && changedAt < highWatermark) return undefined
  const message = 'An earlier change of the voters is not committed yet; ask again.'
  return { error: 'REQUEST_TIMED_OUT', message }
}

function setChange(turn: Turn, change: VotersChangeUnderWay | null): void {
  const { role } = turn.state
  if (role.name === 'leader') turn.update({ role: { ...role, change } })
}

/** Begins a change that nobody waits for. */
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

/** The record with the new voters is in the log at `offset`: they count from now on. */
export function onVotersAppended(turn: Turn, offset: Offset): void {
  const { role } = turn.state
  if (role.name !== 'leader' || role.change?.stage !== 'appending') return
  setChange(turn, { ...role.change, stage: 'appended', offset })
  if (!role.change.isAnsweredWhenCommitted) answerChange(turn, accepted)
}

/** Ends what is committed, and answers who has waited for too long. */
export function proceedWithChange(turn: Turn, { change }: Leader): void {
  if (change === null) return
  if (change.stage === 'appended' && turn.state.highWatermark > change.offset) {
    // What its old directory refused must not keep the same node from being added with a new one.
    if (change.api === 'RemoveRaftVoter') dropLink(turn, change.voter.id)
    return endChange(turn, accepted)
  }
  if (change.deadlineMs > turn.nowMs) return
  const message = 'The new voters were not committed in time; they may still be.'
  const late: ChangeResult = { error: 'REQUEST_TIMED_OUT', message }
  // What is in the log stays there, and bars the next change until it is committed.
  if (change.stage === 'asked') endChange(turn, late)
  else answerChange(turn, late)
}
