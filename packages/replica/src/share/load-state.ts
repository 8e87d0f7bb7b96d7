import type { LeaderEpoch } from '@samsa/base'
import { addUnfinished, ErrorCode, type UnfinishedRange } from '@samsa/protocol'
import { codeOfLogFailure } from '../partition/find-partition.ts'
import type { LocalPartition } from '../partition/local-partition.ts'
import { EARLIEST, LATEST, lookUpOffset } from '../partition/look-up-offset.ts'
import { findCommonEnd, listEarlierEpochs } from './log-epochs.ts'
import type { GroupRules, ShareEnvironment } from './share-environment.ts'
import type {
  SharePartitionKey,
  ShareResult,
  ShareStateStore,
  ShareStateWrite,
  StoredShareState,
} from './share-services.ts'
import { StateRanges } from './state-ranges.ts'

/** The share partition whose state is loaded. */
export interface LoadTarget {
  readonly key: SharePartitionKey
  readonly replica: LocalPartition
  readonly leaderEpoch: LeaderEpoch
  readonly rules: GroupRules
  /** Once this is true, the replica may no longer be the leader, so its log must not decide any offset. */
  readonly isClosed: boolean
}

/** Only the group coordinator knows whether missing state is lost, or has not been initialized yet. */
const NO_STATE_ADVICE =
  'if this lasts, "samsa status" shows whether the state is lost, and what to do'
const NOT_LEADER: ShareResult = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: null }

/** Makes one attempt to load a share partition's state. On success, the result fits this replica's log and is stored. */
export async function loadState(
  target: LoadTarget,
  environment: ShareEnvironment,
): Promise<StoredShareState | ShareResult> {
  const stored = await readWithStartOffset(target, environment)
  if (stored.errorCode !== ErrorCode.NONE) return stored
  return target.isClosed ? NOT_LEADER : fitToLog(target, stored as StoredShareState, environment)
}

async function readWithStartOffset(
  target: LoadTarget,
  environment: ShareEnvironment,
): Promise<StoredShareState | ShareResult> {
  const { key, leaderEpoch, replica } = target
  const { logger, logThrottle, state } = environment
  const stored = await state.readState(key, leaderEpoch).toPromise()
  if (target.isClosed) return NOT_LEADER
  if (
    stored.errorCode === ErrorCode.FENCED_LEADER_EPOCH &&
    logThrottle.take(`fenced ${key.groupId}`)
  ) {
    logger.log('warn', 'share group state has a later leader epoch than this leader', {
      group: key.groupId,
      partition: replica.name,
      leaderEpoch,
      advice:
        'this is normal in a failover; after a restore, see "samsa docs consumer-groups#reset-a-share-group"',
    })
  }
  if (stored.errorCode === ErrorCode.INVALID_REQUEST) {
    if (logThrottle.take('no state')) {
      const fields = { group: key.groupId, partition: replica.name, advice: NO_STATE_ADVICE }
      logger.log('info', 'a share group fetches from a partition for which it has no state', fields)
    }
    const errorMessage = `The group has no state for this partition; ${NO_STATE_ADVICE}.`
    return { errorCode: stored.errorCode, errorMessage }
  }
  if (stored.errorCode !== ErrorCode.NONE || stored.startOffset >= 0) return stored
  return storeFirstOffset(target, stored, environment)
}

/**
 * Removes the offsets that an unclean election or a restore has truncated, or that an administrator set too high. New
 * records get those offsets, and would count as delivered. The result is stored with this log's leader epochs, so that
 * the next leader can do the same.
 *
 * Even an unchanged state gets an empty update, because only a committed write shows that this leader has no successor.
 * A share coordinator that was cut off together with it still responds to reads.
 */
async function fitToLog(
  target: LoadTarget,
  stored: StoredShareState,
  { clock, logger, reportUnfinished, state }: ShareEnvironment,
): Promise<StoredShareState | ShareResult> {
  const { key, leaderEpoch, replica } = target
  const { log } = replica
  // The previous epoch has no end yet while its last appends are queued.
  if (log.latestLeaderEpoch < leaderEpoch && log.appendQueueBytes > 0)
    return { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE, errorMessage: null }
  const endOffset = findCommonEnd(log, stored)
  const lastOffset = lastOffsetOf(stored)
  const isUnchanged = lastOffset < endOffset && stored.logEpoch === leaderEpoch
  const kept = truncateState(stored, endOffset)
  const lost = findTruncated(stored, endOffset)
  const unfinished = lost && addUnfinished(stored.unfinished, lost, clock.wallMs())
  const { startOffset, deliveryCompleteCount } = new StateRanges(
    kept.startOffset,
    kept.stateBatches,
  )
  const write = {
    stateEpoch: stored.stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches: isUnchanged ? [] : kept.stateBatches,
    logEpoch: leaderEpoch,
    unfinished,
    ...(isUnchanged ? {} : { earlierEpochs: listEarlierEpochs(log, leaderEpoch) }),
  }
  let result = await state.writeState(key, write).toPromise()
  if (result.errorCode === ErrorCode.NONE && lastOffset >= endOffset) {
    logger.log('warn', 'rewound a share partition whose state had offsets that its log lacks', {
      group: key.groupId,
      partition: replica.name,
      lastOffset,
      endOffset,
      startOffset,
    })
    if (lost !== undefined) reportUnfinished(key, lost)
    result = await ensureRewound(target, write, endOffset, state)
  }
  if (result.errorCode !== ErrorCode.NONE) return result
  return { ...kept, unfinished: unfinished ?? stored.unfinished }
}

/** Finds the incomplete records that a truncation has removed. Those above the stored state have left no trace. */
function findTruncated(stored: StoredShareState, endOffset: number): UnfinishedRange | undefined {
  const ranges = new StateRanges(Math.max(stored.startOffset, endOffset), stored.stateBatches)
  const count = ranges.endOffset - ranges.startOffset - ranges.completeCount
  if (count === 0) return undefined
  return {
    reason: 'lost',
    count,
    firstOffset: ranges.startOffset,
    lastOffset: ranges.endOffset - 1,
  }
}

const lastOffsetOf = ({ startOffset, stateBatches }: StoredShareState): number =>
  stateBatches.at(-1)?.lastOffset ?? startOffset - 1

function truncateState(stored: StoredShareState, endOffset: number): StoredShareState {
  const stateBatches = stored.stateBatches
    .filter(({ firstOffset }) => firstOffset < endOffset)
    .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, endOffset - 1) }))
  return { ...stored, startOffset: Math.min(stored.startOffset, endOffset), stateBatches }
}

/**
 * Apache Kafka's share coordinator merges every write into the stored state, so a rewind there needs an initialization.
 * That takes several steps, and a leader that fails between them loses the acknowledgements above the start offset.
 */
async function ensureRewound(
  target: LoadTarget,
  write: ShareStateWrite,
  endOffset: number,
  state: ShareStateStore,
): Promise<ShareResult> {
  const { key, leaderEpoch } = target
  const stored = await state.readState(key, leaderEpoch).toPromise()
  if (stored.errorCode !== ErrorCode.NONE || lastOffsetOf(stored) < endOffset) return stored
  const { stateEpoch, startOffset } = write
  const initialized = await state.initializeState(key, stateEpoch, startOffset, target).toPromise()
  if (initialized.errorCode !== ErrorCode.NONE) return initialized
  // If Samsa's coordinator has taken over meanwhile, it accepts no write until the initialized state is read.
  const reread = await state.readState(key, leaderEpoch).toPromise()
  return reread.errorCode === ErrorCode.NONE ? state.writeState(key, write).toPromise() : reread
}

/**
 * Applies `share.auto.offset.reset`. The result is stored before any record is delivered, because a later leader would
 * otherwise apply `latest` again and skip the records in between.
 */
async function storeFirstOffset(
  target: LoadTarget,
  stored: StoredShareState,
  { clock, state }: ShareEnvironment,
): Promise<StoredShareState | ShareResult> {
  const { key, leaderEpoch, replica, rules } = target
  const { offsetReset, isReadCommitted } = rules
  const find = async (timestamp: number) =>
    lookUpOffset(replica, BigInt(timestamp), { isClient: true, isReadCommitted })
  let found
  try {
    // Taken first, so that a record that arrives during the search by time is not skipped.
    const latest = await find(offsetReset === 'earliest' ? EARLIEST : LATEST)
    const byTime =
      typeof offsetReset === 'number' && latest.errorCode === ErrorCode.NONE
        ? await find(Math.max(0, Math.floor(clock.wallMs() - offsetReset)))
        : latest
    found = byTime.offset < 0 && byTime.errorCode === ErrorCode.NONE ? latest : byTime
  } catch (error) {
    return { errorCode: codeOfLogFailure(error), errorMessage: (error as Error).message }
  }
  if (found.errorCode !== ErrorCode.NONE) return { errorCode: found.errorCode, errorMessage: null }
  if (target.isClosed) return NOT_LEADER
  const { stateEpoch } = stored
  const startOffset = found.offset
  const write = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount: 0, stateBatches: [] }
  const written = await state.writeState(key, write).toPromise()
  return written.errorCode === ErrorCode.NONE ? { ...stored, startOffset } : written
}

/** Whether a failed read or write of share state may succeed later under the same leader and state epoch. */
export function isTemporary(errorCode: number): boolean {
  return temporaryErrors.has(errorCode)
}

const temporaryErrors: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
])

/** Converts a share coordinator's error to the one that Apache Kafka sends to share consumers. */
export function clientErrorOf({ errorCode, errorMessage }: ShareResult): ShareResult {
  switch (errorCode) {
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
      return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage }
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return { errorCode, errorMessage }
    default:
      return isTemporary(errorCode)
        ? { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage }
        : { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage }
  }
}
