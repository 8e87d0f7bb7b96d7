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
 * State of the replication of one partition from one leader in one leader epoch.
 *
 * | phase | event | next phase |
 * | --- | --- | --- |
 * | fetching | batches that continue the log | writing |
 * | fetching | the logs diverge | writing |
 * | fetching | the leader does not have the offset | locating |
 * | fetching | an error, or unusable batches | pausing |
 * | locating | the log ends outside the leader's offset range | writing |
 * | locating | the leader has the offset only in remote storage | writing |
 * | locating | the log ends inside the leader's range, or an error | pausing |
 * | writing | the write is done | fetching |
 * | writing | the write failed, or the truncation changed nothing | pausing |
 * | pausing | the backoff has elapsed | fetching |
 */
export interface FetchState {
  readonly phase: 'fetching' | 'locating' | 'writing' | 'pausing'
  /** Number of consecutive failed attempts to replicate the partition. */
  readonly failures: number
  /** The last problem that was logged for this partition; '' if there is none outstanding. */
  readonly lastWarning: string
}

/** The action that the follower's fetch state machine asks its caller to perform. */
export type FetchEffect =
  /**
   * Applies the high watermark and log start offset from the Fetch response, because the follower's log already has
   * everything that the leader sent.
   */
  | { readonly kind: 'keepUp' }
  | ({ readonly kind: 'append' } & Omit<FetchedBatches, 'fault'>)
  | { readonly kind: 'truncate'; readonly to: Offset }
  /** Deletes the follower's whole log and restarts it at the given offset. */
  | { readonly kind: 'restart'; readonly at: Offset }
  /** Requests the leader's log start and end offsets. */
  | { readonly kind: 'locate' }
  /** Looks for the remote segment after which the follower can continue. */
  | { readonly kind: 'locateInTier' }
  /**
   * Pauses fetching for the given time and logs the warning. The warning is empty if the problem was already logged
   * or is not worth logging.
   */
  | { readonly kind: 'pause'; readonly ms: number; readonly warning: string }

export interface FetchStep {
  readonly state: FetchState
  readonly effect: FetchEffect
}

/** The inputs of the fetch state machine, apart from the log. */
export interface FollowerFetchParams {
  readonly leaderEpoch: LeaderEpoch
  readonly backOffMs: number
  readonly checksum: Checksum
}

export const FETCHING: FetchState = { phase: 'fetching', failures: 0, lastWarning: '' }
/** Initial fetch state for a follower that must first find its log's last leader epoch. */
export const FINDING: FetchState = { ...FETCHING, phase: 'writing' }
const KEEP_UP: FetchEffect = { kind: 'keepUp' }
const KEPT_UP: FetchStep = { state: FETCHING, effect: KEEP_UP }
const LOCATE: FetchEffect = { kind: 'locate' }
const LOCATE_IN_TIER: FetchEffect = { kind: 'locateInTier' }

/**
 * Errors that occur briefly at every leader change, because brokers learn of it at different times. They are logged
 * only if they persist.
 */
const transientErrors: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.OFFSET_NOT_AVAILABLE,
])
/** Number of failures after which a transient error counts as persistent: about 1.5 s by default. */
const PERSISTENT_FAILURES = 7

/**
 * Discards a Fetch response and backs off, because the follower's log changed after the request was sent. That
 * happens if this node was the partition leader until recently and still had appends in flight.
 */
export function onLogChanged(state: FetchState, params: FollowerFetchParams): FetchStep {
  return failed(state, '', params)
}

/**
 * Handles the leader's Fetch response for one partition. The CRCs in the first `verifiedBytes` of its records are
 * known to be valid.
 */
export function onResponse(
  state: FetchState,
  log: FollowerLog,
  response: FetchResponseTopicPartition,
  params: FollowerFetchParams,
  verifiedBytes = 0,
): FetchStep {
  const { errorCode, divergingEpoch, records } = response
  if (errorCode !== ErrorCode.NONE) {
    const isMoved = errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE
    if (!isMoved && errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
      return onError(state, errorCode, params)
    return { state: { ...state, phase: 'locating' }, effect: isMoved ? LOCATE_IN_TIER : LOCATE }
  }
  if (divergingEpoch.epoch >= 0) {
    const end = {
      epoch: leaderEpoch(divergingEpoch.epoch),
      endOffset: offset(divergingEpoch.endOffset),
    }
    if (end.endOffset < 0)
      return failed(state, 'The leader reported diverging logs without an end offset.', params)
    return written(state, { kind: 'truncate', to: truncationOffset(log, end) })
  }
  if (records === null || records.sizeBytes === 0) return KEPT_UP
  return onRecords(
    state,
    log,
    bytesOf(records),
    offset(response.logStartOffset),
    params,
    verifiedBytes,
  )
}

function onRecords(
  state: FetchState,
  log: FollowerLog,
  records: Uint8Array,
  leaderStartOffset: Offset,
  params: FollowerFetchParams,
  verifiedBytes: number,
): FetchStep {
  // Use the leader's log start offset if it is higher. The follower's log then counts as empty if the leader has
  // deleted all of those records.
  const logStartOffset = offset(Math.max(log.logStartOffset, leaderStartOffset))
  const { bytes, fault, hasGap, restartOffset } = checkFetched(
    records,
    { logStartOffset, logEndOffset: log.logEndOffset },
    params.leaderEpoch,
    params.checksum,
    verifiedBytes,
  )
  if (bytes.length > 0) return written(state, { kind: 'append', bytes, restartOffset, hasGap })
  // No batch was accepted. If none was invalid either, this is not an error: the response had only part of a batch,
  // because other partitions used up its size limit.
  return fault === '' ? KEPT_UP : failed(state, fault, params)
}

/**
 * Returns the follower's next state once it knows the leader's log start and end offsets, after
 * OFFSET_OUT_OF_RANGE.
 */
export function onLeaderRange(
  state: FetchState,
  log: FollowerLog,
  range: LeaderRange,
  params: FollowerFetchParams,
): FetchStep {
  const change = realignment(log, range)
  if (change !== undefined) return written(state, change)
  const { startOffset, endOffset } = range
  const what = `The leader rejects offset ${log.logEndOffset} as out of range, although its log spans ${startOffset} to ${endOffset}.`
  // Warn only if OFFSET_OUT_OF_RANGE persists, because the fetch offset may have come into range since the leader
  // rejected it.
  return failed(state, state.failures < PERSISTENT_FAILURES ? '' : what, params)
}

const NOT_AUTHORIZED =
  "The leader denies ClusterAction to this node's principal: add it to super.users on all nodes."

/** Returns the follower's next state after an error from the partition leader or the local disk. */
export function onError(
  state: FetchState,
  errorCode: number,
  params: FollowerFetchParams,
): FetchStep {
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return failed(state, NOT_AUTHORIZED, params)
  const isTransient = transientErrors.has(errorCode) && state.failures < PERSISTENT_FAILURES
  return failed(state, isTransient ? '' : errorName(errorCode), params)
}

const STILL_ELECTABLE =
  "The follower must copy the partition's log again, but this broker must first leave the ISR and the ELR."

/**
 * Backs off when the follower's log must be discarded and copied again, which is not allowed while this broker is
 * in the ISR or ELR. No warning is logged at first, because this broker's metadata may just be stale.
 */
export function onRecopyBlocked(state: FetchState, params: FollowerFetchParams): FetchStep {
  return failed(state, state.failures < PERSISTENT_FAILURES ? '' : STILL_ELECTABLE, params)
}

/** Backs off when the follower cannot start from remote storage. Its metadata is often just a moment behind. */
export function onTierUnavailable(
  state: FetchState,
  what: string,
  params: FollowerFetchParams,
): FetchStep {
  return failed(state, state.failures < PERSISTENT_FAILURES ? '' : what, params)
}

/** Returns the follower's next state after the fetched batches were appended. */
export function onAppended(): FetchStep {
  return KEPT_UP
}

/**
 * Returns the follower's next state after its log was truncated or reset to a new offset. If the log did not
 * change, the follower backs off, because the leader would send the same response again.
 */
export function onLogTruncated(
  state: FetchState,
  isChanged: boolean,
  params: FollowerFetchParams,
): FetchStep {
  if (isChanged) return { state: onPauseOver(state), effect: KEEP_UP }
  return failed(state, 'The leader requested a truncation that does not change the log.', params)
}

/** Returns the follower's next state after its backoff has elapsed. */
export function onPauseOver(state: FetchState): FetchState {
  return { ...state, phase: 'fetching' }
}

function written({ failures, lastWarning }: FetchState, effect: FetchEffect): FetchStep {
  return { state: { phase: 'writing', failures, lastWarning }, effect }
}

function failed(state: FetchState, what: string, { backOffMs }: FollowerFetchParams): FetchStep {
  const failures = state.failures + 1
  const isNewWarning = what !== '' && what !== state.lastWarning
  return {
    state: { phase: 'pausing', failures, lastWarning: isNewWarning ? what : state.lastWarning },
    effect: {
      kind: 'pause',
      ms: retryPauseMs(failures, backOffMs),
      warning: isNewWarning ? what : '',
    },
  }
}

/** Returns the records as one buffer. Decoded records normally have a single piece. */
function bytesOf({ pieces }: Records): Uint8Array {
  return pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
}
