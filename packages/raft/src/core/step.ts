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
  onResignationAcknowledged,
} from './epoch-notices.ts'
import type { InboundId, OutboundId, RaftEvent, SendFailure } from './events.ts'
import { onFetchResponse, onFetchSnapshotResponse } from './follow.ts'
import { conflictingLeader, handleLeaderInfo } from './leader-discovery.ts'
import { onFetch, onFetchSnapshot } from './lead.ts'
import {
  advanceHighWatermark,
  recordFlush,
  lastMajorityContactMs,
  withVoters,
} from './leadership.ts'
import { onResponded, backOff, linkOf } from './links.ts'
import { trimmedLog } from './log-view.ts'
import type { RaftRequest, RaftResponse } from './messages.ts'
import { proceed } from './proceed.ts'
import { onPreVoteUnsupported, onVoterGone, onVoteResponse } from './election.ts'
import type { RaftState } from './state.ts'
import { toProspective, toResigned } from './transitions.ts'
import { type Step, StepContext } from './step-context.ts'
import { truncatedVoters, trimmedVoters, withChanges } from './voter-history.ts'
import { onVote } from './vote.ts'

/**
 * Applies one event to a metadata log replica. Pure: the same state, event and time give the same result. `nowMs`
 * must be monotonic across steps.
 */
export function step(config: RaftConfig, state: RaftState, event: RaftEvent, nowMs: number): Step {
  const context = new StepContext(config, state, nowMs)
  handle(context, event)
  proceed(context)
  return context.finish()
}

function handle(context: StepContext, event: RaftEvent): void {
  switch (event.kind) {
    case 'tick':
      return
    case 'stalled':
      return onStalled(context, event.forMs)
    case 'request':
      return onRequest(context, event.from, event.request)
    case 'response':
      return onResponse(context, event.to, event.response)
    case 'failed':
      return onFailed(context, event.to, event.failure)
    case 'written':
      return onWritten(context, event)
    case 'flushed':
      return onFlushed(context, event.offset)
    case 'settled':
      return onSettled(context, event)
    case 'trimmed':
      return context.update({
        log: trimmedLog(context.state.log, event.log),
        voters: trimmedVoters(context.state.voters, event.log.startOffset),
      })
    case 'resign':
      if (context.state.role.name === 'leader') toResigned(context)
      return
    case 'stop':
      return context.update({ isStopping: true })
    case 'finalizeVoters':
      return onFinalizeVoters(context)
  }
}

function onRequest(context: StepContext, from: InboundId, request: RaftRequest): void {
  switch (request.api) {
    case 'Vote':
      return onVote(context, from, request)
    case 'BeginQuorumEpoch':
      return onBeginQuorumEpoch(context, from, request)
    case 'EndQuorumEpoch':
      return onEndQuorumEpoch(context, from, request)
    case 'Fetch':
      return onFetch(context, from, request)
    case 'FetchSnapshot':
      return onFetchSnapshot(context, from, request)
    case 'AddRaftVoter':
      return onAddRaftVoter(context, from, request)
    case 'RemoveRaftVoter':
      return onRemoveRaftVoter(context, from, request)
    case 'UpdateRaftVoter':
      return onUpdateRaftVoter(context, from, request)
    case 'ApiVersions': {
      const { kraftVersionMax } = context.config
      const range = { kraftVersionMin: 0, kraftVersionMax }
      return context.reply(from, { api: 'ApiVersions', error: 'NONE', ...range })
    }
  }
}

function onResponse(context: StepContext, to: OutboundId, response: RaftResponse): void {
  const link = linkOf(context, to)
  if (link === undefined) return
  const { peerId } = link
  const isVoteRejected = response.api === 'Vote' && !response.isGranted
  if (response.error === 'NONE' && !isVoteRejected) onResponded(context, link)
  else backOff(context, peerId)
  const reason = conflictingLeader(context, peerId, response)
  if (reason !== undefined) return context.emit({ kind: 'fail', reason })
  switch (response.api) {
    case 'Vote':
      return onVoteResponse(context, peerId, response)
    case 'Fetch':
      return onFetchResponse(context, peerId, response)
    case 'FetchSnapshot':
      return onFetchSnapshotResponse(context, peerId, response)
    case 'EndQuorumEpoch':
      return onEndQuorumEpochResponse(context, peerId, response)
    case 'BeginQuorumEpoch':
    case 'UpdateRaftVoter':
      handleLeaderInfo(context, response)
      return
    case 'ApiVersions':
      return onApiVersionsResponse(context, peerId, response)
    case 'AddRaftVoter':
    case 'RemoveRaftVoter':
      // Ignore the response to AddRaftVoter or RemoveRaftVoter. This replica learns the outcome of a voter change
      // from the log.
      return
  }
}

function onFailed(context: StepContext, to: OutboundId, failure: SendFailure): void {
  const link = linkOf(context, to)
  if (link === undefined) return
  backOff(context, link.peerId)
  const { isLogBusy, isStopping, leaderId, role } = context.state
  if (failure === 'unsupported') onPreVoteUnsupported(context)
  if (failure === 'refused') {
    onVoterGone(context, link.peerId)
    onResignationAcknowledged(context, link.peerId)
  }
  onApiVersionsResponse(context, link.peerId, undefined)
  // The leader refused the connection, so its process is down and there is no need to wait for the fetch timeout.
  // If only this replica cannot connect, the other voters reject its pre-vote.
  const isLeaderGone = role.name === 'follower' && failure === 'refused' && link.peerId === leaderId
  if (!isLeaderGone) return
  if (context.isElectable && !isLogBusy && !isStopping) return toProspective(context)
  // The KRaft leader is down, but this replica cannot start an election now. Expire the fetch timeout, so that an
  // observer searches for a new leader and a voter grants pre-votes.
  context.update({
    role: { ...role, fetchDeadlineMs: Math.min(role.fetchDeadlineMs, context.nowMs) },
  })
}

/**
 * Extends the Raft timeouts by the time that this process was stalled and could not receive messages. Restarting
 * the timeouts instead would let a process that stalls repeatedly never time out. No timeout expires in this step,
 * so that buffered socket data is read first.
 */
function onStalled(context: StepContext, forMs: number): void {
  const { config, nowMs, voters } = context
  const { role } = context.state
  if (role.name === 'follower') {
    const latestMs = nowMs + config.fetchTimeoutMs
    const fetchDeadlineMs = Math.min(Math.max(role.fetchDeadlineMs + forMs, nowMs + 1), latestMs)
    context.update({ role: { ...role, fetchDeadlineMs } })
  } else if (role.name === 'leader') {
    const sinceMs = lastMajorityContactMs(role, config.self, voters)
    context.update({ role: { ...role, checkQuorumSinceMs: Math.min(sinceMs + forMs, nowMs) } })
  } else if (role.name === 'unattached') {
    const soonestMs = Math.max(role.electionDeadlineMs + forMs, nowMs + 1)
    const electionDeadlineMs = Math.min(soonestMs, context.electionDeadline())
    context.update({ role: { ...role, electionDeadlineMs } })
  }
}

type EventOf<Kind extends RaftEvent['kind']> = Extract<RaftEvent, { readonly kind: Kind }>

function onWritten(context: StepContext, { endOffset, voters }: EventOf<'written'>): void {
  const { log, role, voters: history } = context.state
  const last = voters.at(-1)
  // A change to the voter set takes effect once it is in the log, even if this replica is no longer the KRaft
  // leader.
  if (last !== undefined) context.update({ voters: withChanges(history, voters) })
  // If this replica has stopped being the KRaft leader, its log end offset is updated later, when it finishes
  // stepping down.
  if (role.name !== 'leader') return
  context.update({ log: { ...log, endOffset } })
  if (last === undefined) return
  context.update({ role: withVoters(role, context.voters) })
  // Recompute the high watermark: with fewer voters, the existing acknowledgments may now form a majority.
  advanceHighWatermark(context)
  onVotersAppended(context, last.offset)
}

function onFlushed(context: StepContext, flushedOffset: Offset): void {
  const { log, role } = context.state
  if (role.name !== 'leader' || flushedOffset <= log.flushedOffset) return
  context.update({
    log: { ...log, flushedOffset },
    role: recordFlush(role, context.config.self, flushedOffset),
  })
  advanceHighWatermark(context)
}

function onSettled(context: StepContext, event: EventOf<'settled'>): void {
  const { highWatermark, leaderId, voters } = context.state
  const { isRejected, isReplaced, log } = event
  const kept = truncatedVoters(voters, isReplaced ? offset(0) : log.endOffset)
  context.update({
    log,
    isLogBusy: false,
    voters: trimmedVoters(withChanges(kept, event.voters), log.startOffset),
    // If a snapshot replaced the log, raise the high watermark to its end, because a snapshot has only committed
    // records.
    highWatermark: offset(Math.max(highWatermark, isReplaced ? log.startOffset : NO_OFFSET)),
  })
  if (event.voters.length > 0) onVotersFetched(context)
  if (!isRejected) return
  // The fetched data was invalid, and fetching it again may only waste bandwidth. Force the maximum backoff: the
  // usual backoff would be minimal, because every response resets the failure count.
  backOff(context, leaderId, RETRY_BACKOFF_MS_MAX)
  const { role } = context.state
  // Discard the progress of any snapshot download.
  if (role.name === 'follower') context.update({ role: { ...role, snapshot: null } })
}
