import { BrokerError, type LeaderEpoch, NO_OFFSET, type Offset, offset } from '@samsa/base'
import {
  BatchBuffer,
  BatchHeader,
  BatchWalker,
  type Checksum,
  ensureValid,
  MAGIC_V2,
  skipValidBatches,
} from '@samsa/protocol'
import type { FollowerLog } from './truncation.ts'

/** The most offsets that a log segment can span, counted from its base offset. */
const SEGMENT_OFFSETS_MAX = 0x7fffffff

/** The batches in a Fetch response that the follower can append to its log. */
export interface FetchedBatches {
  /** The usable part of the fetched bytes: whole batches, in order, each with a valid checksum. */
  readonly bytes: Uint8Array
  /**
   * The offset at which the follower's empty log must restart before these batches are appended; −1 if no restart
   * is needed. One is needed after a very large compaction gap, or if the leader's log starts in the middle of a
   * batch, because the leader sends that whole batch.
   */
  readonly restartOffset: Offset
  /** Whether compaction has removed records before or inside one of the batches. */
  readonly hasGap: boolean
  /**
   * Error message for the invalid batch at which validation of the fetch response stopped. Empty if no invalid
   * batch was found. An incomplete batch at the end of the response does not count as invalid.
   */
  readonly fault: string
}

/**
 * Accepts fetched batches up to the first that is corrupt, incomplete or out of order. Compaction leaves gaps, so a
 * batch may start after the end of the previous one. No batch may have a later leader epoch than the request,
 * because the leader's log may have been truncated and rewritten since (KAFKA-18723). A network thread has
 * already verified the CRCs of the batches in the first `verifiedBytes`.
 */
export function checkFetched(
  bytes: Uint8Array,
  log: Pick<FollowerLog, 'logStartOffset' | 'logEndOffset'>,
  leaderEpoch: LeaderEpoch,
  checksum: Checksum,
  verifiedBytes = 0,
): FetchedBatches {
  const isEmpty = log.logStartOffset === log.logEndOffset
  let restartOffset = NO_OFFSET
  let nextOffset = log.logEndOffset
  let offsetMax = log.logEndOffset + SEGMENT_OFFSETS_MAX
  let sizeBytes = 0
  let hasGap = false
  let fault = ''
  const validBytes = skipValidBatches(checksum, bytes, verifiedBytes)
  const buffer = new BatchBuffer(bytes)
  const batch = new BatchHeader()
  for (let index = 0; sizeBytes < bytes.length; index++) {
    if (sizeBytes === validBytes) {
      fault = describeUnreadable(bytes, sizeBytes, checksum)
      break
    }
    const { baseOffset, lastOffset } = batch.read(buffer, sizeBytes)
    const isReachingIn = baseOffset < nextOffset && lastOffset >= nextOffset
    if (isEmpty && index === 0 && (isReachingIn || lastOffset > offsetMax)) {
      restartOffset = baseOffset
      nextOffset = restartOffset
      offsetMax = restartOffset + SEGMENT_OFFSETS_MAX
    }
    if (lastOffset > offsetMax && index > 0) break
    fault = faultOf(batch, nextOffset, offsetMax, leaderEpoch)
    if (fault !== '') break
    hasGap ||= lastOffset + 1 - nextOffset > batch.recordsCount
    nextOffset = offset(lastOffset + 1)
    sizeBytes += batch.sizeBytes
  }
  const accepted = sizeBytes === bytes.length ? bytes : bytes.subarray(0, sizeBytes)
  return { bytes: accepted, restartOffset, hasGap, fault }
}

/** Says why there is no valid magic 2 batch at `position`, or returns '' if it is only incomplete. */
function describeUnreadable(bytes: Uint8Array, position: number, checksum: Checksum): string {
  const walker = new BatchWalker(bytes, position)
  try {
    if (!walker.next()) return ''
    const { batch } = walker
    if (batch.magic === MAGIC_V2) ensureValid(batch, checksum)
    return `Batches with magic ${batch.magic} cannot be replicated.`
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return error.message
  }
}

function faultOf(
  batch: BatchHeader,
  nextOffset: Offset,
  offsetMax: number,
  leaderEpoch: LeaderEpoch,
): string {
  const { baseOffset, leaderEpoch: epoch } = batch
  const isRange = batch.lastOffsetDelta >= 0 && Number.isSafeInteger(batch.lastOffset + 1)
  if (baseOffset < nextOffset || !isRange) {
    const range = `offsets ${baseOffset} to ${batch.lastOffset}`
    return `A batch with ${range} does not continue a log that ends at ${nextOffset}.`
  }
  if (batch.lastOffset > offsetMax) {
    return `The batch at offset ${baseOffset} is too far beyond the log end offset ${nextOffset} to fit in a segment.`
  }
  if (epoch > leaderEpoch) {
    return `The batch at offset ${baseOffset} has leader epoch ${epoch}, but the fetch was for epoch ${leaderEpoch}.`
  }
  return ''
}
