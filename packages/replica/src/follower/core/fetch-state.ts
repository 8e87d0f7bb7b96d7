import { leaderEpoch, type LeaderEpoch, type Offset, offset } from '@samsa/base'
import {
  type Checksum,
  ErrorCode,
  errorName,
  type FetchResponseTopicPartition,
  type Records,
} from '@samsa/protocol'
import { retryPauseMs } from './back-off.ts'
import { checkFetched, type FetchedBatches } from './fetched-batches.ts'
import { type FollowerLog, type LeaderRange, realignment, truncationOffset } from './truncation.ts'

/**
 * How the replication of one partition from one leader in one epoch stands.
 *
 * | phase | event | next |
 * | --- | --- | --- |
 * | fetching | batches that continue the log | writing |
 * | fetching | the logs diverge | writing |
 * | fetching | the leader does not have the offset | locating |
 * | fetching | an error, or batches that cannot be used | pausing |
 * | locating | the leader's offsets: the log ends outside them | writing |
 * | locating | the leader's offsets: it ends among them; an error | pausing |
 * | writing | it is done | fetching |
 * | writing | it failed, or the cut changed nothing | pausing |
 * | pausing | its time is over | fetching |
 */
export interface FetchState {
  readonly phase: 'fetching' | 'locating' | 'writing' | 'pausing'
  /** Tries in a row that came to nothing. */
  readonly failures: number
  /** The last thing that people were told about it; '' where they believe that all is well. */
  readonly told: string
}

/** What is to be done about an event. */
export type FetchEffect =
  /** The log has all that the leader has sent; what else it says counts. */
  | { readonly kind: 'keepUp' }
  | ({ readonly kind: 'append' } & Omit<FetchedBatches, 'fault'>)
  | { readonly kind: 'truncate'; readonly to: Offset }
  /** Drops all that the log has. */
  | { readonly kind: 'restart'; readonly at: Offset }
  /** Asks the leader for the range of its log. */
  | { readonly kind: 'locate' }
  /** `news` is for people; '' where they know it, or need not. */
  | { readonly kind: 'pause'; readonly ms: number; readonly news: string }

export interface FetchStep {
  readonly state: FetchState
  readonly effect: FetchEffect
}

/** What deciding needs besides the log. */
export interface FetchTerms {
  readonly leaderEpoch: LeaderEpoch
  readonly backOffMs: number
  readonly checksum: Checksum
}

export const FETCHING: FetchState = { phase: 'fetching', failures: 0, told: '' }
/** The log looks for its last epoch first. */
export const FINDING: FetchState = { ...FETCHING, phase: 'writing' }
const KEEP_UP: FetchEffect = { kind: 'keepUp' }
const KEPT_UP: FetchStep = { state: FETCHING, effect: KEEP_UP }
const LOCATE: FetchEffect = { kind: 'locate' }

/**
 * Errors that each change of leaders brings for a moment, as brokers hear of it one after the other: people
 * are told once they last.
 */
const passing: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.OFFSET_NOT_AVAILABLE,
])
/** After so many tries a passing error has lasted: one and a half seconds by default. */
const LASTING_FAILURES = 7

/**
 * The log is not as it was when it was fetched for: what this node had appended while it led was still on its
 * way. The answer may not be about what is there now.
 */
export function onMoved(state: FetchState, terms: FetchTerms): FetchStep {
  return failed(state, '', terms)
}

/** The leader's answer for a partition that is being fetched. */
export function onAnswer(
  state: FetchState,
  log: FollowerLog,
  answer: FetchResponseTopicPartition,
  terms: FetchTerms,
): FetchStep {
  const { errorCode, divergingEpoch, records } = answer
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
    return { state: { ...state, phase: 'locating' }, effect: LOCATE }
  }
  if (errorCode !== ErrorCode.NONE) return onError(state, errorCode, terms)
  if (divergingEpoch.epoch >= 0) {
    const end = {
      epoch: leaderEpoch(divergingEpoch.epoch),
      endOffset: offset(divergingEpoch.endOffset),
    }
    if (end.endOffset < 0) return failed(state, 'The leader does not say where logs part.', terms)
    return written(state, { kind: 'truncate', to: truncationOffset(log, end) })
  }
  if (records === null || records.sizeBytes === 0) return KEPT_UP
  return onRecords(state, log, bytesOf(records), offset(answer.logStartOffset), terms)
}

function onRecords(
  state: FetchState,
  log: FollowerLog,
  records: Uint8Array,
  leaderStartOffset: Offset,
  terms: FetchTerms,
): FetchStep {
  // A log with nothing but what its leader has deleted counts as empty.
  const logStartOffset = offset(Math.max(log.logStartOffset, leaderStartOffset))
  const { bytes, fault, hasGap, restartOffset } = checkFetched(
    records,
    { logStartOffset, logEndOffset: log.logEndOffset },
    terms.leaderEpoch,
    terms.checksum,
  )
  if (bytes.length > 0) return written(state, { kind: 'append', bytes, restartOffset, hasGap })
  // Only the beginning of a batch: other partitions had used up the answer.
  return fault === '' ? KEPT_UP : failed(state, fault, terms)
}

/** The leader's log has these offsets. */
export function onLeaderRange(
  state: FetchState,
  log: FollowerLog,
  range: LeaderRange,
  terms: FetchTerms,
): FetchStep {
  const change = realignment(log, range)
  if (change !== undefined) return written(state, change)
  const { startOffset, endOffset } = range
  const what = `The leader refuses offset ${log.logEndOffset} and has ${startOffset} to ${endOffset}.`
  // It may have come into the range meanwhile.
  return failed(state, state.failures < LASTING_FAILURES ? '' : what, terms)
}

const NOT_AUTHORIZED =
  "The leader denies ClusterAction to this node's principal: add it to super.users on all nodes."

/** The leader, or the own disk, refuses. */
export function onError(state: FetchState, errorCode: number, terms: FetchTerms): FetchStep {
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return failed(state, NOT_AUTHORIZED, terms)
  const isPassing = passing.has(errorCode) && state.failures < LASTING_FAILURES
  return failed(state, isPassing ? '' : errorName(errorCode), terms)
}

const STILL_ELECTABLE =
  'The log has to be copied again, and waits for this broker to leave the ISR and the ELR.'

/** A log that has to be dropped is one that the controller may elect, unless the metadata here is out of date. */
export function onRecopyBlocked(state: FetchState, terms: FetchTerms): FetchStep {
  return failed(state, state.failures < LASTING_FAILURES ? '' : STILL_ELECTABLE, terms)
}

/** What was fetched is in the log. */
export function onAppended(): FetchStep {
  return KEPT_UP
}

/** The log was cut, or began anew. Where that changed nothing the leader would say the same again. */
export function onCut(state: FetchState, isChanged: boolean, terms: FetchTerms): FetchStep {
  if (isChanged) return { state: onPauseOver(state), effect: KEEP_UP }
  return failed(state, 'The leader wants the log cut where it ends.', terms)
}

/** A pause is over. */
export function onPauseOver(state: FetchState): FetchState {
  return { ...state, phase: 'fetching' }
}

function written(state: FetchState, effect: FetchEffect): FetchStep {
  return { state: { ...state, phase: 'writing' }, effect }
}

function failed(state: FetchState, what: string, { backOffMs }: FetchTerms): FetchStep {
  const failures = state.failures + 1
  const isNews = what !== '' && what !== state.told
  return {
    state: { phase: 'pausing', failures, told: isNews ? what : state.told },
    effect: { kind: 'pause', ms: retryPauseMs(failures, backOffMs), news: isNews ? what : '' },
  }
}

/** Decoded records lie in one piece. */
function bytesOf({ pieces }: Records): Uint8Array {
  return pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
}
