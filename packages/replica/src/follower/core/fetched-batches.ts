import { BrokerError, type LeaderEpoch, NO_OFFSET, type Offset } from '@samsa/base'
import { type BatchView, BatchWalker, type Checksum, ensureValid, MAGIC_V2 } from '@samsa/protocol'
import type { FollowerLog } from './truncation.ts'

/** A segment holds no more offsets, and a new one begins where the log ends. */
const SEGMENT_OFFSETS_MAX = 0x7fffffff

/** Of the batches that a leader sent, those that continue the follower's log. */
export interface FetchedBatches {
  /** Whole, in order, each with a checksum that holds; a view. */
  readonly bytes: Uint8Array
  /**
   * Where the log, which is empty, has to begin anew for them: its leader's records were deleted up to the middle
   * of a batch, which comes whole, or those of many offsets were compacted away. −1 where they simply follow.
   */
  readonly restartOffset: Offset
  /** Compaction has removed records before or inside one of the batches. */
  readonly hasGap: boolean
  /** Why the next batch cannot be used; '' where there is none, or it is only cut short. */
  readonly fault: string
}

/**
 * Takes batches up to the first that is damaged, cut short or none of the next. Compaction leaves holes, so
 * that a batch may begin behind the end of the one before. None may be of a later epoch than the one that was
 * asked for: the leader's log may have been cut and written anew since (KAFKA-18723).
 */
export function checkFetched(
  bytes: Uint8Array,
  log: Pick<FollowerLog, 'logStartOffset' | 'logEndOffset'>,
  leaderEpoch: LeaderEpoch,
  checksum: Checksum,
): FetchedBatches {
  const isEmpty = log.logStartOffset === log.logEndOffset
  let restartOffset = NO_OFFSET
  let nextOffset = log.logEndOffset
  let offsetMax = log.logEndOffset + SEGMENT_OFFSETS_MAX
  let sizeBytes = 0
  let hasGap = false
  let fault = ''
  const walker = new BatchWalker(bytes)
  try {
    while (walker.next()) {
      const { batch } = walker
      if (batch.magic === MAGIC_V2) ensureValid(batch, checksum)
      const isFirstOfAll = isEmpty && sizeBytes === 0
      const isReachingIn = batch.baseOffset < nextOffset && batch.lastOffset >= nextOffset
      if (isFirstOfAll && (isReachingIn || batch.lastOffset > offsetMax)) {
        restartOffset = batch.baseOffset
        nextOffset = restartOffset
        offsetMax = restartOffset + SEGMENT_OFFSETS_MAX
      }
      if (batch.lastOffset > offsetMax && sizeBytes > 0) break
      fault = faultOf(batch, nextOffset, offsetMax, leaderEpoch)
      if (fault !== '') break
      hasGap ||= batch.nextOffset - nextOffset > batch.recordsCount
      nextOffset = batch.nextOffset
      sizeBytes += batch.sizeBytes
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    fault = error.message
  }
  return { bytes: bytes.subarray(0, sizeBytes), restartOffset, hasGap, fault }
}

function faultOf(
  batch: BatchView,
  nextOffset: Offset,
  offsetMax: number,
  leaderEpoch: LeaderEpoch,
): string {
  if (batch.magic !== MAGIC_V2) return `The batch format ${batch.magic} is not replicated.`
  const { baseOffset, leaderEpoch: epoch } = batch
  const isRange = batch.lastOffsetDelta >= 0 && Number.isSafeInteger(batch.nextOffset)
  if (baseOffset < nextOffset || !isRange) {
    const range = `offsets ${baseOffset} to ${batch.lastOffset}`
    return `A batch with ${range} does not continue a log that ends at ${nextOffset}.`
  }
  if (batch.lastOffset > offsetMax) {
    return `The batch at offset ${baseOffset} is too far from the end of the log, ${nextOffset}, for a segment.`
  }
  if (epoch > leaderEpoch) {
    return `The batch at offset ${baseOffset} is of leader epoch ${epoch}, ${leaderEpoch} was asked for.`
  }
  return ''
}
