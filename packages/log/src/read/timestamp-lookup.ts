import { BrokerError, DiskError, offset, type Offset } from '@samsa/base'
import {
  BatchView,
  CODEC_LZ4,
  type Compression,
  openRecords,
  RECORD_BATCH_OVERHEAD,
  RecordCursor,
} from '@samsa/protocol'
import { LogCorruptBatchError } from '../errors.ts'
import { CacheMiss } from '../files/cold-reads.ts'
import { cursorAt } from '../segment/locate.ts'
import type { HeaderCursor } from '../segment/header-cursor.ts'
import type { Segment } from '../segment/segment.ts'
import type { TimestampOffset } from '../types.ts'
import type { LogCore } from '../core/log-core.ts'
import { makeReadable, makeSearchable } from '../segment/segment-readiness.ts'

/**
 * Returns the first record of the cursor's batch at or after offset `from` with a timestamp ≥ `timestamp`, or null if
 * there is none. Throws `DiskError` or `LogCorruptBatchError`.
 */
function findInBatch(
  { environment }: LogCore,
  segment: Segment,
  { batch: { sizeBytes, leaderEpoch }, position }: HeaderCursor,
  timestamp: number | bigint,
  from: number,
): TimestampOffset | null {
  const { compression, disk, files, memory } = environment
  const lease = memory.lease(sizeBytes)
  try {
    const { bytes } = lease
    // If the file has shrunk, the rest of the lease must not be mistaken for records.
    bytes.fill(0, disk.readNow(files.use(segment.log), bytes, position))
    const record = openBriefly(new BatchView(bytes), compression)
    while (record.next()) {
      const { exactTimestamp } = record
      if (record.offset >= from && exactTimestamp >= timestamp)
        return { timestamp: exactTimestamp, offset: offset(record.offset), leaderEpoch }
    }
    return null
  } catch (error) {
    if (!(error instanceof BrokerError) || error instanceof DiskError) throw error
    throw new LogCorruptBatchError(segment.log.path, position, error.message, { cause: error })
  } finally {
    lease.release()
  }
}

/** Like `openRecords`, but the records may be in the decompressor's memory, which its next use overwrites. */
function openBriefly(batch: BatchView, compression: Compression): RecordCursor {
  const { bytes, codec } = batch
  const range =
    codec === CODEC_LZ4 && compression.readSmallLz4(bytes, RECORD_BATCH_OVERHEAD, bytes.length)
  return range
    ? new RecordCursor().begin(batch, range.bytes, range.start, range.end)
    : openRecords(batch, compression)
}

/**
 * Finds the earliest record between the log start offset and `upTo` with a timestamp ≥ `timestamp`. Segments and
 * batches are skipped by their largest timestamp, and records are decoded only in batches that can match. Rejects
 * with `DiskError` or `LogCorruptBatchError`.
 */
export async function findOffsetForTimestamp(
  core: LogCore,
  timestamp: number | bigint,
  upTo: Offset,
): Promise<TimestampOffset | null> {
  const rounded = Number(timestamp)
  // Comparing a number with a bigint is slow, and the search does that for every record.
  const wanted = Number.isSafeInteger(rounded) ? rounded : timestamp
  for (const segment of [...core.segments.all]) {
    if (segment.baseOffset >= upTo || segment.isDeleted) continue
    await core.verifier(segment)
    if (segment.maxTimestamp < rounded) continue
    const found = await search(core, segment, makeSearchable, () =>
      scanForTimestamp(core, segment, wanted, upTo),
    )
    if (found !== null) return found
  }
  return null
}

/** Opens a segment and scans it, again after each read that missed the page cache. Returns null once it is deleted. */
async function search(
  core: LogCore,
  segment: Segment,
  open: typeof makeReadable,
  scan: () => TimestampOffset | null,
): Promise<TimestampOffset | null> {
  const { environment, config } = core
  while (!segment.isDeleted) {
    if (!segment.isReadable || !segment.timeIndex.entries.isReadable)
      await open(environment, segment, config)
    const found = environment.coldReads.attempt(scan)
    if (!(found instanceof CacheMiss)) return found
    await found.loaded
    core.ensureOnline()
  }
  return null
}

function scanForTimestamp(
  core: LogCore,
  segment: Segment,
  timestamp: number | bigint,
  upTo: Offset,
): TimestampOffset | null {
  const rounded = Number(timestamp)
  const from = Math.max(segment.timeIndex.lookup(beforeRounding(rounded)), core.logStartOffset)
  const interval = core.config.indexIntervalBytes
  const cursor = cursorAt(core.environment, segment, from, interval)
  while (cursor.next()) {
    const { batch } = cursor
    if (batch.baseOffset >= upTo) return null
    if (batch.maxTimestamp < rounded || batch.lastOffset < core.logStartOffset) continue
    const found = findInBatch(core, segment, cursor, timestamp, core.logStartOffset)
    if (found !== null) return found.offset < upTo ? found : null
  }
  return null
}

/**
 * Lowers a search timestamp above 2^53 to allow for floating-point rounding. Segments and indexes store such
 * timestamps rounded, so the search must start slightly earlier to be sure of finding the right record.
 */
function beforeRounding(timestamp: number): number {
  return Number.isSafeInteger(timestamp) ? timestamp : timestamp - Math.abs(timestamp) * 2 ** -51
}

/**
 * Finds the earliest record with the largest timestamp. As in Apache Kafka, it may be below the log start offset
 * while its segment exists. Rejects like `findOffsetForTimestamp`.
 */
export async function findMaxTimestamp(core: LogCore): Promise<TimestampOffset | null> {
  let best: Segment | undefined
  for (const segment of [...core.segments.all]) {
    if (segment.isDeleted) continue
    await core.verifier(segment)
    if (segment.maxTimestamp > (best?.maxTimestamp ?? -1)) best = segment
  }
  if (best === undefined) return null
  const found = await search(core, best, makeReadable, () => scanForMaxTimestamp(core, best))
  return found === null && best.isDeleted ? findMaxTimestamp(core) : found
}

function scanForMaxTimestamp(core: LogCore, best: Segment): TimestampOffset | null {
  const { environment, config } = core
  const { maxTimestamp, maxTimestampOffset } = best
  const cursor = cursorAt(environment, best, maxTimestampOffset, config.indexIntervalBytes)
  while (cursor.next()) {
    if (cursor.batch.lastOffset < maxTimestampOffset) continue
    const largest = Number.isSafeInteger(maxTimestamp)
      ? maxTimestamp
      : cursor.batch.maxTimestampWide
    return findInBatch(core, best, cursor, largest, best.baseOffset)
  }
  return null
}

/**
 * Runs a lookup when its turn comes, and repeats it if segments were truncated or replaced meanwhile, because it may
 * have missed their records.
 */
export function runLookup<Found>(core: LogCore, lookup: () => Promise<Found>): Promise<Found> {
  return core.identity.directory.timestampLookups.run(async () => {
    // Lookups in open files wait for nothing, so all queued ones would run in one event loop turn.
    await new Promise<void>((resolve) => core.environment.lookupStarts.run(resolve))
    for (;;) {
      core.ensureOnline()
      const { truncations } = core
      const found = await lookup()
      if (core.truncations === truncations) return found
    }
  })
}
