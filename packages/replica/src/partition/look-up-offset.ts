import { NO_LEADER_EPOCH, NO_OFFSET } from '@samsa/base'
import type { LeaderEpoch, Offset } from '@samsa/base'
import type { TimestampOffset } from '@samsa/log'
import { ErrorCode } from '@samsa/protocol'
import type { LocalPartition } from './local-partition.ts'

/** Special timestamp values of ListOffsets. */
export const LATEST = -1
export const EARLIEST = -2
/** ListOffsets timestamp for the record with the largest timestamp (KIP-734). */
export const MAX_TIMESTAMP = -3
/** ListOffsets timestamp for the earliest offset in the local log (KIP-405). */
export const EARLIEST_LOCAL = -4
/** ListOffsets timestamp for the latest offset in tiered storage (KIP-1005). */
export const LATEST_TIERED = -5
/** ListOffsets timestamp for the earliest offset that is not yet uploaded to tiered storage (KIP-1023). */
export const EARLIEST_PENDING_UPLOAD = -6

/**
 * For each special timestamp (−1, −2, … −6), the first ListOffsets version that supports it. Timestamps below −6
 * are invalid.
 */
const FIRST_VERSIONS: readonly number[] = [1, 1, 7, 8, 9, 11]

export function isSupportedTimestamp(timestamp: bigint, version: number): boolean {
  if (timestamp >= 0n) return true
  const first = FIRST_VERSIONS[-Number(timestamp) - 1]
  return first !== undefined && version >= first
}

/** Properties of a ListOffsets caller that determine how far it may read. */
export interface OffsetLookupParams {
  readonly isClient: boolean
  readonly isReadCommitted: boolean
}

/** The result of an offset lookup. The offset is −1 if there is none. */
export interface FoundOffset {
  readonly errorCode: number
  readonly timestamp: number | bigint
  readonly offset: Offset
  readonly leaderEpoch: LeaderEpoch
}

/**
 * Looks up an offset for ListOffsets. The result is synchronous unless a file must be read. Rejects with the log's
 * error.
 */
export function lookUpOffset(
  partition: LocalPartition,
  timestamp: bigint,
  params: OffsetLookupParams,
): FoundOffset | Promise<FoundOffset> {
  const { log, leaderEpoch } = partition
  const isHighWatermarkStale =
    params.isClient && partition.epochStartOffset > partition.highWatermark
  switch (timestamp) {
    case BigInt(LATEST):
      // A new partition leader cannot report the latest offset yet, because it does not know how far the previous
      // leader had committed.
      if (isHighWatermarkStale) return NOT_AVAILABLE
      return at(fetchableEnd(partition, params), leaderEpoch)
    case BigInt(EARLIEST):
    case BigInt(EARLIEST_LOCAL):
      return at(log.logStartOffset, log.epochForOffset(log.logStartOffset))
    case BigInt(LATEST_TIERED):
    case BigInt(EARLIEST_PENDING_UPLOAD):
      return NOTHING
    default:
      return search(partition, timestamp, fetchableEnd(partition, params), isHighWatermarkStale)
  }
}

function fetchableEnd(partition: LocalPartition, params: OffsetLookupParams): Offset {
  if (!params.isClient) return partition.log.logEndOffset
  return params.isReadCommitted ? partition.lastStableOffset : partition.highWatermark
}

async function search(
  partition: LocalPartition,
  timestamp: bigint,
  upTo: Offset,
  isHighWatermarkStale: boolean,
): Promise<FoundOffset> {
  const { log } = partition
  const found =
    timestamp === BigInt(MAX_TIMESTAMP)
      ? below(await log.maxTimestampOffset(), upTo)
      : await log.offsetForTimestamp(timestamp, upTo)
  if (found === null) return isHighWatermarkStale ? NOT_AVAILABLE : NOTHING
  return { errorCode: ErrorCode.NONE, ...found }
}

const below = (found: TimestampOffset | null, upTo: Offset): TimestampOffset | null =>
  found !== null && found.offset < upTo ? found : null

/** Builds the ListOffsets result for the log's start or end offset, which has no timestamp. */
const at = (offset: Offset, leaderEpoch: LeaderEpoch): FoundOffset => ({
  errorCode: ErrorCode.NONE,
  timestamp: -1,
  offset,
  leaderEpoch,
})

export const noOffset = (errorCode: number): FoundOffset => ({
  errorCode,
  timestamp: -1,
  offset: NO_OFFSET,
  leaderEpoch: NO_LEADER_EPOCH,
})

const NOTHING: FoundOffset = noOffset(ErrorCode.NONE)
const NOT_AVAILABLE: FoundOffset = noOffset(ErrorCode.OFFSET_NOT_AVAILABLE)
