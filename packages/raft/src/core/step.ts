import { NO_OFFSET, type Offset, offset } from '@samsa/base'
import {
  onAddRaftVoter,
  onApiVersionsResponse,
  onRemoveRaftVoter,
  onVotersAppended,
} from './change-voters.ts'
import { type RaftConfig, RETRY_BACKOFF_MS_MAX } from './config.ts'
import { onFinalizeVoters, onUpdateRaftVoter, onVotersFetched } from './describe-voters.ts'
import {
  onBeginQuorumEpoch,
  onEndQuorumEpoch,
  onEndQuorumEpochResponse,
  onToldOfEnd,
} from './epoch-notices.ts'
import type { InboundId, OutboundId, RaftEvent, SendFailure } from './events.ts'
import { onFetchResponse, onFetchSnapshotResponse } from './follow.ts'
import { conflictingLeader, hear } from './hear.ts'
import { onFetch, onFetchSnapshot } from './lead.ts'
import { advanceHighWatermark, noteFlush, silentSinceMs, withVoters } from './leadership.ts'
import { answered, holdBack, linkOf } from './links.ts'
import { trimmedLog } from './log-view.ts'
import type { RaftRequest, RaftResponse } from './messages.ts'
import { proceed } from './proceed.ts'
import { onPreVoteUnsupported, onVoterGone, onVoteResponse } from './stand.ts'
import type { RaftState } from './state.ts'
import { toProspective, toResigned } from './transitions.ts'
import { type Step, Turn } from './turn.ts'
import { truncatedVoters, trimmedVoters, withChanges } from './voter-history.ts'
import { onVote } from './vote.ts'

/**
 * Applies one event to a metadata log replica. Pure: the same state, event and time give the same result. `nowMs`
 * must be monotonic across steps.
 */
export function step(config: RaftConfig, state: RaftState, event: RaftEvent, nowMs: number): Step {
  const turn = new Turn(config, state, nowMs)
  handle(turn, event)
  proceed(turn)
  return turn.finish()
}

function handle(turn: Turn, event: RaftEvent): void {
  switch (event.kind) {
    case 'tick':
      return
    case 'stalled':
      return onStalled(turn, event.forMs)
    case 'request':
      return onRequest(turn, event.from, event.request)
    case 'response':
      return onResponse(turn, event.to, event.response)
    case 'failed':
      return onFailed(turn, event.to, event.failure)
    case 'written':
      return onWritten(turn, event)
    case 'flushed':
      return onFlushed(turn, event.offset)
    case 'settled':
      return onSettled(turn, event)
    case 'trimmed':
      return turn.update({
        log: trimmedLog(turn.state.log, event.log),
        voters: trimmedVoters(turn.state.voters, event.log.startOffset),
      })
    case 'resign':
      if (turn.state.role.name === 'leader') toResigned(turn)
      return
    case 'stop':
      return turn.update({ isStopping: true })
    case 'finalizeVoters':
      return onFinalizeVoters(turn)
  }
}

function onRequest(turn: Turn, from: InboundId, request: RaftRequest): void {
  switch (request.api) {
    case 'Vote':
      return onVote(turn, from, request)
    case 'BeginQuorumEpoch':
      return onBeginQuorumEpoch(turn, from, request)
    case 'EndQuorumEpoch':
      return onEndQuorumEpoch(turn, from, request)
    case 'Fetch':
      return onFetch(turn, from, request)
    case 'FetchSnapshot':
      return onFetchSnapshot(turn, from, request)
    case 'AddRaftVoter':
      return onAddRaftVoter(turn, from, request)
    case 'RemoveRaftVoter':
      return onRemoveRaftVoter(turn, from, request)
    case 'UpdateRaftVoter':
      return onUpdateRaftVoter(turn, from, request)
    case 'ApiVersions': {
      const { kraftVersionMax } = turn.config
      const range = { kraftVersionMin: 0, kraftVersionMax }
      return turn.reply(from, { api: 'ApiVersions', error: 'NONE', ...range })
    }
  }
}

function onResponse(turn: Turn, to: OutboundId, response: RaftResponse): void {
  const link = linkOf(turn, to)
  if (link === undefined) return
  const { peerId } = link
  const isRefusal = response.api === 'Vote' && !response.isGranted
  if (response.error === 'NONE' && !isRefusal) answered(turn, link)
  else holdBack(turn, peerId)
  const reason = conflictingLeader(turn, peerId, response)
  if (reason !== undefined) return turn.emit({ kind: 'fail', reason })
  switch (response.api) {
    case 'Vote':
      return onVoteResponse(turn, peerId, response)
    case 'Fetch':
      return onFetchResponse(turn, peerId, response)
    case 'FetchSnapshot':
      return onFetchSnapshotResponse(turn, peerId, response)
    case 'EndQuorumEpoch':
      return onEndQuorumEpochResponse(turn, peerId, response)
    case 'BeginQuorumEpoch':
    case 'UpdateRaftVoter':
      hear(turn, response)
      return
    case 'ApiVersions':
      return onApiVersionsResponse(turn, peerId, response)
    case 'AddRaftVoter':
    case 'RemoveRaftVoter':
      // The outcome of a voter change arrives through the log.
      return
  }
}

function onFailed(turn: Turn, to: OutboundId, failure: SendFailure): void {
  const link = linkOf(turn, to)
  if (link === undefined) return
  holdBack(turn, link.peerId)
  const { isLogBusy, isStopping, leaderId, role } = turn.state
  if (failure === 'unsupported') onPreVoteUnsupported(turn)
  if (failure === 'refused') {
    onVoterGone(turn, link.peerId)
    onToldOfEnd(turn, link.peerId)
  }
  onApiVersionsResponse(turn, link.peerId, undefined)
  // The leader refused the connection, so its process is down and there is no need to wait for the fetch timeout.
  // If only this replica cannot connect, the other voters reject its pre-vote.
  const isLeaderGone = role.name === 'follower' && failure === 'refused' && link.peerId === leaderId
  if (!isLeaderGone) return
  if (turn.isElectable && !isLogBusy && !isStopping) return toProspective(turn)
  // Expire the fetch timeout: an observer starts leader discovery, and a voter that cannot start an election now
  // grants pre-votes.
  turn.update({ role: { ...role, fetchDeadlineMs: Math.min(role.fetchDeadlineMs, turn.nowMs) } })
}

/**
 * Extends deadlines by the time that this process was stalled, because it could not receive messages. They are not
 * reset, or a process that stalls repeatedly would never time out. Nothing expires in this step, so that buffered
 * socket data is read first.
 */
function onStalled(turn: Turn, forMs: number): void {
  const { config, nowMs, voters } = turn
  const { role } = turn.state
  if (role.name === 'follower') {
    const latestMs = nowMs + config.fetchTimeoutMs
    const fetchDeadlineMs = Math.min(Math.max(role.fetchDeadlineMs + forMs, nowMs + 1), latestMs)
    turn.update({ role: { ...role, fetchDeadlineMs } })
  } else if (role.name === 'leader') {
    const sinceMs = silentSinceMs(role, config.self, voters)
    turn.update({ role: { ...role, silenceSinceMs: Math.min(sinceMs + forMs, nowMs) } })
  } else if (role.name === 'unattached') {
    const soonestMs = Math.max(role.electionDeadlineMs + forMs, nowMs + 1)
    const electionDeadlineMs = Math.min(soonestMs, turn.electionDeadline())
    turn.update({ role: { ...role, electionDeadlineMs } })
  }
}

type EventOf<Kind extends RaftEvent['kind']> = Extract<RaftEvent, { readonly kind: Kind }>

function onWritten(turn: Turn, { endOffset, voters }: EventOf<'written'>): void {
  const { log, role, voters: history } = turn.state
  const last = voters.at(-1)
  // Voters records take effect once they are in the log, even if this replica no longer leads.
  if (last !== undefined) turn.update({ voters: withChanges(history, voters) })
  // A replica that has stepped down gets its log end from the `settled` event.
  if (role.name !== 'leader') return
  turn.update({ log: { ...log, endOffset } })
  if (last === undefined) return
  turn.update({ role: withVoters(role, turn.voters) })
  // A smaller voter set may turn existing acknowledgments into a majority.
  advanceHighWatermark(turn)
  onVotersAppended(turn, last.offset)
}

function onFlushed(turn: Turn, flushedOffset: Offset): void {
  const { log, role } = turn.state
  if (role.name !== 'leader' || flushedOffset <= log.flushedOffset) return
  turn.update({
    log: { ...log, flushedOffset },
    role: noteFlush(role, turn.config.self, flushedOffset),
  })
  advanceHighWatermark(turn)
}

function onSettled(turn: Turn, event: EventOf<'settled'>): void {
  const { highWatermark, leaderId, voters } = turn.state
  const { isRefused, isReplaced, log } = event
  const kept = truncatedVoters(voters, isReplaced ? offset(0) : log.endOffset)
  turn.update({
    log,
    isLogBusy: false,
    voters: trimmedVoters(withChanges(kept, event.voters), log.startOffset),
    // A snapshot contains only committed records.
    highWatermark: offset(Math.max(highWatermark, isReplaced ? log.startOffset : NO_OFFSET)),
  })
  if (event.voters.length > 0) onVotersFetched(turn)
  if (!isRefused) return
  // Use the maximum backoff. The response reset the failure count, but the next one may be just as large and
  // unusable.
  holdBack(turn, leaderId, RETRY_BACKOFF_MS_MAX)
  const { role } = turn.state
  // Discard the progress of any snapshot download.
  if (role.name === 'follower') turn.update({ role: { ...role, snapshot: null } })
}
