import { NO_OFFSET, type Offset } from '@samsa/base'
import { FETCH_WAIT_MS_MAX } from './config.ts'
import type { InboundId } from './events.ts'
import { advanceHighWatermark, hasCommitted, noteFetch } from './leadership.ts'
import { positionOf } from './log-view.ts'
import type { FetchRequest, FetchResponse, FetchSnapshotRequest, RaftError } from './messages.ts'
import { isReplica } from './replica-key.ts'
import type { Leader, ParkedFetch, RaftState } from './state.ts'
import type { Turn } from './turn.ts'

/** The leader side of Raft replication: responding to fetches and tracking each replica's progress. */

/** Returns NONE if this replica can respond as the leader of `epoch`, else the error. */
export function leaderError({ epoch: own, isStopping, role }: RaftState, epoch: number): RaftError {
  if (epoch < own) return 'FENCED_LEADER_EPOCH'
  if (epoch > own) return 'UNKNOWN_LEADER_EPOCH'
  if (role.name !== 'leader') return 'NOT_LEADER_OR_FOLLOWER'
  return isStopping ? 'BROKER_NOT_AVAILABLE' : 'NONE'
}

export function onFetch(turn: Turn, from: InboundId, request: FetchRequest): void {
  const { epoch, logEnd, replica, waitMsMax } = request
  const { self } = turn.config
  const isOwnId = replica.id === self.id
  const isPossible = logEnd.offset >= 0 && logEnd.epoch >= 0 && logEnd.epoch <= epoch
  if (!isPossible || waitMsMax < 0 || isOwnId) return refuseFetch(turn, from, 'INVALID_REQUEST')
  const error = leaderError(turn.state, epoch)
  if (error !== 'NONE') return refuseFetch(turn, from, error)

  const position = positionOf(turn.state.log, logEnd)
  if (position.kind === 'diverging') {
    return turn.reply(from, { ...emptyAnswer(turn), diverging: position.end })
  }
  if (position.kind === 'snapshot') {
    return turn.reply(from, { ...emptyAnswer(turn), snapshot: position.id })
  }
  const role = turn.state.role as Leader
  // Clients that are not replicas may read the log, but their progress is not tracked.
  if (replica.id >= 0) {
    turn.update({ role: noteFetch(turn, role, replica, logEnd.offset, request.highWatermark) })
    advanceHighWatermark(turn)
  }
  const deadlineMs = turn.nowMs + Math.min(waitMsMax, FETCH_WAIT_MS_MAX)
  const fetch: ParkedFetch = { from, request, deadlineMs }
  if (hasNews(turn, fetch) || waitMsMax === 0) return answerFetch(turn, fetch)
  const leader = turn.state.role as Leader
  turn.update({ role: { ...leader, parked: [...leader.parked, fetch] } })
}

function refuseFetch(turn: Turn, from: InboundId, error: RaftError): void {
  turn.reply(from, { ...emptyAnswer(turn), ...turn.answer(error), highWatermark: NO_OFFSET })
}

/**
 * Returns the high watermark to send to followers. A new leader's may be lower than theirs and look like a
 * regression, so it sends none until it has committed in its own epoch.
 */
function toldHighWatermark({ state }: Turn): Offset {
  const { highWatermark, role } = state
  return role.name === 'leader' && hasCommitted(role, highWatermark) ? highWatermark : NO_OFFSET
}

function emptyAnswer(turn: Turn): FetchResponse {
  const { log } = turn.state
  return {
    api: 'Fetch',
    ...turn.answer(),
    highWatermark: toldHighWatermark(turn),
    logStartOffset: log.startOffset,
    diverging: null,
    snapshot: null,
    records: new Uint8Array(0),
  }
}

/** Whether there are new records, or a high watermark that the follower does not have yet (KIP-1166). */
function hasNews(turn: Turn, { request }: ParkedFetch): boolean {
  const { endOffset } = turn.state.log
  return request.logEnd.offset < endOffset || request.highWatermark < toldHighWatermark(turn)
}

function answerFetch(turn: Turn, { from, request }: ParkedFetch): void {
  const response = emptyAnswer(turn)
  const { endOffset: upTo } = turn.state.log
  const start: Offset = request.logEnd.offset
  if (start === upTo) return turn.reply(from, response)
  const { bytesMax } = request
  turn.emit({ kind: 'replyRecords', to: from, response, from: start, upTo, bytesMax })
}

/** Responds to parked fetches that have new data since this step began, or have timed out. */
export function wakeFetches(turn: Turn, role: Leader): void {
  if (role.parked.length === 0) return
  const { before, nowMs, state } = turn
  const isNews =
    state.highWatermark !== before.highWatermark || state.log.endOffset !== before.log.endOffset
  const isWoken = (fetch: ParkedFetch): boolean =>
    fetch.deadlineMs <= nowMs || (isNews && hasNews(turn, fetch))
  const woken = role.parked.filter(isWoken)
  if (woken.length === 0) return
  const parked = role.parked.filter((fetch) => !isWoken(fetch))
  turn.update({ role: { ...role, parked } })
  for (const fetch of woken) answerFetch(turn, fetch)
}

export function onFetchSnapshot(turn: Turn, from: InboundId, request: FetchSnapshotRequest): void {
  const { bytesMax, epoch, position, replica, snapshot } = request
  const error = leaderError(turn.state, epoch)
  const response = {
    api: 'FetchSnapshot' as const,
    ...turn.answer(error),
    snapshot,
    sizeBytes: 0,
    position,
    bytes: new Uint8Array(0),
  }
  if (error !== 'NONE') return turn.reply(from, response)
  // A snapshot request counts as contact, so that a long download does not cause a fetch timeout.
  const role = turn.state.role as Leader
  const voters = role.voters.map((voter) =>
    isReplica(voter.key, replica) ? { ...voter, fetchedMs: turn.nowMs } : voter,
  )
  turn.update({ role: { ...role, voters } })
  turn.emit({ kind: 'replySnapshot', to: from, response, bytesMax })
}
