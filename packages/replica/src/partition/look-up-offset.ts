import { NO_LEADER_EPOCH, NO_OFFSET, offset as asOffset } from '@samsa/base'
import type { LeaderEpoch, Offset } from '@samsa/base'
import type { PartitionLog, TimestampOffset } from '@samsa/log'
import { ErrorCode } from '@samsa/protocol'
import type { RemoteLookup } from '../tier/remote-tier.ts'
import { searchTier } from '../tier/search-tier.ts'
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
  /** How long a lookup may wait for remote storage. The broker's default applies unless it is positive. */
  readonly timeoutMs?: number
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
  switch (Number(timestamp)) {
    case LATEST:
      // A new partition leader cannot report the latest offset yet, because it does not know how far the previous
      // leader had committed.
      if (isHighWatermarkStale) return NOT_AVAILABLE
      return at(fetchableEnd(partition, params), leaderEpoch)
    case EARLIEST:
      return inLog(log, log.logStartOffset)
    case EARLIEST_LOCAL:
      return inLog(log, log.localLogStartOffset)
    case LATEST_TIERED:
      return findLatestTiered(log)
    case EARLIEST_PENDING_UPLOAD: {
      const found = findEarliestPendingUpload(log)
      // As in Apache Kafka, a client gets no offset that it cannot read. A follower can start at the log end.
      if (!params.isClient || found.offset < fetchableEnd(partition, params)) return found
      return isHighWatermarkStale ? NOT_AVAILABLE : NOTHING
    }
    default:
      return search(partition, timestamp, params).then((found) => {
        if (found === null) return isHighWatermarkStale ? NOT_AVAILABLE : NOTHING
        return 'errorCode' in found
          ? noOffset(found.errorCode)
          : { errorCode: ErrorCode.NONE, ...found }
      })
  }
}

const hasRemoteOnly = (log: PartitionLog): boolean => log.localLogStartOffset > log.logStartOffset

function findLatestTiered(log: PartitionLog): FoundOffset {
  const highest = log.tier.highestRemoteOffset
  if (highest === undefined) return hasRemoteOnly(log) ? NOT_AVAILABLE : NOTHING
  return highest < 0 ? NOTHING : inLog(log, highest)
}

/** As in Apache Kafka, the offset is −1 while the leader does not know what has been uploaded. */
function findEarliestPendingUpload(log: PartitionLog): FoundOffset {
  const highest = log.tier.highestRemoteOffset ?? -1
  if (!log.config.isTiered || (highest < 0 && hasRemoteOnly(log))) return NOTHING
  return inLog(log, asOffset(Math.max(highest + 1, log.logStartOffset)))
}

function fetchableEnd(partition: LocalPartition, params: OffsetLookupParams): Offset {
  if (!params.isClient) return partition.log.logEndOffset
  return params.isReadCommitted ? partition.lastStableOffset : partition.highWatermark
}

async function search(
  partition: LocalPartition,
  timestamp: bigint,
  params: OffsetLookupParams,
): Promise<RemoteLookup> {
  const { log } = partition
  const upTo = fetchableEnd(partition, params)
  const isMax = timestamp === BigInt(MAX_TIMESTAMP)
  if (!hasRemoteOnly(log)) {
    const found = isMax
      ? below(await log.maxTimestampOffset(), upTo)
      : await log.offsetForTimestamp(timestamp, upTo)
    // Local retention may have deleted a segment before the search reached it.
    if (!hasRemoteOnly(log)) return found
  }
  const { timeoutMs = 0 } = params
  return searchTier(partition, { timestamp: isMax ? undefined : timestamp, upTo, timeoutMs })
}

const inLog = (log: PartitionLog, offset: Offset): FoundOffset =>
  at(offset, log.epochForOffset(offset))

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
